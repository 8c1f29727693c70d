package cause

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// sign says whether an address answered one node on one port, or to a ping. It comes from another check of the host, or from a trace.
type sign struct {
	node     string
	address  netip.Addr
	door     door
	at       time.Time
	answered bool // if not, it is known to have answered before
	late     bool // after the last failure: it may be the recovery
	weak     bool // the answer doesn't show that the host is up now: it is a refusal, which any firewall can send, or events have overtaken it
}

// alive reports whether a sign shows that the host is up.
func (s sign) alive() bool { return s.answered && !s.weak }

func (s sign) silent() bool { return !s.answered }

// door is a port, or ping.
type door struct {
	transport events.Transport
	port      uint16
}

var ping = door{transport: events.TransportICMP}

func doorOf(p *events.Probe) door {
	if p.Transport == events.TransportICMP {
		return ping
	}
	return door{p.Transport, p.Port}
}

// answered reports whether the host itself answered in a run, even if only with a refusal.
func (r Result) answered() bool {
	p := r.Probe
	if p == nil || p.Elsewhere || !p.Address.IsValid() || r.Vote == events.None {
		return false
	}
	return p.Failed == "" && p.Connect > 0 || p.Failed == events.PhaseTLS || p.Failed == events.PhaseAnswer || p.Fault == events.FaultRefused
}

// fellSilent reports whether a run got no answer from the address with which its check last worked on that node.
func (r Result) fellSilent() bool {
	if r.Vote != events.Down || !r.Probe.Unreached() {
		return false
	}
	waitedForHost := !r.Probe.Elsewhere && !hurried(r.NodeVote)
	answeredBefore := r.Worked.IsValid() && r.Worked == r.Probe.Address
	return waitedForHost && answeredBefore
}

// findSigns returns the newest sign of each node, address and door since the failure began, and the newest late one.
func (f *facts) findSigns() []sign {
	signs := append(f.signsOfOtherChecks(), f.signsOfPings()...)
	signs = slices.DeleteFunc(signs, func(s sign) bool { return s.at.Before(f.Since) })
	silentAfter := f.lastSuccessOfSilentChecks()
	for i, s := range signs {
		// Suppose the host answered a ping at 03:00, and ssh worked until 03:05 and is silent since. Then the host may be off since 03:05.
		overtaken := s.at.Before(silentAfter[s.address])
		signs[i].weak = s.weak || f.outdated(s.at) || overtaken
		signs[i].late = s.answered && s.at.After(f.until)
	}
	slices.SortStableFunc(signs, func(a, b sign) int { return cmp.Or(a.compare(b), b.at.Compare(a.at)) })
	return slices.CompactFunc(signs, func(a, b sign) bool { return a.compare(b) == 0 && a.late == b.late })
}

// signsOfOtherChecks returns what the host's other checks have seen. If a run began before the failure, its answer may be that old, too.
func (f *facts) signsOfOtherChecks() (signs []sign) {
	for _, r := range f.Results {
		if r.Test == f.Test {
			continue
		}
		switch {
		case r.answered() && f.followsFailure(r):
			refused := r.Probe.Fault == events.FaultRefused
			signs = append(signs, sign{node: r.Node, address: r.Probe.Address, door: doorOf(r.Probe), at: r.Time, answered: true, weak: refused})
		case r.fellSilent():
			signs = append(signs, sign{node: r.Node, address: r.Probe.Address, door: doorOf(r.Probe), at: lastTried(r.NodeVote)})
		}
	}
	return signs
}

// signsOfPings returns what the pings of the traces have seen. Many hosts never answer a ping, so silence counts only if this one used to.
func (f *facts) signsOfPings() (signs []sign) {
	for _, t := range f.Traces {
		answered := t.Echo == events.EchoAnswered
		answeredBefore := t.Usual != nil && t.Usual.Echo == events.EchoAnswered
		fellSilent := t.Echo == events.EchoSilent && answeredBefore
		if answered || fellSilent {
			signs = append(signs, sign{node: t.Node, address: t.Address, door: ping, at: t.Time, answered: answered})
		}
	}
	return signs
}

// lastSuccessOfSilentChecks returns, for each address at which other checks have fallen silent, when the last of them still worked.
func (f *facts) lastSuccessOfSilentChecks() map[netip.Addr]time.Time {
	last := map[netip.Addr]time.Time{}
	for _, r := range f.Results {
		if r.Test != f.Test && r.fellSilent() {
			last[r.Worked] = moment.Later(last[r.Worked], r.WorkedAt)
		}
	}
	return last
}

func (s sign) compare(o sign) int {
	return cmp.Or(cmp.Compare(s.door.port, o.door.port), cmp.Compare(s.door.transport, o.door.transport), cmp.Compare(s.node, o.node),
		s.address.Compare(o.address))
}

// signsThat returns the signs of the failing addresses that fit.
func (f *facts) signsThat(fit func(sign) bool) []sign {
	return slices.DeleteFunc(slices.Clone(f.signs), func(s sign) bool { return !slices.Contains(f.addresses, s.address) || !fit(s) })
}

// door returns where the check knocks.
func (f *facts) door() door { return doorOf(f.failing[0].Probe) }
