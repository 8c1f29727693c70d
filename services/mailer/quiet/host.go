package quiet

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// HostOutage is the latest outage of a check of which people were notified.
type HostOutage struct {
	Check          events.Check
	Outage         string
	Opened, Closed time.Time // Closed is zero while it is open
}

// OfHost returns the latest outages of a host's checks of which people were notified, or are being notified; sorted by check. Outages
// that ended because their check was removed are left out.
func (b *Book) OfHost(host string) (all []HostOutage) {
	for _, c := range b.hosts[host] {
		if x := b.last(c); x != nil && !x.removed && !x.informed().IsZero() {
			all = append(all, HostOutage{c, x.id, x.opened, x.closed})
		}
	}
	slices.SortFunc(all, func(x, y HostOutage) int { return x.Check.Compare(y.Check) })
	return all
}

// CountOf returns of how many checks of a host the book has outages.
func (b *Book) CountOf(host string) int { return len(b.hosts[host]) }

// ChecksOf returns the configured checks of a host, sorted. The caller must not change the list.
func (b *Book) ChecksOf(host string) []events.Check {
	if b.configured == nil {
		b.configured = map[string][]events.Check{}
		for c := range b.catalog.Checks {
			b.configured[c.Host] = append(b.configured[c.Host], c)
		}
		for _, all := range b.configured {
			slices.SortFunc(all, events.Check.Compare)
		}
	}
	return b.configured[host]
}
