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
	unknown reach = iota // nothing shows how far it is from there to the host
	short                // it ends before the host's last router
	atLast               // it ends at the host's last router, or the host is in the node's own network
	reached              // the host answered
)

// path is a trace, compared with a path that reached the host.
type path struct {
	events.Trace
	reach   reach
	last    netip.Addr // the last router that answered; zero: none did
	missing int        // routers behind it that answer on the whole path
	final   netip.Addr // the host's last router, if it is known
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
		case t.End.Reached():
			p.reach = reached
		case t.End != events.TraceSilent && t.End != events.TraceUnreachable && t.End != events.TraceProhibited:
			continue
		case t.Usual != nil:
			p.compare(t.Usual.Hops)
		case p.last.IsValid():
			p.borrow(f.Traces)
		}
		paths = append(paths, p)
	}
	return paths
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
			return // The packets go in a circle.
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
	if len(whole) > 0 {
		p.final = whole[len(whole)-1].Address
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

// router returns the router behind which the host is out of reach for all traces whose end is known; zero if there is none.
func (f *facts) router() netip.Addr {
	var lasts, finals []netip.Addr
	for _, p := range f.pathsThat(func(p path) bool { return p.reach == short || p.reach == atLast }) {
		lasts, finals = append(lasts, p.last), append(finals, p.final)
	}
	for _, routers := range [][]netip.Addr{distinct(lasts), distinct(finals)} {
		if len(routers) == 1 && routers[0].IsValid() {
			return routers[0]
		}
	}
	return netip.Addr{}
}
