package why_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// with configures recipients, and the rota ops in which ann is on call until nine.
func with(e why.Evidence, recipients ...events.Recipient) why.Evidence {
	e.Catalog = events.Merge([]events.Contribution{{
		Node: "fra", Recipients: recipients, Checks: []events.Definition{*e.Definition},
		Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{
			{Window: events.Window{From: three.Add(-time.Hour), Until: three.Add(2 * time.Hour)}, People: []string{"ann@example.com"}},
			{Window: events.Window{From: three.Add(time.Hour), Until: three.Add(6 * time.Hour)}, People: []string{"ann@example.com"}},
		}}},
	}})
	e.Recipients = e.Catalog.RecipientsOf(e.Check)
	return e
}

func acknowledged(e why.Evidence, seconds float64) why.Evidence {
	e.Remarks = append(e.Remarks, events.Remark{Outage: "o1", Check: www, Kind: events.Acknowledged, Step: 1, Time: at(seconds), By: "ann"})
	return e
}

// Somebody who is notified later than others, or isn't on call, finds out why there was no notification.
func TestLater(t *testing.T) {
	t.Parallel()
	rota := events.Recipient{Address: "rota/ops"}
	boss := events.Recipient{Address: "boss@example.com", After: events.Millis(15 * time.Minute)}
	late := events.Recipient{Address: "boss@example.com", After: events.Millis(time.Hour)}
	desk := events.Recipient{Address: "desk@example.com", When: []events.Window{
		{Days: []string{"mon", "tue", "wed", "thu", "fri"}, At: "08:00", For: events.Millis(10 * time.Hour)},
	}}
	recovered := declared()
	recovered.Outages = append(recovered.Outages, events.Outage{Outage: "o1", Event: events.Closed, Opened: at(7.15), Time: at(1200)})
	toAnn := notified()
	toAnn.Deliveries[0].Recipient = "ann@example.com"
	toBoth := toAnn
	toBoth.Deliveries = append(slices.Clone(toAnn.Deliveries), delivery(events.Sent, "boss@example.com", "250 queued", 908), delivery(events.Sent, "ann@example.com", "250 queued", 1700))
	resumed := func(e why.Evidence) why.Evidence { // at 03:25
		e = acknowledged(e, 1000)
		e.Remarks = append(e.Remarks, events.Remark{Outage: "o1", Check: www, Kind: events.Unacknowledged, Step: 1, Time: at(1500), Ends: at(1500)})
		return e
	}
	chief := events.Recipient{Address: "chief@example.com", After: late.After}
	for _, s := range []struct {
		name string
		e    why.Evidence
		want string // in the answer, or in the reason of the gate Wanted
	}{
		{"in the night", with(declared(), desk), "not notified so far: desk@example.com is notified mon-fri 08:00 to 18:00: due 08:00"},
		{"recovered in the night", with(recovered, desk), "not notified: desk@example.com was due mon-fri 08:00 to 18:00, but it recovered before that"},
		{"a delay", with(declared(), late), "not notified so far: boss@example.com is notified after 1 h: due 04:00"},
		{"acknowledged in time", acknowledged(with(toAnn, rota, boss), 300), "boss@example.com was due after 15 min, but somebody had acknowledged it by then"},
		{"after a reminder that she asked for", resumed(with(toBoth, rota, boss, chief)), "boss@example.com after 15 min); chief@example.com is notified after 1 h: due 04:25"},
		{"an escalation", with(toBoth, rota, boss), "notified ann@example.com at 03:00:08, and boss@example.com at 03:15:08: "},
		{"why there was an escalation", with(toBoth, rota, boss), "to ann@example.com and boss@example.com (ann@example.com on call in rota ops until 09:00; boss@example.com after 15 min)"},
		{"on call", with(toAnn, rota, late), "to ann@example.com (ann@example.com on call in rota ops until 09:00); boss@example.com is notified after 1 h: due 04:00"},
		{
			"no such rota", with(notified(), events.Recipient{Address: "rota/web"}, events.Recipient{Address: "ops@example.com", Operator: true, Hosts: []string{"x"}}),
			"to ops@example.com (there is no rota web, so ops@example.com is notified)",
		},
	} {
		a := explain(s.e)
		all := a.Answer
		for _, g := range a.Gates {
			if g.Name == why.Wanted {
				all += "\n" + g.Why
			}
		}
		if !strings.Contains(all, s.want) {
			t.Errorf("%s:\n got %s\nwant %s", s.name, all, s.want)
		}
	}
}

// The times that why names are those at which the mailers act, and it names the rules behind them.
func TestRules(t *testing.T) {
	t.Parallel()
	ops, boss := events.Recipient{Address: "ops@example.com"}, events.Recipient{Address: "boss@example.com", After: events.Millis(time.Hour)}
	edit := func(e why.Evidence, f func(*why.Evidence)) why.Evidence { f(&e); return e }
	sent := func(e why.Evidence, to string, seconds float64, f func(*events.Delivery)) why.Evidence {
		d := delivery(events.Sent, to, "ok", seconds)
		d.Attempts = 1
		if f != nil {
			f(&d)
		}
		e.Deliveries = append(slices.Clone(e.Deliveries), d)
		return e
	}
	silenced := func(from, until float64) why.Evidence {
		return edit(with(declared(), ops, boss), func(e *why.Evidence) {
			e.Silences = []events.Silence{{Pattern: "www.*", From: at(from), Until: at(until), By: "ann"}}
		})
	}
	because := func(c events.Cause) why.Evidence {
		return edit(with(declared(), ops, boss), func(e *why.Evidence) { e.Remarks = []events.Remark{suppressed(c, "a reason")} })
	}
	inRota := func(next time.Duration, handOver string) why.Evidence {
		return edit(with(declared(), events.Recipient{Address: "rota/ops", Operator: true, Next: events.Millis(next)}), func(e *why.Evidence) {
			e.Catalog.Rotas["ops"] = events.Rota{Name: "ops", Turns: []events.Turn{{Days: 7, First: "2026-12-10", At: handOver, People: []string{"ann@x", "bob@x", "eve@x"}}}}
		})
	}
	office := events.Recipient{Address: "ops@example.com", When: []events.Window{{From: three, Until: at(3600)}}}
	ack := func(d *events.Delivery) { d.Remark = events.RemarkID("o1", events.Acknowledged, 1) }
	flapsAfterSilence := edit(because(events.BySilence), func(e *why.Evidence) {
		tookOver := suppressed(events.ByFlapping, "flapping")
		tookOver.Step, tookOver.Time = 2, at(180)
		e.Remarks = append(e.Remarks, tookOver)
	})
	for name, s := range map[string]struct {
		e         why.Evidence
		want, not string
	}{
		"in a silence":         {silenced(0, 7200), "delays count from then; ops@example.com is notified first: due 05:00; boss@example.com is notified after 1 h: due 06:00", ""},
		"after a silence":      {sent(silenced(0, 1200), ops.Address, 1203, nil), "due 04:20; delays count from 03:20:03, the first attempt", ""},
		"a silence in between": {sent(silenced(600, 7200), ops.Address, 8, nil), "boss@example.com is notified after 1 h: due 05:00", ""},
		"behind a parent":      {because(events.ByParent), "the check is run once more", "due 0"},
		"after a parent":       {sent(because(events.ByParent), ops.Address, 900, nil), "after 1 h: due 04:15", ""},
		"flapping":             {because(events.ByFlapping), "others get FLAPPING when they are due; boss@example.com is notified after 1 h: due 04:00", "when that ends"},
		"flapping takes over":  {sent(flapsAfterSilence, ops.Address, 300, nil), "due 04:03; delays count from 03:03:00, when only flapping", "the first attempt"},
		"a slow server":        {sent(with(declared(), ops, boss), ops.Address, 300, nil), "delays count from 03:01:07", ""},
		"nobody at once":       {with(declared(), boss), "delays count from 03:00:07, when the outage began", ""},
		"next":                 {sent(inRota(20*time.Minute, "09:00"), "ann@x", 8, nil), "bob@x, next in rota ops, after 20 min); eve@x, next in rota ops, is notified after 40 min: due 03:40", ""},
		"a hand-over":          {sent(inRota(0, "03:10"), "ann@x", 8, nil), "bob@x came on call in rota ops at 03:10", ""},
		"a fallback":           {sent(inRota(0, "09:00"), "ann@x", 8, func(d *events.Delivery) { d.Outcome = events.Failed }), "the fallback for ann@x is bob@x", ""},
		"a reminder":           {edit(with(notified(), office), func(e *why.Evidence) { e.Definition.Remind = boss.After }), "a reminder outside the hours of ops@example.com comes when they begin", ""},
		"other files":          {with(notified(), events.Recipient{Address: "new@x"}), "the end goes to those who got the beginning, also to ops@example.com", ""},
		"an acknowledgement":   {sent(notified(), "pagerduty/ops", 300, ack), "pagerduty/ops got the acknowledgement at 03:05:00", "and pagerduty/ops"},
		"a correction":         {sent(notified(), ops.Address, 60, func(d *events.Delivery) { d.Corrects = "n1" }), "ops@example.com got a correction at 03:01:00", ""},
	} {
		a := explain(s.e)
		all := a.Answer + "\n" + a.Gates[6].Why + "\n" + a.Gates[7].Why
		if !strings.Contains(all, s.want) || s.not != "" && strings.Contains(all, s.not) {
			t.Errorf("%s:\n got %s\nwant %s, and not %q", name, all, s.want, s.not)
		}
	}
}
