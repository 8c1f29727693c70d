package cause

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lossyRuns is how many runs must lose packets before lost pings count.
const lossyRuns = 2

// packetsLost comes before the rules about ports, TLS and answers. On a line that loses packets, a healthy server looks like one that hangs.
func packetsLost(f *facts) string {
	losing := f.losingNodes()
	if f.doubt || len(losing) == 0 || !f.all(ranOutOfTime) {
		return ""
	}
	lost := "packets are lost"
	if len(losing) < len(f.failing) {
		lost += " for " + phrase.ShortList(losing, maxListed)
	}
	var text string
	switch {
	case f.unreached() && !f.losesPingsMeanwhile():
		return ""
	case f.failIn(events.PhaseTLS):
		text = f.who("connects", "connect") + ", but " + lost + ", and TLS times out"
	case f.failIn(events.PhaseAnswer):
		text = f.who("gets", "get") + " through, but " + lost + ", and the check times out"
	default:
		text = "The check times out for " + phrase.ShortList(nodesOf(f.failing), maxListed) + ", and " + lost
	}
	if len(f.working) > 0 {
		text += "; it works for " + phrase.ShortList(nodesOf(f.working), maxListed)
	}
	return text + "."
}

// ranOutOfTime reports whether lost packets can explain a failure. They don't explain a definite answer.
func ranOutOfTime(p *events.Probe) bool {
	waited := p.Fault == events.FaultTimeout || p.Fault == events.FaultStalled || p.Fault == events.FaultNoMessage
	return waited && p.Failed != events.PhaseName && p.Status == 0
}

// showsLoss reports whether a result is one of this check or of a ping check, and has lost packets.
func (f *facts) showsLoss(r Result) bool {
	switch p := r.Probe; {
	case p == nil || p.Elsewhere:
		return false
	case r.Test == f.Test:
		return p.Lost && r.Vote == events.Down && !p.Unreached()
	default:
		lostSome := p.Lost && r.answered() // If no ping is answered, they may be blocked.
		return f.isPing(r) && lostSome && f.lossIsNew(r)
	}
}

// losses returns the recent results in which failing nodes have lost packets to a failing address. Not every run on a bad line loses one.
func (f *facts) losses() []Result {
	all := slices.Clone(f.Results)
	var longestRun time.Duration
	for _, v := range f.failing {
		all = append(all, Result{Test: f.Test, NodeVote: v})
		longestRun = max(longestRun, v.Elapsed.Duration())
	}
	firstRunBegan := f.Since.Add(-longestRun)
	return slices.DeleteFunc(all, func(r Result) bool {
		if !f.showsLoss(r) || !f.fails(r.Node) {
			return true
		}
		sameAddress := slices.Contains(f.addresses, r.Probe.Address) || r.Test == f.Test && !r.Probe.Address.IsValid()
		return !sameAddress || r.Time.Before(firstRunBegan) || f.outdated(r.Time)
	})
}

// losingNodes returns the failing nodes whose lost packets may explain the failure.
func (f *facts) losingNodes() []string {
	losses := f.newestLosses()
	if !f.pingsShowBadLine(losses) {
		losses = slices.DeleteFunc(losses, f.isPing)
	}
	return slices.DeleteFunc(nodesOf(f.failing), func(node string) bool { return !hasNode(losses, node) })
}

// pingsShowBadLine reports whether the pings among some losses count. Every line loses one now and then. So several runs must have lost some,
// and so must each failing node that pings. A node that waits for a message has already talked to the host.
func (f *facts) pingsShowBadLine(losses []Result) bool {
	spared := slices.ContainsFunc(f.Results, func(r Result) bool {
		pingsHost := f.isPing(r) && r.answered() && slices.Contains(f.addresses, r.Probe.Address)
		return pingsHost && f.fails(r.Node) && !hasNode(losses, r.Node)
	})
	return len(losses) >= lossyRuns && !spared && !f.failBy(events.FaultNoMessage)
}

// isPing reports whether a result is that of another check, which pings.
func (f *facts) isPing(r Result) bool {
	return r.Test != f.Test && r.Probe != nil && doorOf(r.Probe) == ping
}

func hasNode(all []Result, node string) bool {
	return slices.ContainsFunc(all, func(r Result) bool { return r.Node == node })
}

// losesPingsMeanwhile reports whether a ping check got some of its answers between two failures. The run during which a host goes off, or
// comes back, also gets some.
func (f *facts) losesPingsMeanwhile() bool {
	return slices.ContainsFunc(f.losses(), func(r Result) bool {
		return f.isPing(r) && f.followsFailure(r) && f.during(r.Time)
	})
}
