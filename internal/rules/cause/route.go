package cause

import (
	"net/netip"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func othersGetThrough(f *facts) string {
	var through []string
	for _, v := range f.working {
		if slices.Contains(f.addresses, v.Probe.Address) {
			through = append(through, v.Node)
		}
	}
	good := f.workingAddresses()
	if f.doubt || len(through) == 0 || !f.all(func(p *events.Probe) bool { return slices.Contains(good, p.Address) }) {
		return ""
	}
	others := "; " + subject(through, "gets", "get") + " through."
	switch {
	case f.refused():
		return f.who("is", "are") + " refused on " + f.door().String() + others
	case !f.unreached() || f.contradicted():
		return ""
	case len(f.answering()) > 0:
		return f.who("gets", "get") + " no answer " + f.door().at() + others
	default:
		return ends(f.pathsThat(func(p path) bool { return f.fails(p.Node) }), nodesOf(f.failing)) + others
	}
}

func tracesEndEarly(f *facts) string {
	alive := f.signsThat(func(s sign) bool { return s.answered && f.fails(s.node) })
	works := slices.ContainsFunc(f.workingAddresses(), func(a netip.Addr) bool { return slices.Contains(f.addresses, a) })
	if works || f.doubt || !f.unreached() || f.contradicted() || f.anyPath(rejected) || len(alive) > 0 {
		return ""
	}
	if loops := f.pathsThat(func(p path) bool { return p.reach == circling }); len(loops) > 0 {
		return ends(loops, tracers(loops)) + "."
	}
	if f.anyPath(atLast) {
		return ""
	}
	// Routers limit how often they answer, so one that is silent once proves nothing.
	early, proof := f.pathsThat(func(p path) bool { return p.reach == short }), 0
	for _, p := range early {
		proof += p.missing
		if p.End != events.TraceSilent {
			proof += 2
		}
	}
	if proof < 2 {
		return ""
	}
	return ends(early, tracers(early)) + "."
}
