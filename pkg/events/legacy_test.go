package events

import (
	"strings"
	"testing"
)

// The code decides. Only a trouble without one is read by its words.
func TestRemedyOfAnOverload(t *testing.T) {
	const released = "too few nodes can run db/ssh: fra reports UNKNOWN (dropped: this node has more to do than it can run)"
	for _, c := range []struct {
		code, reason string
		want         bool
	}{
		{"", released, true},
		{"", "too few nodes can run db/ssh: fra is down", false},
		{"plain", released, false},
		{"overload", "nonsense", true},
	} {
		got := Trouble{Kind: TroubleBlind, Code: c.code, Reason: c.reason}.Remedy(RoleUnknown)
		if strings.Contains(got, "OVERLOAD") != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// Nodes of all releases, and other people's programs, look for these marks in the output of results.
func TestMarksInResults(t *testing.T) {
	for mark, released := range map[string]string{
		OutputDropped: "dropped: this node has more to do than it can run",
		BeatUndecided: "; until then dmonitor can't tell whether the job runs",
	} {
		if mark != released {
			t.Errorf("got %q, want %q", mark, released)
		}
	}
}
