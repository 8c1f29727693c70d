package quiet

import (
	"net/netip"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOnlyAnotherHostSharesAServer(t *testing.T) {
	t.Parallel()
	b, now := New("fra", 0), time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	b.Catalog(events.Merge([]events.Contribution{checks("www/https", "www/ssh", "db/ssh", "shop/https")}), now)
	for _, step := range []struct {
		name, address string
		shares        bool
	}{
		{"www/https", "192.0.2.7", false},
		{"www/ssh", "192.0.2.7", false},
		{"db/ssh", "192.0.2.8", false},
		{"shop/https", "192.0.2.7", true},
	} {
		probe := &events.Probe{Address: netip.MustParseAddr(step.address), Failed: events.PhaseConnect}
		b.Outage(events.Outage{
			Outage: step.name, Event: events.Opened, Check: check(step.name), Time: now, Opened: now,
			Votes: []events.NodeVote{{Vote: events.Down, Probe: probe}},
		})
		if got := b.SharesServer(check("www/https")); got != step.shares {
			t.Errorf("after %s: www shares its server: %v", step.name, got)
		}
	}
	if !b.SharesServer(check("shop/https")) || b.SharesServer(check("lab/ssh")) {
		t.Error("shop must share its server, and a check without an outage none")
	}
}
