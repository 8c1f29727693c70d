package proof

import (
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/reach"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// maxPeers is how many addresses a look tries at most.
	maxPeers = 3
	// nearby is a round trip that is too short for a home's uplink.
	nearby = 2 * time.Millisecond
)

// peers are the public addresses that have lately answered checks, the latest first.
type peers struct{ far, near []netip.AddrPort }

func (p *peers) add(probe *events.Probe) {
	if reach.IsPrivate(probe.Address) { // The way to a VPN's 100.64.0.0/10 may need the uplink, but a reply doesn't prove it.
		return
	}
	port := probe.Port
	if probe.Transport != "" {
		port = 0
	}
	isSame := func(old netip.AddrPort) bool { return old.Addr() == probe.Address }
	isNear := probe.Connect.Duration() < nearby || slices.ContainsFunc(p.near, isSame) // One slow reply moves no address away.
	p.far = slices.DeleteFunc(p.far, isSame)
	p.near = slices.DeleteFunc(p.near, isSame)
	list := &p.far
	if isNear {
		list = &p.near
	}
	*list = slices.Insert((*list)[:min(len(*list), maxPeers-1)], 0, netip.AddrPortFrom(probe.Address, port))
}

// toTry returns the addresses for a look. Suppose somebody checks her home's own public address: the router answers that without an uplink.
// So near addresses count only if there are too few others, as in a data centre.
func (p *peers) toTry() []netip.AddrPort {
	if len(p.far) > 1 {
		return slices.Clone(p.far)
	}
	all := slices.Concat(p.far, p.near)
	return all[:min(len(all), maxPeers)]
}
