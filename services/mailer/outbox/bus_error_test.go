package outbox

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A queue without a leader is a part of the lost majority, whatever the error says.
func TestNonsenseInABusErrorKeepsItsCause(t *testing.T) {
	for _, r := range []Result{{Error: "blah", NoLeader: true}, {Error: problem.ErrNoLeader.Error()}} {
		p := problem.New(problem.QueueFails, events.Problem{Cause: r.busError().cause()})
		if problem.FollowsLostMajority(p) != r.NoLeader {
			t.Errorf("%+v has the cause %q", r, p.Cause)
		}
	}
}
