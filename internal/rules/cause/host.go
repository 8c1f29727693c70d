package cause

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// nothingAnswers is the rule for a host that is off, or behind a firewall that drops everything.
// One silent port is too little. The rule also needs the word of the host's last router, or silence where the host used to answer.
func nothingAnswers(f *facts) string {
	silentForAll := f.nowhere() && f.unreached() && !f.awaitsTrace()
	if !silentForAll {
		return ""
	}
	hostAnswered := f.contradicted() || len(f.signsThat(func(s sign) bool { return s.answered })) > 0
	if hostAnswered || slices.ContainsFunc(f.paths, path.pointsElsewhere) {
		return ""
	}
	otherSilences := f.signsThat(func(s sign) bool { return s.door != f.door() }) // The host hasn't answered, so each sign is a silence.
	moreIsSilent := len(otherSilences) > 0 && !f.mayBreakOnTheWay()
	if !f.lastRouterMissesHost() && !moreIsSilent {
		return ""
	}
	tracePinged := slices.ContainsFunc(f.paths, func(p path) bool { return p.Echo == events.EchoSilent })
	checkPinged := f.door() == ping || slices.ContainsFunc(otherSilences, func(s sign) bool { return s.door == ping })
	if tracePinged || checkPinged {
		return "Nothing answers at this address, not even ping."
	}
	return "Nothing answers at this address."
}

// awaitsTrace reports whether a node has neither a vote nor a trace yet. That node may get through.
func (f *facts) awaitsTrace() bool {
	traced := tracers(f.paths)
	return slices.ContainsFunc(f.pending, func(node string) bool { return !slices.Contains(traced, node) })
}

// pointsElsewhere reports whether a trace has met something that a host which is off doesn't explain. Behind such a host, a trace ends in
// silence, or its last router says "unreachable".
func (p path) pointsElsewhere() bool {
	filtered := p.End == events.TraceProhibited
	endedByAnother := p.End != events.TraceSilent && p.reach != atLast
	mayLoop := len(revisited(p.Hops, 2)) > 0
	return filtered || endedByAnother || mayLoop
}

// lastRouterMissesHost reports whether the host's last router says "unreachable". If the host is in the nodes' own network, the nodes say
// that themselves. One node can't tell it from the failure of its own interface, but two nodes can.
func (f *facts) lastRouterMissesHost() bool {
	return slices.ContainsFunc(f.paths, func(p path) bool {
		missed := p.reach == atLast && p.End == events.TraceUnreachable
		credible := p.last.IsValid() || len(f.failing) > 1
		return missed && credible
	})
}

// mayBreakOnTheWay reports whether a broken path would explain the silence just as well.
func (f *facts) mayBreakOnTheWay() bool {
	// If a node fails with "unreachable" and no trace has come to the last router, any router may have said that.
	unreachableFromAnywhere := f.fault() != events.FaultTimeout && !f.anyPath(atLast)
	return f.anyPath(short) || unreachableFromAnywhere || f.pathUnseen()
}
