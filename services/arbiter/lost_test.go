package arbiter

import (
	"context"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A former leader that has stood still lacks the end of an outage. Only if its successor lacks it too, the end is lost.
func TestOneOldAnswerLosesNoEvent(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 1)
		b, check := l.cluster.Bus(0), l.configure("www.example.com", 1)
		a := startArbiter(t, b, l.cluster.Name(0))
		l.all(check, events.Fail)
		testkit.Eventually(t, "opened", lastIs(b, check, events.Opened))
		l.all(check, events.OK)
		old := wantEvents(t, b, check, events.Opened, events.Closed)[0]
		reading := func() map[events.Check]bus.Committed { return map[events.Check]bus.Committed{check: old} }
		testkit.Eventually(t, "the arbiter knows the end", func() bool { return len(a.missingIn(t.Context(), reading())) == 1 })

		for oldAnswers, want := range []int{0, 0, 1} {
			asked := 0
			leader := func(ctx context.Context, c events.Check) (bus.Committed, error) {
				if asked++; asked <= oldAnswers {
					return old, nil
				}
				return a.lastByLeader(ctx, c)
			}
			if lost := a.findLost(t.Context(), reading(), leader, 0); len(lost) != want {
				t.Errorf("after %d old answers %d events are lost, want %d", oldAnswers, len(lost), want)
			}
		}
	})
}
