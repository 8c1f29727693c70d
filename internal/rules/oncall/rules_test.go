package oncall

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func severity(pattern string) []events.LabelMatch {
	return []events.LabelMatch{{Name: "severity", Patterns: []string{pattern}}}
}

// A ruling says who is notified of an alert, and what the alert is made into. The effect says the same of the rule alone.
func TestRuling(t *testing.T) {
	t.Parallel()
	const rule, unrouted = "the rule severity=high (inbound.d/prometheus:7)", "no rule in inbound.d/prometheus names recipients for it"
	high, two := severity("high"), []string{"rota/ops", "db@x"}
	for name, c := range map[string]struct {
		rule           events.AlertRule
		ruling, effect string
	}{
		"recipients":      {events.AlertRule{Labels: high, Recipients: two}, rule + " names rota/ops, db@x", "to rota/ops, db@x"},
		"nobody":          {events.AlertRule{Labels: high, NoRecipients: true}, rule + " says that nobody is wanted", "to none"},
		"an outage":       {events.AlertRule{Labels: high, As: events.AsOutage}, unrouted + "; " + rule + " makes it an outage", "as outage"},
		"ignored":         {events.AlertRule{Labels: high, As: events.AsIgnored}, rule + " ignores it", "as ignored"},
		"another alert's": {events.AlertRule{Labels: severity("low"), As: events.AsIgnored}, unrouted, "as ignored"},
		"a warning with recipients": {
			events.AlertRule{Labels: high, Recipients: two[:1], As: events.AsWarning},
			rule + " names rota/ops; " + rule + " makes it a warning", "to rota/ops, as warning",
		},
	} {
		c.rule.Line = 7
		catalog := withAlert(events.Inbound{Rules: []events.AlertRule{c.rule}})
		if got := strings.Join(Ruling(catalog, disk), "; "); got != c.ruling {
			t.Errorf("%s: the ruling is %q, want %q", name, got, c.ruling)
		}
		if got := Effect(&c.rule); got != c.effect {
			t.Errorf("%s: the effect is %q, want %q", name, got, c.effect)
		}
	}
}

// A person may have the name of a sender. Its file says nothing about the alerts that she raises by hand.
func TestASendersFileDoesNotRuleManualAlerts(t *testing.T) {
	t.Parallel()
	c := withAlert(events.Inbound{Rules: []events.AlertRule{{Labels: severity("*"), Recipients: []string{"db@x"}}}})
	c.Alerts[disk] = events.Reported{By: "prometheus", Severity: "high", Manual: true}
	if routing, _ := RulesOf(c, disk); routing != nil || Ruling(c, disk) != nil {
		t.Errorf("the rule %v counts: %q", routing, Ruling(c, disk))
	}
	if remedy := OrphanRemedy(c, disk); !Orphan(c, disk) || remedy != "add db to the hosts of a file in alert.d" {
		t.Errorf("orphan is %t, and the remedy is %q", Orphan(c, disk), remedy)
	}
}

func TestASenderWithoutRulesHasNoRuling(t *testing.T) {
	t.Parallel()
	if got := Ruling(withAlert(sendsTo("db@x")), disk); got != nil {
		t.Errorf("got %q", got)
	}
}
