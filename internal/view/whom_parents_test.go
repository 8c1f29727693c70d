package view

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhomSaysWhenAParentStopsSuppressing(t *testing.T) {
	gw, db, ssh := events.Check{Host: "gw", Test: "flag"}, events.Check{Host: "kid", Test: "db"}, events.Check{Host: "kid", Test: "ssh"}
	c := events.Merge([]events.Contribution{{Node: "a", Recipients: []events.Recipient{{Address: "ann@example.com"}}, Checks: []events.Definition{
		{Check: gw}, {Check: ssh}, {Check: db, For: events.Millis(2 * time.Minute)},
	}}})
	for parent, isWay := range map[string]bool{"gw": true, "gw/flag": false} {
		c.Hosts = map[string]events.HostFile{"kid": {Parents: []string{parent}}}
		rules := strings.Join(Whom(c, nil, db, time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)).Rules, "\n")
		if strings.Contains(rules, "10 min, for example to kid/ssh") != isWay || !strings.Contains(rules, "another 2 min") {
			t.Errorf("behind %s: %s", parent, rules)
		}
	}
}

func TestWhomSaysForWhomAParentSuppressesNothing(t *testing.T) {
	gw, site := events.Check{Host: "gw", Test: "ping"}, events.Check{Host: "site", Test: "https"}
	team, owner := events.Recipient{Address: "ann@example.com"}, events.Recipient{Address: "owner@acme.example", Hosts: []string{"site"}}
	for name, want := range map[string]struct {
		recipients      []events.Recipient
		behind, ownRule bool
	}{
		"the team":     {[]events.Recipient{team}, true, false},
		"both":         {[]events.Recipient{team, owner}, true, true},
		"the customer": {[]events.Recipient{owner}, false, true},
	} {
		c := events.Merge([]events.Contribution{{Node: "a", Recipients: want.recipients, Checks: []events.Definition{{Check: gw}, {Check: site}}}})
		c.Hosts = map[string]events.HostFile{"site": {Parents: []string{"gw"}}}
		e := Whom(c, nil, site, time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC))
		hasRule := strings.Contains(strings.Join(e.Rules, "\n"), "don't go to owner@acme.example, so")
		if len(e.Behind) > 0 != want.behind || hasRule != want.ownRule {
			t.Errorf("%s: behind %v, %q", name, e.Behind, e.Rules)
		}
	}
}
