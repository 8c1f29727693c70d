package prober

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/admit"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/retry"
)

// checkRun is a request that runs, with what its tries have found so far.
type checkRun struct {
	*admit.Request
	tries   retry.Run
	answer  plugin.Answer // of the try that counts
	failure string        // the output of the latest try that has failed
	cpu     time.Duration // of all tries
	began   time.Time
	offline bool // the node's own network may be to blame for its failures
}

// runCheck runs one request until own ends, and publishes the result. If its first try is stopped for others, the request waits again.
func (p *Prober) runCheck(ctx, own context.Context, o *admit.Request) {
	run := checkRun{Request: o, began: time.Now(), tries: retry.Job(o.Run, o.Arrived, o.MaxWait)}
	run.tries.Hurried = o.Hurried
	if o.Confirms != "" {
		run.tries = retry.Confirmation(o.Run, o.Arrived)
	}
	if p.try(ctx, own, &run) == retry.Again {
		p.tryAgain(ctx, own, &run)
	}
	a := &run.answer
	r := p.result(o, a)
	var outdated bool
	p.dispatch(ctx, func(now time.Time) {
		delete(p.stops, o)
		if a.Stopped {
			p.queue.Stopped(o, run.cpu)
			return
		}
		p.queue.End(o, run.cpu)
		outdated = a.Status.Vote() == events.Down && run.tries.Hung() && o.HasPassedSince(a.Started)
		r.Probe = p.others.Result(o.Run, a.Probe, now)
		if a.Status.Vote() == events.Up {
			p.others.Worked(o.Check)
		}
	})
	if a.Stopped || ctx.Err() != nil { // A node that stops between two tries doesn't vote.
		return
	}
	if !run.offline {
		r.FailedTries = run.tries.Failed()
	}
	p.last.recordFailedTries(&r)
	if a.Status.Vote() == events.Up {
		r.FailedOutput = run.failure
	}
	if outdated { // The host is back, while this try still hung. Its vote would open the outage again.
		return
	}
	p.publish(r)
	p.traces.Result(ctx, o.Run, a.Probe)
	p.survey(ctx, o.Run, a.Verdict)
}

// tryAgain makes the retries of a run, until they are over or own ends.
func (p *Prober) tryAgain(ctx, own context.Context, run *checkRun) {
	own, cancel := context.WithDeadline(own, run.tries.Deadline())
	defer cancel()
	p.dispatch(ctx, func(time.Time) {}) // Another run may take its place in the worker's window.
	for sleep.For(own, run.tries.Pause()) {
		if run.Watched() {
			p.dispatch(ctx, func(now time.Time) { p.queue.Computes(run.Request, true, now) })
		}
		if p.try(ctx, own, run) != retry.Again {
			break
		}
	}
	// Suppose the node was frozen after a failed try. That failure is too old for a vote.
	allowed := run.tries.Deadline().Sub(run.Arrived)
	if why := stallReason(time.Since(run.Arrived), allowed+killSlack); why != "" {
		run.answer.Verdict = plugin.Verdict{Status: events.Unknown, Output: why, Detail: run.answer.Output}
	}
}

// killSlack is how long it may take to end a plugin whose retry is cut short.
const killSlack = 3 * time.Second

// try calls the plugin once, and returns what follows.
func (p *Prober) try(ctx, own context.Context, run *checkRun) retry.Verdict {
	stopWatching := p.uplink.Begin(ctx, run.Run)
	a := p.answer(ctx, own, run.Request)
	stopWatching()
	run.cpu += a.Usage.CPU
	p.judge(run.Request, &a)
	if why := p.offlineReason(ctx, run, &a); why != "" {
		a.Verdict = plugin.Verdict{Status: events.Unknown, Output: why, Detail: a.Output}
		run.answer = a
		run.offline = true
		return retry.Counts
	}
	ended := retry.Try{Vote: a.Status.Vote(), Elapsed: a.Elapsed, Advice: a.Retry, Silent: a.Probe.Unreached()}

	p.mu.Lock()
	ended.Storm = !p.queue.HasRoomForRetries(time.Now())
	verdict := p.tries.Tried(&run.tries, ended, time.Now())
	p.mu.Unlock()

	if verdict == retry.PreviousCounts {
		run.answer.Elapsed = time.Since(run.answer.Started) // Arbiters assume that a result was sent when it ended.
	} else {
		run.answer = a
	}
	if a.Status.Vote() == events.Down {
		run.failure = a.Output
	}
	return verdict
}

// judge makes an answer unknown if this node has stopped or starved the plugin, or stood still. The queue and the metrics learn of the try.
func (p *Prober) judge(o *admit.Request, a *plugin.Answer) {
	var outcome admit.Outcome
	switch stalled := stallReason(a.Elapsed, o.Limit); {
	case a.Stopped:
		a.Verdict = plugin.Verdict{Status: events.Unknown}
	case stalled != "":
		p.sampled.stalled.Warn().Str("check", o.Check.String()).Msg(stalled)
		a.Verdict = plugin.Verdict{Status: events.Unknown, Output: stalled, Detail: a.Output}
	case a.Path != "" || o.Plugin == events.BeatPlugin:
		outcome = admit.Outcome{
			Status: a.Status, Elapsed: a.Elapsed, CPU: a.Usage.CPU, Waited: a.Usage.Waited, Memory: a.Usage.Memory, Worker: admit.Load(a.Usage.Worker),
		}
		if a.Path != "" { // Only plugins that exist are counted, so that made-up names can't add metrics without end.
			p.metrics.observe(admit.Program(o.Run), a)
		}
	}

	p.mu.Lock()
	p.queue.Measured(o, a.Usage.Memory, a.Elapsed)
	starved := p.queue.Tried(o, outcome, time.Now())
	p.mu.Unlock()

	if starved {
		why := "waited " + a.Usage.Waited.Round(100*time.Millisecond).String() + " for a core"
		a.Verdict = plugin.Verdict{Status: events.Unknown, Output: p.droppedOutput(o, why), Detail: a.Output}
	} else if a.Status == events.Timeout && o.Limit > o.Timeout.Duration() {
		a.Output += " (more than the timeout of " + o.Timeout.Duration().String() + ", because this node is busy)"
	}
}
