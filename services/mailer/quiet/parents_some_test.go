package quiet

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnEditChangesWhoIsSpared(t *testing.T) {
	t.Parallel()
	site, gateway := events.Check{Host: "www", Test: "https"}, events.Check{Host: "gw", Test: "ping"}
	b, now := New("fra", 0), time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	for _, team := range []string{"ann@example.com", "bob@example.com"} {
		b.Catalog(events.Catalog{
			Checks:     map[events.Check]events.Definition{site: {Check: site}, gateway: {Check: gateway}},
			Hosts:      map[string]events.HostFile{"www": {Host: "www", Parents: []string{"gw"}}},
			Recipients: []events.Recipient{{Address: team}, {Address: "owner@acme.example", Hosts: []string{"www"}}},
		}, now)
		if got := b.Spared(site); !slices.Equal(got, []string{team}) {
			t.Errorf("spared are %q, want %s", got, team)
		}
	}
}
