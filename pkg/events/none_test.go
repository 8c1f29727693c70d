package events_test

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Who says none gets nobody, although alert.d has an operator who wants everything.
func TestNoRecipients(t *testing.T) {
	check := func(test string) events.Check { return events.Check{Host: "lab", Test: test} }
	c := events.Catalog{
		Recipients: []events.Recipient{{Address: "ops@example.com", Operator: true}},
		Checks:     map[events.Check]events.Definition{check("none"): {NoRecipients: true}, check("usual"): {}},
		Inbound:    map[string]events.Inbound{"lab": {Name: "lab", NoRecipients: true}},
		Alerts: map[events.Check]events.Reported{
			check("alert"):  {By: "lab"},
			check("named"):  {By: "lab", Alert: events.Alert{Recipients: []string{"ann@example.com"}}},
			check("manual"): {By: "lab", Alert: events.Alert{Manual: true}}, // A person has the sender's name.
		},
	}
	for test, want := range map[string][]string{
		"none": nil, "alert": nil, "usual": {"ops@example.com"}, "named": {"ann@example.com"}, "manual": {"ops@example.com"},
	} {
		if got := c.RecipientsOf(check(test)); !slices.Equal(got, want) {
			t.Errorf("%s: recipients %q, want %q", test, got, want)
		}
		if got := c.RecipientSettings(check(test)); len(got) != len(want) {
			t.Errorf("%s: settings of %v, want those of %q", test, got, want)
		}
		if d, _ := c.Definition(check(test)); d.NoRecipients != (want == nil) {
			t.Errorf("%s: NoRecipients is %v", test, d.NoRecipients)
		}
	}
}
