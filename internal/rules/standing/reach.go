package standing

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Reach is what one node's votes on one check have shown about its way to the host.
type Reach struct {
	Reached bool `json:"reached,omitempty"` // it has passed the check, or got a reply of the host; this never becomes false again
	Silent  bool `json:"silent,omitempty"`  // its last vote is DOWN, because nothing came from a private address
}

// Note adds a result. host is the address that the files have for the host, or else its name. An abstention changes nothing.
func (r *Reach) Note(host string, status events.Status, p *events.Probe) {
	switch status.Vote() {
	case events.Up:
		*r = Reach{Reached: true}
	case events.Down:
		r.Reached = r.Reached || hasReplied(p)
		r.Silent = isSilent(host, status, p)
	}
}

// hasReplied reports whether the host took part in a run that failed. A refusal is a reply.
func hasReplied(p *events.Probe) bool {
	if p == nil {
		return false
	}
	return p.Failed == events.PhaseTLS || p.Failed == events.PhaseAnswer || p.Fault == events.FaultRefused
}

func isSilent(host string, status events.Status, p *events.Probe) bool {
	switch {
	case p == nil: // Other plugins than the included ones don't say whom they have waited for.
		return status == events.Timeout && IsPrivate(addressIn(host))
	case p.Elsewhere: // If a public site redirects to a private address, it is down for its visitors.
		return false
	case p.Fault == events.FaultNoName:
		return isPrivateName(host)
	default:
		return p.Unreached() && IsPrivate(p.Address)
	}
}

// shared has the addresses of Tailscale and of carriers' NAT.
var shared = netip.MustParsePrefix("100.64.0.0/10")

// IsPrivate reports whether only a network of its own leads to an address. Loopback isn't private: every node reaches it.
func IsPrivate(a netip.Addr) bool {
	return a.IsPrivate() || a.IsLinkLocalUnicast() || shared.Contains(a.Unmap())
}

// addressIn returns the IP address that a host is, with or without a port; zero for a name.
func addressIn(host string) netip.Addr {
	a, _ := netip.ParseAddr(events.WithoutPort(host))
	return a
}

var privateDomains = []string{".lan", ".local", ".localdomain", ".home", ".home.arpa", ".internal", ".corp", ".fritz.box"}

// isPrivateName reports whether no public resolver can know a name.
func isPrivateName(host string) bool {
	name := strings.TrimSuffix(strings.ToLower(events.WithoutPort(host)), ".")
	isIn := func(domain string) bool { return strings.HasSuffix(name, domain) }
	return !strings.Contains(name, ".") || slices.ContainsFunc(privateDomains, isIn)
}
