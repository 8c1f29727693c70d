package arbiter

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// stalledAfter is how long a decision may wait before the outgoing heartbeat stops. A committed outage is UNHEARD after as long.
const stalledAfter = 5 * time.Minute

// writeBacklog begins to write the proposals whose turn has come.
func (a *Arbiter) writeBacklog(ctx context.Context) {
	for !a.backlog.IsEmpty() {
		q, ok := a.backlog.Next(a.state, int(a.writing.Load()), store.Writers(a.bus), a.now)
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

// longestWait returns for how long the oldest decision or alert has waited behind others to be committed.
func (a *Arbiter) longestWait(now time.Time) (waited time.Duration) {
	if since := a.backlog.WaitingSince(a.state, now); !since.IsZero() {
		waited = now.Sub(since)
	}
	if since := a.alerts.WaitingSince(); !since.IsZero() {
		waited = max(waited, a.clock.Now().Sub(since))
	}
	return waited
}

// reportBacklog reports a problem if that is long.
func (a *Arbiter) reportBacklog(waited time.Duration) {
	const key = "decisions wait"
	switch {
	case a.problems == nil:
	case waited <= problem.BehindAfter:
		a.problems.Resolve(key)
	case waited < stalledAfter:
		a.problems.Report(key, problem.New(problem.NotificationsBehind, events.Problem{Text: problem.BehindText, Remedy: problem.BacklogRemedy}))
	default:
		a.problems.Report(key, problem.New(problem.DecisionsStalled, events.Problem{
			Urgent: true, Text: "Outages have waited for over five minutes to be stored, so the outgoing heartbeat has stopped", Remedy: problem.BacklogRemedy,
		}))
	}
}
