package arbiter

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/problem"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// writeBacklog begins to write the proposals whose turn has come.
func (a *Arbiter) writeBacklog(ctx context.Context) {
	for {
		q, ok := a.backlog.Next(a.state, int(a.writing.Load()), a.now)
		if !ok {
			return
		}
		a.writing.Add(1)
		failed := round.ProposalFailed{Check: q.Check, ID: q.Outage.ID, Waited: a.now.Sub(q.Since)}
		a.tasks.Go(func() {
			outcome := a.propose(ctx, q.Decision, failed)
			a.writing.Add(-1) // First, so that the outcome makes the loop begin the next one.
			for _, in := range outcome {
				a.put(ctx, in)
			}
		})
	}
}

// restAfter returns how long to wait before going through all failing checks again, if that has taken so long. There may be thousands, just
// when their notifications need the processor.
func restAfter(took time.Duration) time.Duration { return min(100*took, 20*time.Second) }

// reportBacklog reports decisions that have waited long to be committed.
func (a *Arbiter) reportBacklog(now time.Time) {
	if a.problems == nil {
		return
	}
	const key = "decisions wait"
	since := a.backlog.WaitingSince(a.state, now)
	if since.IsZero() || now.Sub(since) <= problem.BehindAfter {
		a.problems.Resolve(key)
		return
	}
	a.problems.Report(key, problem.DecisionsBehind(now.Sub(since)))
}
