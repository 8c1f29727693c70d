package digest

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhatNobodyTakesGoesToTheOperators(t *testing.T) {
	t.Parallel()
	check := events.Check{Host: "shop", Test: "https"}
	onlyNamed := []string{"off"}
	files := []events.Recipient{
		{Address: "daily@x", Hosts: onlyNamed, Warnings: events.WarningsDaily},
		{Address: "now@x", Hosts: onlyNamed, Warnings: events.WarningsNow},
		{Address: "off@x", Hosts: onlyNamed, Warnings: events.WarningsOff},
		{Address: "ops@x", Hosts: onlyNamed, Operator: true},
		{Address: "pagerduty/x", Hosts: onlyNamed, Warnings: events.WarningsNow},
	}
	for name, c := range map[string]struct {
		recipients string
		takes      func(events.Recipient) bool
		want       string
	}{
		"the team has no file":                  {"web@x", oncall.TakesWarnings, "ops@x"},
		"the team takes them":                   {"web@x daily@x", oncall.TakesWarnings, "daily@x"},
		"the team wants none":                   {"off@x", oncall.TakesWarnings, ""},
		"only one of the team wants none":       {"web@x off@x", oncall.TakesWarnings, "ops@x"},
		"no file names the check":               {"", oncall.TakesWarnings, "ops@x"},
		"short outages need a digest":           {"now@x", oncall.TakesDigest, "ops@x"},
		"forgotten outages need no digest":      {"now@x", oncall.ReadsWarnings, "now@x"},
		"forgotten outages are no new incident": {"pagerduty/x", oncall.ReadsWarnings, "ops@x"},
	} {
		catalog := events.Catalog{Recipients: files, Checks: map[events.Check]events.Definition{check: {Recipients: strings.Fields(c.recipients)}}}
		pile := NewPile(catalog, []Finding{{Check: check}}, c.takes)
		var got []string
		for _, r := range files {
			if c.takes(r) && !pile.For(r)[0].Unwanted {
				got = append(got, r.Address)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: it goes to %q, want %q", name, got, c.want)
		}
	}
}

// A check or a sender with recipients: none has no reader for its warnings either, not even an operator who wants everything.
func TestNoneGetsNoWarnings(t *testing.T) {
	t.Parallel()
	check := events.Finding{Host: "lab", Test: "https"}
	alert := events.Finding{Host: "lab", Test: "alert", Alert: &events.Alert{}, ReportedBy: "lab"}
	ops := events.Recipient{Address: "ops@example.com", Operator: true, Warnings: events.WarningsNow}
	c := events.Catalog{
		Recipients: []events.Recipient{ops},
		Checks:     map[events.Check]events.Definition{check.Check: {NoRecipients: true}},
		Inbound:    map[string]events.Inbound{"lab": {Name: "lab", NoRecipients: true}},
	}
	for _, f := range NewPile(c, []Finding{{Finding: check}, {Finding: alert}}, oncall.TakesWarnings).For(ops) {
		if !f.Unwanted {
			t.Errorf("the operator gets %s", f.Check)
		}
	}
}
