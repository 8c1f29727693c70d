package arbiter

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// majorityEvery is how often the arbiter asks the bus whether there is a majority.
const majorityEvery = 5 * time.Second

// watchMajority reports to the state machine whether there is a majority. Asking the bus takes 3 s at most.
func (a *Arbiter) watchMajority(ctx context.Context) {
	was, confirmed := true, time.Now()
	for {
		err := problem.UnlessSlow(a.bus.Majority(ctx))
		if ctx.Err() != nil {
			return
		}
		in := trouble.Majority{There: err == nil, Lone: store.Lone(a.bus)}
		if err != nil {
			in.Why, in.Late = err.Error(), time.Since(confirmed)
		} else {
			confirmed = time.Now()
		}
		if in.There && !was {
			a.wantReread()
		}
		was = in.There
		a.metrics.reached(in.There)
		a.alerts.Majority(in.There)
		a.hearing.sawMajority(in.There)
		a.putTrouble(ctx, in)
		if !sleep.For(ctx, ticker.Until(majorityEvery)) {
			return
		}
	}
}

func (a *Arbiter) readTroubles(ctx context.Context) ([]trouble.Input, error) {
	last, err := a.bus.LastTroubles(ctx)
	if err != nil {
		return nil, err
	}
	ins := make([]trouble.Input, 0, len(last))
	for _, c := range last {
		ins = append(ins, committedTrouble(c))
	}
	return ins, nil
}

func committedTrouble(c bus.CommittedTrouble) trouble.Input {
	return trouble.Committed{Trouble: &c.Trouble, Seq: c.Seq}
}

// applyTrouble gives an input to the state machine for problems of dmonitor itself, and carries out its decisions.
func (a *Arbiter) applyTrouble(ctx context.Context, in trouble.Input) {
	if c, isEvent := in.(trouble.Committed); isEvent {
		a.hearing.troubled(c.Trouble)
	}
	trouble.Correct(a.troubles, a.correction())
	for _, d := range trouble.Apply(a.troubles, in, a.now) {
		switch d.Kind {
		case trouble.Propose:
			a.tasks.Go(func() { a.proposeTrouble(ctx, d) })
		case trouble.Uncommitted:
			a.messages.uncommittedTrouble(d, a.publishUncommitted(events.Uncommitted{By: a.node, Since: d.Since, Trouble: d.Trouble}))
		case trouble.Adopted:
			a.messages.trouble(d.Trouble)
		}
	}
	a.troubleWake, _ = trouble.Next(a.troubles)
}

// proposeTrouble does the same as propose, for a trouble.
func (a *Arbiter) proposeTrouble(ctx context.Context, d trouble.Decision) {
	failed := trouble.ProposalFailed{Key: d.Trouble.TroubleKey, ID: d.Trouble.ID}
	if !a.awaitClock(ctx) {
		a.putTrouble(ctx, failed)
		return
	}
	try, stop := context.WithTimeout(ctx, proposeWait)
	defer stop()
	seq, err := a.bus.ProposeTrouble(try, *d.Trouble, d.Last)
	if err == nil {
		a.putTrouble(ctx, trouble.Committed{Trouble: d.Trouble, Seq: seq})
		return
	}
	if !errors.Is(err, bus.ErrConflict) {
		a.messages.troubleNotWritten(d, err)
	}
	last, readErr := a.bus.LastTroubles(try)
	c, ok := last[failed.Key]
	failed.Forgotten = readErr == nil && errors.Is(err, bus.ErrConflict) && c.Seq < d.Last
	if failed.Forgotten { // First, or the state machine would ignore the older event.
		a.putTrouble(ctx, failed)
	}
	if ok {
		a.putTrouble(ctx, committedTrouble(c))
	}
	if !failed.Forgotten {
		a.putTrouble(ctx, failed)
	}
}

// reportNotBlind reports checks that the log lists as blind, but that enough sites can run. Without the latest results, nobody knows that:
// a node may have the plugin and report UNKNOWN.
func (a *Arbiter) reportNotBlind(ctx context.Context) {
	if !a.known || !a.informed {
		return
	}
	for _, c := range trouble.Presumed(a.troubles) {
		if able, agree, ok := round.Judges(a.state, c); !ok || able >= agree {
			a.applyTrouble(ctx, trouble.NotBlind{Check: c})
		}
	}
}

// reportCovered tells package trouble which checks are in a silence or maintenance now.
func (a *Arbiter) reportCovered(ctx context.Context) {
	plan, now := a.statistics.planned.now.Load(), a.clock.Now()
	a.applyTrouble(ctx, trouble.Covered{Is: func(c events.Check) bool { return plan.covers(c, now) }})
}

// mayReportOffline reports whether somebody would hear that a node is offline. Otherwise people hear of the blind checks.
func (a *Arbiter) mayReportOffline() bool {
	c := a.catalog.Load()
	return c == nil || len(c.Operators()) > 0
}

// notMonitored returns the checks that a node may run, and that no node can run now, sorted.
func notMonitored(s *round.State, node string) (all []events.Check) {
	for _, v := range round.Overview(s) {
		if len(v.Able) == 0 && round.Runs(s, v.Check, node) {
			all = append(all, v.Check)
		}
	}
	return all
}

// blindness gives a decision of package round about a blind check to package trouble.
func (a *Arbiter) blindness(ctx context.Context, d round.Decision) {
	if d.Kind == round.NotBlind {
		a.applyTrouble(ctx, trouble.NotBlind{Check: d.Check})
		return
	}
	a.applyTrouble(ctx, trouble.Blind{Check: events.BlindCheck{Check: d.Check, Able: d.Able, Agree: d.Agree, Reason: d.Reason}, Code: d.Code})
}
