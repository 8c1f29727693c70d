package scheduler

import (
	"context"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// A fallback looks for missing jobs when there may be one, but not more often than each fallbackInterval, which is short
// compared with plan.Grace and long enough to cost nothing. It looks at least each fallbackPause, so that it notices when the
// clock is set.
const (
	fallbackInterval = 200 * time.Millisecond
	fallbackPause    = time.Second
)

// quietPeriod is how long no job may be missing before the log says that another scheduler is at work again.
const quietPeriod = 10 * time.Second

// fallback publishes the jobs of this node when no other scheduler does (see plan.Own). It needs no lease and no majority,
// so this node runs its checks as long as it is up.
type fallback struct {
	state   *state
	out     jobPublisher
	log     zerolog.Logger
	sampled zerolog.Logger // at most one line in logEvery

	mu       sync.Mutex // guards what follows
	own      *plan.Own
	lastJob  time.Time // when the latest job arrived from any scheduler
	lastTurn time.Time // when it last looked for missing jobs

	// Only run uses what follows.
	active      bool      // this node schedules its own checks, and that is logged
	lastMissing time.Time // when a job was last missing
}

func (s *Scheduler) newFallback() *fallback {
	return &fallback{
		state: s.state, out: s.o.Bus, log: s.log, sampled: s.sampledLog(), own: plan.NewOwn(s.o.Node, time.Now()),
	}
}

// handleJob records a job for this node, whoever published it.
func (k *fallback) handleJob(j events.Job) {
	now := time.Now()
	k.mu.Lock()
	defer k.mu.Unlock()
	k.lastJob = now
	k.own.Record(j, now, now.Round(0))
}

// run publishes missing jobs until ctx ends.
func (k *fallback) run(ctx context.Context) error {
	timer := time.NewTimer(fallbackInterval)
	defer timer.Stop()
	current := k.state.plan()
	k.use(current.Plan)
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-current.replaced:
			current = k.state.plan()
			k.use(current.Plan)
			timer.Reset(fallbackInterval)
		case <-timer.C:
			timer.Reset(k.publish(ctx))
		}
	}
}

func (k *fallback) use(p *plan.Plan) {
	now := time.Now()
	k.mu.Lock()
	defer k.mu.Unlock()
	k.own.Use(p, now, now.Round(0))
}

// publish publishes the missing jobs, and returns when to look again.
func (k *fallback) publish(ctx context.Context) time.Duration {
	now := time.Now()
	k.mu.Lock()
	jobs := k.own.Missing(now, now.Round(0))
	pause := k.own.Pause(now, now.Round(0))
	heard := k.lastJob
	k.lastTurn = now
	k.mu.Unlock()
	k.logChange(len(jobs), heard, now)
	publishAll(ctx, k.out, jobs, &k.sampled)
	return max(fallbackInterval, min(pause, ticker.Until(fallbackPause)))
}

// logChange logs once that this node schedules its own checks, and once that it no longer has to.
func (k *fallback) logChange(missing int, lastJob, now time.Time) {
	switch {
	case missing > 0:
		k.lastMissing = now
		if !k.active {
			k.active = true
			k.log.Info().Msg("no scheduler sends this node's jobs in time, so this node schedules its own checks until one does")
		}
	case k.active && now.Sub(k.lastMissing) > quietPeriod && lastJob.After(k.lastMissing.Add(plan.Grace)):
		k.active = false
		k.log.Info().Msg("a scheduler sends this node's jobs again")
	}
}
