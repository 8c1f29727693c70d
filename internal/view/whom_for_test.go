package view

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhomCountsFromTheEndOfFor(t *testing.T) {
	check, at := events.Check{Host: "www", Test: "ssh"}, time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	c := events.Merge([]events.Contribution{{
		Node: "a", Checks: []events.Definition{{Check: check, For: events.Millis(2 * time.Minute)}},
		Recipients: []events.Recipient{{Address: "ann@example.com"}, {Address: "bob@example.com", After: events.Millis(5 * time.Minute)}},
	}})
	e := Whom(c, nil, check, at)
	if len(e.Steps) != 2 || e.Steps[0].Due.Sub(at) != 2*time.Minute || e.Steps[1].Due.Sub(at) != 7*time.Minute {
		t.Errorf("steps: %+v", e.Steps)
	}
	if len(e.Withheld) != 1 || e.Withheld[0].Until.Sub(at) != 2*time.Minute {
		t.Errorf("withheld: %+v", e.Withheld)
	}
	if warning := e.wakingNobody(events.AsWarning, nil); len(warning.Withheld) != 0 {
		t.Errorf("a warning waits: %+v", warning.Withheld)
	}
}

func TestWhomPromisesNoSuppressionByAParentThatWaitsLonger(t *testing.T) {
	gw, kid := events.Check{Host: "gw", Test: "flag"}, events.Check{Host: "kid", Test: "flag"}
	for wait, suppresses := range map[time.Duration]bool{0: false, 29 * time.Second: false, 30 * time.Second: true} {
		c := events.Merge([]events.Contribution{{Node: "a", Recipients: []events.Recipient{{Address: "ann@example.com"}}, Checks: []events.Definition{
			{Check: gw, For: events.Millis(30 * time.Second)}, {Check: kid, For: events.Millis(wait)},
		}}})
		c.Hosts = map[string]events.HostFile{"kid": {Parents: []string{"gw"}}}
		e := Whom(c, nil, kid, time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC))
		explains := strings.Contains(strings.Join(e.Rules, "\n"), "gw/flag waits 30 s (for)")
		if len(e.Behind) > 0 != suppresses || explains == suppresses {
			t.Errorf("for %v: behind %v, rules %q", wait, e.Behind, e.Rules)
		}
	}
}

func TestWhomHasNoWaitIfNobodyIsWanted(t *testing.T) {
	def := events.Definition{Host: "www", Test: "ssh", For: events.Millis(time.Hour), NoRecipients: true}
	c := events.Merge([]events.Contribution{{Node: "a", Checks: []events.Definition{def}}})
	if e := Whom(c, nil, def.Check, time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)); len(e.Withheld) > 0 {
		t.Errorf("withheld: %+v", e.Withheld)
	}
}
