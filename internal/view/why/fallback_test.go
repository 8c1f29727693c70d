package why_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// missedBy is an outage in a rota of ann and bob. Each gets a call, and a mail 20 s later. Both have missed so many rounds, and it is a minute
// after the last call.
func missedBy(rounds int) why.Evidence {
	e := declared()
	c := events.Contribution{Node: "fra", Recipients: []events.Recipient{{Address: "rota/ops"}}, Checks: []events.Definition{*e.Definition}}
	c.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{{Days: 7, First: "2026-12-14", At: "09:00", People: []string{"person/ann", "person/bob"}}}}}
	for _, name := range []string{"ann", "bob"} {
		steps := []events.PersonStep{{To: "ntfy/" + name}, {To: "call/" + name}, {To: name + "@x", After: events.Millis(20 * time.Second)}}
		c.Logins.People = append(c.Logins.People, events.Person{Name: name, Steps: steps})
	}
	e.Catalog = events.Merge([]events.Contribution{c})
	e.Recipients = e.Catalog.RecipientsOf(e.Check)
	second := 10.0
	for round := range rounds {
		for _, name := range []string{"ann", "bob"} {
			turn := []events.Delivery{
				delivery(events.Sent, "ntfy/"+name, "ok", second), delivery(events.Sent, name+"@x", "250 queued", second+21),
				delivery(events.Failed, "call/"+name, "nobody answered the call at 03:00:10 UTC", second+45),
			}
			for _, d := range turn {
				if d.Attempts = 1; round > 0 {
					d.Remark = oncall.RoundReminder("o1", www, round, "fra", d.Time).ID
				}
				d.Notice = d.Remark + d.Recipient
				e.Deliveries = append(e.Deliveries, d)
			}
			second += 45
		}
		e.Now = at(second + 60)
		second += 900
	}
	e.At = e.Now
	return e
}

func TestFallbacksAndRounds(t *testing.T) {
	t.Parallel()
	silenced := missedBy(1)
	silenced.Silences = []events.Silence{{Pattern: "www.*", From: at(150), Until: at(7200), By: "ann"}}
	undelivered := declared()
	undelivered.Deliveries = []events.Delivery{delivery(events.Sent, "twilio/ann", "SM1", 8), delivery(events.Failed, "twilio/ann", phone.Undelivered(30034, "twilio/ann"), 12)}
	twice := missedBy(0)
	twice.Catalog.Logins.People[0].Steps[2].After = events.Millis(time.Hour)
	twice.Deliveries = []events.Delivery{
		delivery(events.Failed, "call/ann", "nobody answered the call at 03:00:10 UTC", 55), delivery(events.Sent, "ann@x", "250 queued", 56),
		delivery(events.Failed, "call/ann", "nobody answered the call at 03:20:10 UTC", 1255),
	}
	twice.Deliveries[1].Notice = "mail"
	twice.Deliveries[2].Remark = events.RemarkID("o1", events.Reminded, 1)
	twice.Now, twice.At = at(1260), at(1260)
	for name, s := range map[string]struct {
		e         why.Evidence
		want, not string
	}{
		"a step that was sent is no fallback": {missedBy(1), "the fallback for call/ann is call/bob and ntfy/bob;", "fallback for call/bob"},
		"a missed call":                       {missedBy(1), "did not reach call/ann and call/bob (nobody answered", "attempts"},
		"a second miss":                       {twice, "the fallback for call/ann is ann@x; the fallback for call/ann is call/bob and ntfy/bob", ""},
		"an undelivered SMS":                  {undelivered, "did not reach twilio/ann", "notified twilio/ann"},
		"the next round":                      {missedBy(1), "so round 2 of 3 begins at 03:16:40, unless", "began again"},
		"a silence puts it off":               {silenced, "so round 2 of 3 begins at 05:00:00", ""},
		"an acknowledgement prevents it":      {acknowledged(missedBy(1), 120), "the fallback for", "round 2"},
		"a round that was":                    {missedBy(2), "began again: round 2 of 3 went to ntfy/ann, ann@x, call/ann and 3 more from 03:16:40 on", "only reminders"},
		"and the one after it":                {missedBy(2), "so round 3 of 3 begins at 03:33:10", ""},
		"the last round":                      {missedBy(3), "everybody has missed the last round, so only reminders ring", "begins at"},
	} {
		got := explain(s.e).Gates[7].Why
		if !strings.Contains(got, s.want) || s.not != "" && strings.Contains(got, s.not) {
			t.Errorf("%s:\n got %s\nwant %s, and not %q", name, got, s.want, s.not)
		}
	}
}

func TestCopiesDoNotMakeUpForCalls(t *testing.T) {
	t.Parallel()
	withKey := func(more ...events.Delivery) why.Evidence {
		e := missedBy(1)
		e.Catalog.Recipients = append([]events.Recipient{{Address: "call/ann", Hosts: []string{"off"}, Sealed: "x"}}, e.Catalog.Recipients...)
		e.Deliveries = append(e.Deliveries, more...)
		return e
	}
	for name, c := range map[string]struct {
		e    why.Evidence
		want bool
	}{
		"all calls are missed":    {withKey(), true},
		"there is no cluster key": {missedBy(1), false},
		"it is acknowledged":      {acknowledged(withKey(), 120), false},
		"an incident manager":     {withKey(delivery(events.Sent, "pagerduty/ops", "", 9)), false},
	} {
		if got := explain(c.e).Gates[7].Why; strings.Contains(got, "UNHEARD") != c.want {
			t.Errorf("%s: %s", name, got)
		}
	}
}
