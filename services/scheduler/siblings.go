package scheduler

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// runSiblings subscribes to committed events. While this node is the scheduler, it publishes jobs at once: for the host's other checks,
// for the other hosts of a dead server, and for those of a group that fails.
func (s *Scheduler) runSiblings(ctx context.Context) (*bus.Subscription, error) {
	var extent plan.Extent
	sampled := s.sampledLog()
	return bus.Subscribe(s.o.Bus, events.AllOutages, func(o events.Outage) {
		var ofGroup []events.Job
		if cat := s.catalog.Load(); cat != nil { // Every node follows what is down, because it may be the next scheduler.
			ofGroup = extent.Jobs(s.state.plan().Plan, cat.Groups, &o, time.Now())
		}
		if !s.leading.Load() {
			return
		}
		s.siblingsMu.Lock()
		jobs := s.siblings.Jobs(s.state.plan().Plan, &o, time.Now())
		s.siblingsMu.Unlock()
		jobs = append(jobs, ofGroup...)
		if len(jobs) > 0 {
			s.log.Debug().Str("host", o.Host).Int("jobs", len(jobs)).Msgf("%s was %s; running related checks now", o.Check, o.Event)
		}
		publishAll(ctx, s.o.Bus, jobs, &sampled)
	})
}

// noteAddress records where the check of a result has connected.
func (s *Scheduler) noteAddress(r events.Result) {
	s.siblingsMu.Lock()
	defer s.siblingsMu.Unlock()
	s.siblings.Note(s.state.plan().Plan, &r)
}
