package scheduler

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// settle is how long first runs wait after a change. When a cluster starts, its nodes appear in this time.
const settle = 2 * LeaseTTL

// readResultsWithin is how long a new leader waits for the stored results. Without them, it only repeats some first runs.
const readResultsWithin = 10 * time.Second

// runFirst publishes the first runs of edited checks, and of those with a long interval, until ctx ends. Its caller holds the lease. It
// goes by the stored results: so a new leader repeats no run, and makes up for those that nobody published while there was no leader, as
// when a single node grows into a cluster.
func (s *Scheduler) runFirst(ctx context.Context) {
	s.state.takeEdited() // They were the business of another leader.
	if !sleep.For(ctx, settle) {
		return
	}
	var first plan.First
	sampled := s.sampledLog()
	read, cancel := context.WithTimeout(ctx, readResultsWithin)
	err := s.o.Bus.EachLastResult(read, func(r bus.Arrived) {
		first.Note(s.state.plan().Plan, &r.Result)
		s.noteAddress(r.Result)
	})
	cancel()
	if err != nil {
		s.log.Debug().Err(err).Msg("can't read the recent results; checks with a long interval run once more")
	}
	for {
		current, edited := s.state.takeEdited()
		first.Add(edited)
		jobs := first.Jobs(current.Plan, time.Now())
		publishAll(ctx, s.o.Bus, jobs, &sampled)
		pause := plan.FirstPause
		if jobs == nil {
			select {
			case <-ctx.Done():
			case <-current.replaced:
			}
			pause = settle
		}
		if !sleep.For(ctx, pause) {
			return
		}
	}
}
