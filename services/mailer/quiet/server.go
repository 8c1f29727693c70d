package quiet

import (
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// sameDeath is how far apart two outages of a host may begin, if the address in one of them is to count for the other.
	sameDeath = time.Minute
	// mostOfServer is how many checks may share a server. More are a storm, and comparing each with all would delay other news.
	mostOfServer = 200
)

// ServerOf returns the address that took no connections when the latest outage of a check began; the zero address if there is none.
// Somebody's own plugin doesn't say where it connects to, so the host's other outages count, too.
func (b *Book) ServerOf(c events.Check) netip.Addr {
	x := b.last(c)
	if _, runs := b.catalog.Checks[c]; !runs || x == nil {
		return netip.Addr{}
	}
	if x.address.IsValid() {
		return x.address
	}
	for _, other := range b.hosts[c.Host] {
		address := b.servers.Of(other)
		if address.IsValid() && b.last(other).opened.Sub(x.opened).Abs() <= sameDeath {
			return address
		}
	}
	return netip.Addr{}
}

// HostsOn returns the hosts whose checks have lately failed to connect to an address, sorted; none if they are too many.
func (b *Book) HostsOn(address netip.Addr) []string {
	if len(b.servers.Checks(address)) > mostOfServer {
		return nil
	}
	return b.servers.Hosts(address)
}

// SharesServer reports whether another host has lately failed to connect to the ServerOf of a check.
func (b *Book) SharesServer(c events.Check) bool {
	sorted := b.servers.Checks(b.ServerOf(c))
	return len(sorted) > 0 && (sorted[0].Host != c.Host || sorted[len(sorted)-1].Host != c.Host)
}

// OfServer is OfHost for the checks whose ServerOf is an address.
func (b *Book) OfServer(address netip.Addr) (all []HostOutage) {
	for _, host := range b.HostsOn(address) {
		all = append(all, b.OfHost(host)...)
	}
	return slices.DeleteFunc(all, func(x HostOutage) bool { return b.ServerOf(x.Check) != address })
}

// noteServer keeps the index true to the latest outage of a check.
func (b *Book) noteServer(c events.Check) {
	var address netip.Addr
	if x := b.last(c); x != nil {
		address = x.address
	}
	b.servers.Set(c, address)
}
