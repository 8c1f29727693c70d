package scheduler

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// runFirst publishes the first runs of edited checks, and of those with a long interval. Every scheduler keeps count of them, but only the
// one with the lease publishes them, so a new leader repeats none.
func (s *Scheduler) runFirst(ctx context.Context) error {
	var first plan.First
	sampled := s.sampledLog()
	for {
		current, edited := s.state.takeEdited()
		first.Add(edited)
		jobs := first.Jobs(current.Plan, time.Now())
		if s.leading.Load() {
			publishAll(ctx, s.o.Bus, jobs, &sampled)
		}
		pause := plan.FirstPause
		if jobs == nil {
			select {
			case <-ctx.Done():
			case <-current.replaced:
			}
			pause = 2 * LeaseTTL // When a cluster starts, the nodes appear and one takes the lease in this time.
		}
		if !sleep.For(ctx, pause) {
			return ctx.Err()
		}
	}
}
