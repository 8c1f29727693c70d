package arbiter

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// loop owns the state. It handles inputs before ticks. So after a pause of this process, inputs are judged in the order and at
// the times in which they arrived, as if there had been no pause.
func (a *Arbiter) loop(ctx context.Context) {
	second := proc.NewTicker(time.Second)
	defer second.Stop()
	wake := time.NewTimer(time.Hour)
	defer wake.Stop()
	for ctx.Err() == nil {
		select {
		case in := <-a.inputs:
			a.handleInput(ctx, in)
			a.tickTroubles(ctx) // Otherwise a long queue would look like a pause.
			continue
		default:
		}
		if at := a.wake(); !at.IsZero() {
			wake.Reset(time.Until(at))
		} else {
			wake.Stop()
		}
		select {
		case <-ctx.Done():
		case in := <-a.inputs:
			a.handleInput(ctx, in)
		case <-wake.C:
			a.tick(ctx)
		case <-second.C:
			a.everySecond(ctx)
		case call := <-a.calls:
			call()
		}
	}
}

// wake returns when one of the state machines or the backlog needs a tick; zero if none does.
func (a *Arbiter) wake() time.Time {
	at, _ := round.Next(a.state)
	return moment.Sooner(moment.Sooner(at, a.troubleWake), a.backlog.Wake(a.now))
}

func (a *Arbiter) tick(ctx context.Context) {
	a.apply(ctx, round.Tick{}, time.Now())
	a.tickTroubles(ctx)
}

func (a *Arbiter) tickTroubles(ctx context.Context) {
	if !a.troubleWake.IsZero() && !a.troubleWake.After(a.now) {
		a.applyTrouble(ctx, trouble.Tick{})
	}
}

// handleInput handles one queued input.
func (a *Arbiter) handleInput(ctx context.Context, i input) {
	if i.at.After(a.now) {
		a.now = i.at
	}
	if i.trace != nil {
		a.causes.Trace(*i.trace, a.now)
		return
	}
	vote, at := a.door.Votes(i.at, a.now)
	switch in := i.in.(type) {
	case nil:
		if members, ok := i.trouble.(trouble.Members); ok && a.key != nil && a.key() != nil { // Without a key, nobody can prove anything.
			a.claims.members = members.Here
		}
		if i.trouble != nil {
			a.applyTrouble(ctx, i.trouble)
			return
		}
		a.logRead = true
		a.proposeUncommitted(ctx)
		return
	case round.Arrived:
		if a.standby.Idle() {
			return
		}
		in.Result = a.vote(in.Result)
		i.in = in
		a.statistics.book.AddResult(in.Result)
		if vote && a.isBehind(i) && round.MayPutOff(a.state, in.Result) {
			a.late++
			return
		}
		if !vote {
			a.apply(ctx, round.History{Result: in.Result, Time: at}, i.at)
			return
		}
	case round.History:
		if a.standby.Idle() {
			return
		}
		if _, known := a.claims.nodes[in.Result.Node]; known { // At the start, nobody is.
			in.Result = a.vote(in.Result)
			i.in = in
		}
	case round.NodePresent:
		a.present(ctx, in.Presence, i.at)
		return
	case round.CatalogChanged:
		a.known = true
		a.applyTrouble(ctx, trouble.Configured{Checks: in.Checks})
	}
	a.apply(ctx, i.in, i.at)
	a.proposeUncommitted(ctx)
}

// isBehind reports whether an input has waited long, and many more wait. New rounds would then lengthen the queue, until all answers come
// after their deadlines, and nothing is decided any more.
func (a *Arbiter) isBehind(i input) bool {
	return len(a.inputs) > queue/4 && time.Since(i.at) > round.MaxWait
}

func (a *Arbiter) present(ctx context.Context, p *events.Presence, at time.Time) {
	a.pulse.Beat() // At least once a second: this node's prober is one of them.
	if p.Leaving && a.there.stays(p) {
		a.log.Info().Msgf("another process with the name %s has stopped; the node itself is up", p.Node)
		return
	}
	if p.Leaving {
		a.log.Info().Msgf("node %s is down: it was stopped", p.Node)
		a.gone(ctx, p.Node, true, at)
		return
	}
	if a.there.record(p, at) {
		a.log.Info().Str("site", p.Site).Msgf("node %s is up", p.Node)
	}
	a.alerts.Peer(p.Node, p.Arbiter)
	a.claims.record(p.Node, p.Site, a.key != nil && a.key().ProvesSite(p.Node, p.Site, p.SiteProof))
	a.apply(ctx, round.NodePresent{Presence: p}, at)
	a.applyTrouble(ctx, trouble.NodePresent{Node: p.Node, Offline: p.Offline && a.mayReportOffline()})
}

func (a *Arbiter) gone(ctx context.Context, node string, goodbye bool, at time.Time) {
	a.there.gone(node)
	a.claims.gone(node)
	a.alerts.Peer(node, false)
	a.apply(ctx, round.NodeGone{Node: node}, at)
	a.applyTrouble(ctx, trouble.NodeGone{Node: node, Goodbye: goodbye})
}

// apply gives an input to the state machine, and carries out its decisions.
func (a *Arbiter) apply(ctx context.Context, in round.Input, at time.Time) {
	if at.After(a.now) {
		a.now = at
	}
	round.Correct(a.state, a.correction())
	decisions := round.Apply(a.state, in, a.now)
	if in, ok := in.(round.Arrived); ok {
		a.causes.Result(in.Result, a.now)
	}
	a.countFailures(in, decisions)
	for _, d := range decisions {
		a.causes.Decided(d)
		if d.Ended != nil {
			a.storeRound(d)
		}
		d.Outage = a.formats.Stamped(d.Outage)
		switch d.Kind {
		case round.Ask:
			if err := a.bus.Publish(d.Confirmation); err != nil {
				a.messages.notAsked(d, err)
			}
		case round.ProposeOpened, round.ProposeClosed, round.ProposeRemoved:
			a.backlog.Add(a.state, d, a.now)
		case round.Uncommitted:
			a.messages.uncommitted(d, a.publishUncommitted(events.Uncommitted{By: a.node, Since: d.Since, Outage: d.Outage}))
		case round.Blind, round.NotBlind:
			if !a.standby.Idle() {
				a.blindness(ctx, d)
			}
		}
	}
	a.messages.decisions(decisions)
	a.writeBacklog(ctx)
}

// countHour updates the statistics. Until the configuration and the log have been read, nobody knows the state of the checks. While
// the clock is unsettled, nobody knows the hour.
func (a *Arbiter) countHour() {
	if a.known && a.logRead && !a.clock.Unsettled() {
		a.statistics.count(round.Briefs(a.state))
	}
}

// Statistics and metrics go through all checks. With many checks that isn't done each second, but up to every 5 s.
const (
	checksPerSecond = 20_000
	longestCount    = 5
)

// isTimeToCount reports whether to go through all checks in this second. While all stay up, that is once a minute.
func (a *Arbiter) isTimeToCount() bool {
	a.seconds++
	if a.seconds%min(1+round.Size(a.state)/checksPerSecond, longestCount) != 0 {
		return false
	}
	changed, all := round.Changed(a.state)
	return all || !a.known || !a.logRead || a.standby.Idle() || !a.statistics.wait(changed)
}

// everySecond finds the nodes that have stopped reporting, and does all other regular work.
func (a *Arbiter) everySecond(ctx context.Context) {
	now := time.Now()
	for _, node := range a.there.silent(now) {
		a.log.Warn().Msgf("node %s is down: no message from it for 5 s", node)
		a.gone(ctx, node, false, now)
	}
	round.Alone(a.state, a.bus.Alone())
	a.backlog.OnDuty = round.OnDuty(a.there.up())
	a.reportBacklog(a.longestWait(now))
	a.shareWork(ctx, now)
	if a.results == nil && !a.standby.Idle() {
		a.watchResults(ctx, now)
	}
	a.reportCovered(ctx)
	count := a.isTimeToCount()
	if !a.standby.Idle() {
		if count {
			a.countHour()
		}
		a.updateFindings(ctx, now)
		a.reportNotBlind(ctx)
	}
	a.causes.Sweep(now)
	a.reportSites()
	a.rememberNodes()
	a.save()
	a.count(count || round.Size(a.state) <= checksPerSecond/10)
	a.messages.overload(now, a.slow.Load(), a.late)
	if a.known && !a.messages.loneLogged && now.Sub(a.began) > events.PresenceTimeout {
		a.messages.lone(round.Overview(a.state), a.there.sites(), events.Voter(a.there.sites() < len(a.there.nodes)))
	}
}
