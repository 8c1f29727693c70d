package oncall

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// once returns a window that doesn't recur.
func once(t *testing.T, from, until string) []events.Window {
	t.Helper()
	return []events.Window{{From: at(t, from), Until: at(t, until)}}
}

// timetable writes each step as its minute and its addresses. A star marks a hand-over.
func timetable(steps []Step, start time.Time) string {
	var all []string
	for _, s := range steps {
		text := fmt.Sprint(s.Due.Sub(start).Minutes(), " ", strings.Join(s.To, " "))
		if s.HandOver {
			text += "*"
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

// People share a step only if they are due at the same moment and for the same reason. Such steps are in the order of the recipients.
func TestWhoSharesAStep(t *testing.T) {
	t.Parallel()
	type all = []events.Recipient
	start := at(t, "2026-11-10 17:55")
	together := func(people ...string) events.Catalog {
		c := crew(nil, nil)
		c.Rotas["ops"] = events.Rota{Name: "ops", Turns: []events.Turn{{Window: office(), People: people}}}
		return c
	}
	for name, x := range map[string]struct {
		catalog    events.Catalog
		recipients all
		want       string
	}{
		"two recipients":        {catalog(nil), all{{Address: "z@x"}, {Address: "a@x"}}, "0 z@x, 0 a@x"},
		"two addresses on call": {together("b@x", "a@x"), all{{Address: "rota/ops"}}, "0 a@x b@x"},
		"two people on call":    {together("person/dan", "person/cy"), all{{Address: "rota/ops"}}, "0 ntfy/cy, 0 ntfy/dan, 5 call/cy, 5 call/dan"},
		"two who are next, when the hours begin again": {
			catalog(opsWith(weekly("b@x", "a@x", "c@x"))),
			all{{Address: "rota/ops", When: []events.Window{office()}, Next: minutes(10)}},
			"0 a@x, 845 c@x, 845 b@x",
		},
	} {
		if got := timetable(Escalation(x.catalog, x.recipients, start, start), start); got != x.want {
			t.Errorf("%s: %s, want %s", name, got, x.want)
		}
	}
}

// Ann hands over to bob at 09:00. An escalation goes beyond until only for the steps of somebody who is reached by then.
func TestWhereAnEscalationEnds(t *testing.T) {
	t.Parallel()
	type all = []events.Recipient
	rota := events.Recipient{Address: "rota/ops"}
	left := events.Recipient{Address: "left@x", After: minutes(60), When: once(t, "2026-11-01 08:00", "2026-11-02 08:00")}
	for name, x := range map[string]struct {
		recipients   all
		start, until string
		want         string
	}{
		"before the hand-over":            {all{rota}, "08:53", "08:56", "0 ntfy/ann, 2 slack/ab, 5 call/ann"},
		"at the hand-over":                {all{rota}, "08:53", "09:00", "0 ntfy/ann, 2 slack/ab, 5 call/ann, 7 ntfy/bob*, 12 call/bob*"},
		"a hand-over during her steps":    {all{rota}, "08:57", "08:57", "0 ntfy/ann, 2 slack/ab, 3 ntfy/bob*"},
		"a delay whose hours are over":    {all{rota, left}, "08:53", "08:53", "0 ntfy/ann, 2 slack/ab, 5 call/ann"},
		"which counts if nobody else has": {all{left}, "08:53", "08:53", "60 left@x"},
	} {
		start, until := at(t, "2026-11-16 "+x.start), at(t, "2026-11-16 "+x.until)
		if got := timetable(Escalation(crew(nil, nil), x.recipients, start, until), start); got != x.want {
			t.Errorf("%s: %s, want %s", name, got, x.want)
		}
	}
}

// Maintenance lasts from 17:00 to 19:00. After it, a step also waits for its hours, unless they are over for good.
func TestMaintenancePostponesSteps(t *testing.T) {
	t.Parallel()
	start := at(t, "2026-11-10 17:00")
	steps := StepsFor(catalog(nil), []events.Recipient{
		{Address: "desk@x", When: []events.Window{office()}},
		{Address: "temp@x", When: once(t, "2026-11-10 08:00", "2026-11-10 18:00")},
		{Address: "boss@x", After: minutes(15)},
	}, start)
	postponed := Postponed(catalog(nil), nil, once(t, "2026-11-10 17:00", "2026-11-10 19:00"), ssh, steps)
	if got, want := timetable(postponed, start), "120 temp@x, 120 boss@x, 900 desk@x"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	if got := timetable(steps, start); got != "0 desk@x, 0 temp@x, 15 boss@x" {
		t.Errorf("the caller's steps have become %s", got)
	}
}
