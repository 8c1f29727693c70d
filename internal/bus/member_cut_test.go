package bus

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Member a reaches only b, and yields to it only if that helps.
func TestBetterConnected(t *testing.T) {
	for _, c := range []struct {
		name, reaches string
		disk          *events.Problem
		want          string
	}{
		{"b reaches c", "a b c", nil, "b"},
		{"c is down", "a b", nil, ""},
		{"b reaches a node that was removed", "a b x", nil, ""},
		{"b is of an older release", "", nil, ""},
		{"b can't store", "a b c", &events.Problem{Urgent: true}, ""},
	} {
		reports := []memberReport{
			{Name: "a", Reaches: []string{"a", "b"}, Known: known{"a:1": "a", "b:1": "b", "c:1": "c"}},
			{Name: "b", Reaches: strings.Fields(c.reaches), Disk: c.disk},
		}
		if got := betterConnected("a", reports); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestAllAnswered(t *testing.T) {
	a := memberReport{Name: "a", Reaches: []string{"a", "b"}}
	b := memberReport{Name: "b", Reaches: []string{"a", "b", "c"}}
	if allAnswered("a", []memberReport{a}) || allAnswered("a", []memberReport{b}) {
		t.Error("the question ends before a connected member has answered")
	}
	if !allAnswered("a", []memberReport{b, a}) {
		t.Error("the question waits for a member that it doesn't get to")
	}
}

func TestOlderMembersDontSayWhoIsBehind(t *testing.T) {
	r, _, ok := heardReports{}.read([]byte(`{"name":"a","behind":{"b":"RESULTS"}}`))
	if !ok || len(r.Behind) > 0 {
		t.Errorf("read %v, behind: %v", ok, r.Behind)
	}
}
