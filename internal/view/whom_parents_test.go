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
