package proof

import (
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// maxPeers is how many addresses a look tries at most.
	maxPeers = 3
	// nearby is a round trip that is too short for a home's uplink.
	nearby = 2 * time.Millisecond
)

// peers are the public addresses that have lately answered checks, the latest first.
type peers struct {
	far     []netip.AddrPort
	near    []netip.AddrPort
	knowFar bool // far has an address, or had one before the node's start
}

func (p *peers) add(probe *events.Probe) {
	if standing.IsPrivate(probe.Address) { // The way to a VPN's 100.64.0.0/10 may need the uplink, but a reply doesn't prove it.
		return
	}
	port := probe.Port
	if probe.Transport != "" {
		port = 0
	}
	isSame := func(old netip.AddrPort) bool { return old.Addr() == probe.Address }
	isNear := probe.Connect.Duration() < nearby || slices.ContainsFunc(p.near, isSame) // One slow reply moves no address away.
	wasFar := slices.ContainsFunc(p.far, isSame)
	p.far = slices.DeleteFunc(p.far, isSame)
	p.near = slices.DeleteFunc(p.near, isSame)
	list := &p.far
	if isNear {
		list = &p.near
	}
	*list = slices.Insert((*list)[:min(len(*list), maxPeers-1)], 0, netip.AddrPortFrom(probe.Address, port))
	if wasFar || !isNear {
		p.knowFar = len(p.far) > 0
	}
}

// Peer is an address that a look tries if the canary fails.
type Peer struct {
	netip.AddrPort // port 0 stands for a ping
	// MayBeOwn says that its reply is proof only together with another one. Suppose somebody checks her home's own public address: the
	// router answers that without an uplink.
	MayBeOwn bool
}

// toTry returns the addresses for a look, the far ones first. In a data centre all may be near, and then none is suspect.
func (p *peers) toTry() (all []Peer) {
	for _, a := range p.far {
		all = append(all, Peer{AddrPort: a})
	}
	for _, a := range p.near {
		all = append(all, Peer{AddrPort: a, MayBeOwn: p.knowFar})
	}
	return all[:min(len(all), maxPeers)]
}
