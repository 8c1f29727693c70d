package embed

import (
	"strings"
	"testing"
	"time"
)

// Only a member that answers and stays unconnected is dialled anew, and not too often.
func TestRedials(t *testing.T) {
	var r redials
	for _, step := range []struct {
		name              string
		second            int
		answer, connected string
		want              string
	}{
		{"connected", 0, "b", "a b", ""},
		{"the line leads to this member", 3, "a", "a", ""},
		{"for long", 60, "a", "a", ""},
		{"down", 63, "", "a", ""},
		{"for long", 120, "", "a", ""},
		{"it answers, and the server has time to connect", 123, "b", "a", ""},
		{"still", 126, "b", "a", ""},
		{"the server has given up", 129, "b", "a", "b:2929"},
		{"the new call has time", 150, "b", "a", ""},
		{"it has failed", 159, "b", "a", "b:2929"},
		{"connected at last", 162, "b", "a b", ""},
		{"the next break begins anew", 300, "b", "a", ""},
	} {
		var due []string
		due, r = r.next([]Listed{{Addr: "b:2929", Name: step.answer}}, strings.Fields(step.connected), time.Unix(int64(step.second), 0))
		if got := strings.Join(due, " "); got != step.want {
			t.Errorf("%s, at %d s: dials %q, want %q", step.name, step.second, got, step.want)
		}
	}
}
