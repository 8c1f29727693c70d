package proof

import (
	"net/netip"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/reach"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxPeers is how many addresses a look tries at most.
const maxPeers = 3

// SetOwn sets the networks of the node's interfaces. With IPv6, even a home network has public addresses.
func (s *State) SetOwn(networks []netip.Prefix) { s.own = networks }

// isPublic reports whether the way to an address leads through the uplink.
func (s *State) isPublic(a netip.Addr) bool {
	a = a.Unmap()
	isOwn := slices.ContainsFunc(s.own, func(p netip.Prefix) bool { return p.Contains(a) })
	return a.IsGlobalUnicast() && !a.IsPrivate() && !isOwn
}

// addPeer remembers the public address that has answered a try.
func (s *State) addPeer(p *events.Probe) {
	if reach.IsPrivate(p.Address) { // The way to a VPN's 100.64.0.0/10 may need the uplink, but a reply doesn't prove it.
		return
	}
	port := p.Port
	if p.Transport != "" {
		port = 0
	}
	s.peers = slices.DeleteFunc(s.peers, func(old netip.AddrPort) bool { return old.Addr() == p.Address })
	s.peers = slices.Insert(s.peers[:min(len(s.peers), maxPeers-1)], 0, netip.AddrPortFrom(p.Address, port))
}

// isSilence reports whether a try has failed because the host's packets didn't come.
func isSilence(p *events.Probe) bool {
	return p.Fault == events.FaultTimeout || p.Fault == events.FaultStalled || p.Fault == events.FaultUnreachable
}
