package oncall

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var ssh = events.Check{Host: "www.example.com", Test: "ssh"}

func at(t *testing.T, s string) time.Time {
	t.Helper()
	loc, err := events.Location("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	moment, err := time.ParseInLocation("2006-01-02 15:04", s, loc)
	if err != nil {
		t.Fatal(err)
	}
	return moment.UTC()
}

func weekly(people ...string) events.Turn {
	return events.Turn{Days: 7, First: "2026-11-02", At: "09:00", Zone: "Europe/Berlin", People: people}
}

func office() events.Window {
	return events.Window{Days: []string{"mon", "tue", "wed", "thu", "fri"}, At: "08:00", For: events.Millis(10 * time.Hour), Zone: "Europe/Berlin"}
}

func catalog(rotas map[string]events.Rota, recipients ...events.Recipient) events.Catalog {
	c := events.Contribution{Node: "a", Recipients: recipients}
	for name, r := range rotas {
		r.Name = name
		c.Rotas = append(c.Rotas, r)
	}
	return events.Merge([]events.Contribution{c})
}

// The steps of an outage, as a table that shows who is notified when.
func TestSteps(t *testing.T) {
	t.Parallel()
	swap := events.Turn{Window: events.Window{From: at(t, "2026-12-24 18:00"), Until: at(t, "2026-12-26 09:00")}, People: []string{"dave@x.example"}}
	ops := map[string]events.Rota{"ops": {Turns: []events.Turn{swap, weekly("ann@x.example", "ntfy/bob")}}}
	rota := events.Recipient{Address: "rota/ops"}
	boss := events.Recipient{Address: "boss@x.example", After: events.Millis(15 * time.Minute)}
	desk := events.Recipient{Address: "desk@x.example", When: []events.Window{office()}}
	for name, c := range map[string]struct {
		catalog events.Catalog
		began   string
		want    string
	}{
		"plain":                       {catalog(nil, events.Recipient{Address: "a@x.example"}), "2026-12-02 03:00", "12-02 03:00 a@x.example"},
		"the first week":              {catalog(ops, rota, boss), "2026-11-09 08:59", "11-09 08:59 ann@x.example; 11-09 09:14 boss@x.example"},
		"the second week":             {catalog(ops, rota), "2026-11-09 09:00", "11-09 09:00 ntfy/bob"},
		"a swap":                      {catalog(ops, rota), "2026-12-25 03:00", "12-25 03:00 dave@x.example"},
		"on call after a delay":       {catalog(ops, events.Recipient{Address: "rota/ops", After: events.Millis(time.Hour)}), "2026-11-09 08:30", "11-09 09:30 ntfy/bob"},
		"in the night":                {catalog(nil, desk), "2026-12-04 18:00", "12-07 08:00 desk@x.example"},
		"in the office":               {catalog(nil, desk), "2026-12-04 17:59", "12-04 17:59 desk@x.example"},
		"nobody on call":              {catalog(ops, rota), "2026-10-01 03:00", "10-01 03:00 ann@x.example,dave@x.example,ntfy/bob"},
		"no such rota":                {catalog(nil, rota, events.Recipient{Address: "root@x.example", Operator: true}), "2026-10-01 03:00", "10-01 03:00 root@x.example"},
		"on call and a recipient too": {catalog(ops, rota, events.Recipient{Address: "Ann@x.example", After: events.Millis(time.Hour)}), "2026-11-03 03:00", "11-03 03:00 ann@x.example"},
		"hours that are over":         {catalog(nil, events.Recipient{Address: "a@x.example", When: []events.Window{swap.Window}}, events.Recipient{Address: "b@x.example"}), "2026-12-26 09:00", "12-26 09:00 b@x.example"},
		"all hours are over":          {catalog(nil, events.Recipient{Address: "a@x.example", When: []events.Window{swap.Window}}), "2026-12-26 09:00", "12-26 09:00 a@x.example"},
		"the clocks go forward":       {catalog(nil, events.Recipient{Address: "a@x.example", When: []events.Window{{Days: []string{"sun"}, At: "02:30", For: events.Millis(time.Hour), Zone: "Europe/Berlin"}}}), "2027-03-28 00:00", "03-28 03:00 a@x.example"},
	} {
		var got []string
		for _, s := range StepsFor(c.catalog, c.catalog.RecipientSettings(ssh), at(t, c.began)) {
			loc, _ := events.Location("Europe/Berlin")
			got = append(got, fmt.Sprintf("%s %s", s.Due.In(loc).Format("01-02 15:04"), strings.Join(s.To, ",")))
		}
		if s := strings.Join(got, "; "); s != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, s, c.want)
		}
	}
}

// Reminders go to the people whose delay is over, in their hours, and to those on call now.
func TestNow(t *testing.T) {
	t.Parallel()
	c := catalog(map[string]events.Rota{"ops": {Turns: []events.Turn{weekly("ann@x.example", "ntfy/bob")}}})
	all := []events.Recipient{
		{Address: "rota/ops"},
		{Address: "boss@x.example", After: events.Millis(24 * time.Hour)},
		{Address: "desk@x.example", When: []events.Window{office()}},
	}
	for now, want := range map[string]string{
		"2026-11-06 20:00": "ann@x.example",
		"2026-11-07 19:00": "ann@x.example,boss@x.example",
		"2026-11-09 10:00": "boss@x.example,desk@x.example,ntfy/bob",
	} {
		if got := strings.Join(Now(c, all, at(t, "2026-11-06 19:00"), at(t, now)), ","); got != want {
			t.Errorf("%s: %s, want %s", now, got, want)
		}
	}
}

// Somebody who is on call hears until when, also if another line of the rota names the same person from some moment on.
func TestBecauseUntil(t *testing.T) {
	t.Parallel()
	swap := events.Turn{Window: events.Window{From: at(t, "2026-11-04 18:00"), Until: at(t, "2026-11-05 09:00")}, People: []string{"ann@x.example"}}
	c := catalog(map[string]events.Rota{"ops": {Turns: []events.Turn{swap, weekly("ann@x.example", "ntfy/bob")}}})
	now := at(t, "2026-11-04 03:00")
	if got := Because(c, []events.Recipient{{Address: "rota/ops"}}, "ann@x.example", true, now, now); got != "You are on call (ops) until Mon 08:00 UTC." {
		t.Error(got)
	}
}
