package prober

import (
	"context"
	"fmt"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/admit"
)

// Dropped begins the output of a result whose check was not run because the node is overloaded.
const Dropped = events.OutputDropped

// expire drops requests that waited too long, removes the checks that are no longer scheduled, and reports an overload.
func (p *Prober) expire(ctx context.Context) {
	p.last.removeStale(time.Now())
	memory := p.runner.WorkerState().Memory
	p.dispatch(ctx, func(now time.Time) {
		p.queue.WorkerHas(memory)
		p.queue.Expire(now)
	})
	if p.o.Problems == nil {
		return
	}
	// It isn't urgent: that would take the node out of service and stop its heartbeat, although it runs all the other checks.
	if o, ok := p.overload(); ok {
		p.o.Problems.Report(events.ProblemOverload, problem.New(problem.Overloaded, events.Problem{Cause: o.Text(), Text: o.Text(), Remedy: o.Remedy()}))
	} else {
		p.o.Problems.Resolve(events.ProblemOverload)
	}
}

func (p *Prober) overload() (admit.Overload, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.queue.Overload(time.Now())
}

// abstain publishes a result of status unknown for each request that is not run. So an arbiter stops waiting for this node, and a check
// that too few nodes can run becomes blind, of which people are notified.
//
// This doesn't turn an overload into a flood: each request gets one result, run or not, so the bus carries no more than if
// the node kept up.
func (p *Prober) abstain(dropped []admit.Drop) {
	for _, d := range dropped {
		why := "too many others wait"
		if !d.Full {
			why = "waited over " + d.MaxWait.String() // The same words for all checks, so that status folds them into one line.
		}
		a := noAnswer(p.droppedOutput(d.Request, why))
		p.publish(p.result(d.Request, &a))
	}
}

// droppedOutput returns the output of a request that the overload has cost its result, and logs that from time to time.
func (p *Prober) droppedOutput(r *admit.Request, why string) string {
	if o, ok := p.overload(); ok {
		p.sampled.late.Warn().Str("check", r.Check.String()).Func(func(e *zerolog.Event) { e.Str("cause", o.Text()).Str("remedy", o.Remedy()) }).
			Msgf("this node is overloaded and drops check runs (the latest one: %s)", why)
		why += "; " + o.Cause()
	}
	return fmt.Sprintf("%s (%s)", Dropped, why)
}

// stallSlack is how long after the timeout the end of a run may be noticed. The kernel wakes the waiting thread at the
// timeout, within milliseconds unless the machine is in trouble.
const stallSlack = time.Second

// stallReason returns why a run doesn't count that ended, or was given up, long after its timeout; empty if it did not. In
// that case this node was slow, not the plugin: it was suspended, frozen, or hopelessly busy. The plugin may have judged long
// ago, and the host is not to blame for the delay. If such runs counted, two nodes that were suspended together would wake up
// as two witnesses of an outage.
func stallReason(elapsed, timeout time.Duration) string {
	if elapsed <= timeout+stallSlack {
		return ""
	}
	return fmt.Sprintf("this node stood still during the check (%v, timeout %v), so the result doesn't count",
		elapsed.Round(100*time.Millisecond), timeout)
}
