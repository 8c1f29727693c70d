package cause

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// refused reports whether the failing nodes' connections are refused.
func (f *facts) refused() bool {
	return f.door().port != 0 && f.failIn(events.PhaseConnect) &&
		(f.fault() == events.FaultRefused || f.unreached() && f.anyPath(rejected) && !f.anyPath(short) && !f.anyPath(circling))
}

// contradicted reports whether a node that seems unable to reach the port has reached it after all: the host is back, packets are lost
// now and then, or the node was too busy.
func (f *facts) contradicted() bool {
	return f.anyPath(reached) || len(f.signsThat(func(s sign) bool { return s.answered && f.fails(s.node) && s.door == f.door() })) > 0
}

// answering returns the signs that the host answers a failing node.
func (f *facts) answering() []sign {
	return f.signsThat(func(s sign) bool { return s.alive() && !s.late && f.fails(s.node) })
}

func portRefused(f *facts) string {
	// If the rest of the host has fallen silent, the refusal may come from a firewall in front of a host that is off.
	restIsSilent := len(f.signsThat(sign.silent)) > 0 && len(f.answering()) == 0
	if !f.nowhere() || !f.refused() || restIsSilent {
		return ""
	}
	return f.who("is", "are") + " refused on " + f.door().String() + "."
}

// portSilent speaks of the address, because a router that forwards the port answers pings in place of the server.
func portSilent(f *facts) string {
	answers := f.answering()
	if !f.nowhere() || !f.unreached() || f.contradicted() || len(answers) == 0 {
		return ""
	}
	answered := answers[0].door.at()
	if slices.ContainsFunc(answers, func(s sign) bool { return s.door == ping }) {
		answered = "pings"
	}
	who := f.who("gets", "get")
	if f.allFail() {
		who = "the nodes get"
	}
	return "The address answers " + answered + ", but " + who + " no answer " + f.door().at() + "."
}

// hangsUp is no rule about TLS: a balancer without a backend does the same.
func hangsUp(f *facts) string {
	if !f.nowhere() || f.fault() != events.FaultHungUp {
		return ""
	}
	return f.connect() + ", but the connection is closed before TLS begins."
}
