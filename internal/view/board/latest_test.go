package board

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnotherCodeIsANewReason(t *testing.T) {
	t.Parallel()
	for output, want := range map[string]bool{"status 404 in 12 ms": true, "status 503 in 80 ms": false} {
		s := Span{Votes: []events.NodeVote{{Vote: events.Down, Output: "status 503 in 12 ms"}}, Failing: []events.NodeVote{{Output: output}}}
		if got := s.HasNewReason(); got != want {
			t.Errorf("%s: got %t", output, got)
		}
	}
}
