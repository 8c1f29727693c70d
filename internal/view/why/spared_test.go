package why_test

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The team gets the outages of the parent, and a customer doesn't.
func TestWhoIsSparedByAParent(t *testing.T) {
	t.Parallel()
	const team, owner = "ops@example.com", "owner@acme.example"
	for want, sentTo := range map[string][]string{
		"to " + owner + "; " + team + " gets the outages of the parent gw, and is not notified of this one while that is down": {owner},
		"to " + team + " and " + owner: {team, owner},
	} {
		e := with(declared(), events.Recipient{Address: team}, events.Recipient{Address: owner, Hosts: []string{www.Host}})
		gw := events.Check{Host: "gw", Test: "ping"}
		e.Catalog.Checks[gw] = events.Definition{Check: gw}
		e.Catalog.Hosts = map[string]events.HostFile{www.Host: {Parents: []string{"gw"}}}
		e.Waiting = 1
		for _, to := range sentTo {
			e.Deliveries = append(e.Deliveries, delivery(events.Sent, to, "250 queued", 8))
		}
		for _, g := range explain(e).Gates {
			if g.Name == why.Wanted && g.Why != want || strings.Contains(g.Why, "has waited") {
				t.Errorf("%s: %q, want %q", g.Name, g.Why, want)
			}
		}
	}
}
