package proof

import (
	"net/netip"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// SetOwn sets the networks of the node's interfaces. With IPv6, even a home network has public addresses.
func (s *State) SetOwn(networks []netip.Prefix) { s.own = networks }

// isPublic reports whether the way to an address leads through the uplink.
func (s *State) isPublic(a netip.Addr) bool {
	a = a.Unmap()
	isOwn := slices.ContainsFunc(s.own, func(p netip.Prefix) bool { return p.Contains(a) })
	return a.IsGlobalUnicast() && !a.IsPrivate() && !isOwn
}

// isSilence reports whether a try has failed because the host's packets didn't come.
func isSilence(p *events.Probe) bool {
	return p.Fault == events.FaultTimeout || p.Fault == events.FaultStalled || p.Fault == events.FaultUnreachable
}
