package cause

import (
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// reach is how far a trace came.
type reach int

const (
	unknown  reach = iota // nothing shows how far it is from there to the host
	short                 // it ends before the host's last router
	atLast                // it ends at the host's last router, or the host is in the node's own network
	circling              // it is in a routing loop
	rejected              // the host refused the trace while the check found it unreachable: that is how some firewalls reject
	reached               // the host answered
)

// path is a trace, compared with a path that reached the host.
type path struct {
	events.Trace
	reach   reach
	last    netip.Addr // the last router that answered; zero: none did
	missing int        // routers behind it that answer on the whole path
}

// findPaths returns the traces to a failing address since the failure began, of the nodes that fail or are pending.
func (f *facts) findPaths() (paths []path) {
	for _, t := range f.Traces {
		if t.Time.Before(f.Since) || !slices.Contains(f.addresses, t.Address) {
			continue
		}
		// The path to a UDP port is traced with pings, and their answer says nothing about the port.
		if udp := f.door().transport == events.TransportUDP; udp && t.End.Reached() || !udp && t.Port != f.door().port {
			continue
		}
		if !f.fails(t.Node) && !slices.Contains(f.pending, t.Node) {
			continue
		}
		p := path{Trace: t, last: lastRouter(t.Hops)}
		switch {
		case t.End == events.TraceRefused && f.outdated(t.Time):
			continue
		case t.End == events.TraceRefused && f.during(t.Time):
			p.reach = rejected
		case t.End.Reached():
			p.reach = reached
		case t.End != events.TraceSilent && t.End != events.TraceUnreachable && t.End != events.TraceProhibited:
			continue
		case len(revisited(t.Hops, 3)) > 0:
			p.reach = circling
		case len(revisited(t.Hops, 2)) > 0: // It may be a loop, or two routes of different lengths.
		case t.Usual != nil:
			p.compare(t.Usual.Hops)
		case p.last.IsValid():
			p.borrow(f.Traces)
		}
		paths = append(paths, p)
	}
	for i, p := range paths {
		if p.reach == short && p.last.IsValid() && slices.ContainsFunc(paths, func(o path) bool { return overtakes(o.Trace, p.Trace) }) {
			paths[i].reach = unknown
		}
	}
	return paths
}

// overtakes reports whether a trace has recently passed the router after which another one falls silent. Routers limit how often they
// answer, so that silence proves nothing.
func overtakes(t, silent events.Trace) bool {
	last, furthest := lastRouter(silent.Hops), lastRouter(t.Hops)
	return silent.End == events.TraceSilent && t.Address == silent.Address && t.Time.Sub(silent.Time).Abs() < recent &&
		last != furthest && (!last.IsValid() || indexOf(t.Hops, last) >= 0)
}

// revisited returns the routers that packets come to a number of times or more, sorted.
func revisited(hops []events.Hop, times int) (routers []netip.Addr) {
	visits := map[netip.Addr]int{}
	for i, h := range hops {
		if h.Address.IsValid() && (i == 0 || h.Address != hops[i-1].Address) {
			visits[h.Address]++
			if visits[h.Address] == times {
				routers = append(routers, h.Address)
			}
		}
	}
	return distinct(routers)
}

func lastRouter(hops []events.Hop) netip.Addr {
	for _, h := range slices.Backward(hops) {
		if h.Address.IsValid() {
			return h.Address
		}
	}
	return netip.Addr{}
}

func indexOf(hops []events.Hop, router netip.Addr) int {
	return slices.IndexFunc(hops, func(h events.Hop) bool { return h.Address == router })
}

// borrow compares the path with those of other nodes, until one leads through its last router.
func (p *path) borrow(traces []events.Trace) {
	for _, t := range traces {
		switch {
		case p.reach != unknown || t.Address != p.Address:
		case t.End.Reached():
			p.compare(t.Hops)
		case t.Usual != nil:
			p.compare(t.Usual.Hops)
		}
	}
}

// compare finds the path's end on a whole path. Many routers never answer, so silence counts only for those that answer there.
func (p *path) compare(whole []events.Hop) {
	rest := whole
	if p.last.IsValid() {
		i := indexOf(whole, p.last)
		if i < 0 {
			return // The route has changed, and may be whole.
		}
		rest = whole[i+1:]
	}
	missing := 0
	for _, h := range rest {
		if h.Address.IsValid() && indexOf(p.Hops, h.Address) >= 0 {
			return // The order of the routers has changed.
		} else if h.Address.IsValid() {
			missing++
		}
	}
	switch {
	case len(rest) == 0:
		p.reach = atLast
	case missing > 0 || p.End != events.TraceSilent:
		p.reach, p.missing = short, missing
	}
}

func (f *facts) pathsThat(fit func(path) bool) []path {
	return slices.DeleteFunc(slices.Clone(f.paths), func(p path) bool { return !fit(p) })
}

func (f *facts) anyPath(r reach) bool {
	return slices.ContainsFunc(f.paths, func(p path) bool { return p.reach == r })
}

// traceWait is how long a failure lasts before a trace is no longer expected: they may be switched off, or dropped in a storm.
const traceWait = 45 * time.Second

// pathUnseen reports whether a silence may just as well begin at the nodes' own cable: the traces are yet to come, or no router answers them.
func (f *facts) pathUnseen() bool {
	if len(f.paths) == 0 {
		return f.until.Sub(f.Since) < traceWait
	}
	return !slices.ContainsFunc(f.paths, func(p path) bool { return p.last.IsValid() || p.reach == atLast })
}

// router returns the router at which all traces end whose end is known; zero if there is none.
func (f *facts) router() netip.Addr {
	var lasts []netip.Addr
	for _, p := range f.pathsThat(func(p path) bool { return p.reach == short || p.reach == atLast }) {
		lasts = append(lasts, p.last)
	}
	if lasts = distinct(lasts); len(lasts) != 1 || f.anyPath(circling) {
		return netip.Addr{}
	}
	return lasts[0]
}
