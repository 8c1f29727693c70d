package scheduler

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// maxSleep bounds how long a jump of the wall clock goes unnoticed, because timers use the monotonic clock. It is half of
// what a cursor takes for a jump, so that sleeping a little too long isn't one.
const maxSleep = plan.Slack / 2

// logEvery is the shortest time between two log lines about the same problem.
const logEvery = 10 * time.Second

// jobPublisher publishes jobs. It is the bus.
type jobPublisher interface {
	Publish(events.Message) error
}

// publisher publishes the jobs of all nodes when they are due. It knows nothing of leases: its caller holds one.
type publisher struct {
	state   *state
	out     jobPublisher
	log     zerolog.Logger
	sampled zerolog.Logger // at most one line in logEvery
}

func (s *Scheduler) publisher() *publisher {
	return &publisher{state: s.state, out: s.o.Bus, log: s.log, sampled: s.sampledLog()}
}

// sampledLog returns a log for what may happen many times a second.
func (s *Scheduler) sampledLog() zerolog.Logger {
	return s.log.Sample(&zerolog.BurstSampler{Burst: 1, Period: logEvery})
}

// run publishes what becomes due from now on. When ctx ends it returns nil at once, if need be in the middle of a batch.
// Jobs that can't be published are dropped: late ones are useless.
func (p *publisher) run(ctx context.Context) error {
	cursor := plan.NewCursor(time.Now())
	timer := time.NewTimer(0)
	defer timer.Stop()
	current := p.state.plan()
	for {
		p.publish(ctx, cursor, current.Plan)
		current = p.state.plan() // only now: the old plan decides what was due until now
		timer.Reset(min(untilNext(current.Plan, cursor.At(), time.Now()), ticker.Until(maxSleep)))
		select {
		case <-ctx.Done():
			return nil
		case <-current.replaced:
		case <-timer.C:
		}
	}
}

// untilNext returns how long to sleep from now on, if everything up to taken was published.
func untilNext(p *plan.Plan, taken, now time.Time) time.Duration {
	at, ok := p.Wake(taken)
	if !ok {
		return maxSleep
	}
	return min(max(0, at.Sub(now.Round(0))), maxSleep)
}

func (p *publisher) publish(ctx context.Context, cursor *plan.Cursor, now *plan.Plan) {
	jobs, jump := cursor.Take(now, time.Now())
	switch {
	case jump > 0:
		p.log.Warn().Msgf("the clock jumped forward, or this process was suspended; skipping the jobs of %v", jump)
	case jump < 0:
		p.log.Warn().Msgf("the clock was set back by %v", -jump)
	}
	publishAll(ctx, p.out, jobs, &p.sampled)
}

// publishAll publishes jobs until ctx ends. Those that can't be published are lost.
func publishAll(ctx context.Context, out jobPublisher, jobs []events.Job, sampled *zerolog.Logger) {
	lost := 0
	var why error
	for i := range jobs {
		if ctx.Err() != nil {
			return
		}
		if err := out.Publish(&jobs[i]); err != nil {
			lost, why = lost+1, err
		}
	}
	if lost > 0 {
		sampled.Warn().Err(why).Int("lost", lost).Msg("can't publish jobs; they are lost")
	}
}
