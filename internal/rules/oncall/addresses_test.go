package oncall

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// alert.d names ann's address, and she is away for a day.
func TestAbsenceCountsForHerAddress(t *testing.T) {
	t.Parallel()
	from := time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC)
	until := from.AddDate(0, 0, 1)
	operator := func(address string) events.Recipient {
		return events.Recipient{Address: address, Operator: true, Hosts: []string{"off"}}
	}
	for name, c := range map[string]struct {
		others  []events.Recipient
		bobStep string
		want    string
	}{
		"the operators stand in":    {others: []events.Recipient{operator("boss@x")}, want: "boss@x"},
		"her else comes first":      {others: []events.Recipient{operator("boss@x"), {Address: "person/ann", Hosts: []string{"off"}, Else: []string{"person/bob"}}}, want: "bob@x"},
		"nobody else is there":      {want: "ann@x"},
		"her other step is no help": {others: []events.Recipient{operator("ntfy/ann")}, want: "ann@x"},
		"a machine is not enough":   {others: []events.Recipient{operator("webhook/log")}, want: "ann@x webhook/log"},
		"the address is shared":     {others: []events.Recipient{operator("boss@x")}, bobStep: "ann@x", want: "ann@x"},
	} {
		folder := events.Contribution{Node: "fra", Recipients: append(c.others, events.Recipient{Address: "ann@x", Operator: true})}
		folder.Logins.People = []events.Person{
			{Name: "ann", Steps: []events.PersonStep{{To: "ann@x"}, {To: "ntfy/ann"}}, Away: []events.Absence{{Person: "ann", From: from, Until: until}}},
			{Name: "bob", Steps: []events.PersonStep{{To: "bob@x"}}},
		}
		if c.bobStep != "" {
			folder.Logins.People[1].Steps[0].To = c.bobStep
		}
		cat, check := events.Merge([]events.Contribution{folder}), events.Check{Host: "db", Test: "ssh"}
		for at, want := range map[time.Time]string{from.Add(-time.Hour): "ann@x", from: c.want, until: "ann@x"} {
			due, _ := DueNow(cat, cat.RecipientSettings(check), at, at)
			var got []string
			for _, p := range due {
				got = append(got, p.Address)
			}
			if atOnce := AtOnce(cat, cat.RecipientSettings(check), at); strings.Join(got, " ") != want || strings.Join(atOnce, " ") != want {
				t.Errorf("%s, at %v: %q are due and %q at once, want %s", name, at, got, atOnce, want)
			}
		}
		if c.want != "boss@x" {
			continue
		}
		began := from.Add(-time.Hour)
		if _, next := DueNow(cat, cat.RecipientSettings(check), began, began); !next.Equal(from) {
			t.Errorf("somebody else is due at %v, want %v", next, from)
		}
		if why := Because(cat, cat.RecipientSettings(check), "boss@x", true, from, from); why != "ann is away, so this goes to you." {
			t.Errorf("boss reads %q", why)
		}
	}
}
