package view

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestMissedCallIsNoProblemOnceSomebodyIsReached(t *testing.T) {
	now, check := time.Now(), events.Check{Host: "db", Test: "ssh"}
	to := func(recipient string, how events.Outcome, answer string, minute int) events.Delivery {
		return events.Delivery{
			Notice: recipient, Outage: "a", Event: events.Opened, Check: check, Recipient: recipient, Outcome: how, Answer: answer,
			Time: now.Add(time.Duration(minute-10) * time.Minute),
		}
	}
	type all = []events.Delivery
	missed, bob := to("call/ann", events.Failed, "nobody answered the call at 03:00:00 UTC", 5), to("twilio/bob", events.Sent, "SM1", 6)
	otherOutage := bob
	otherOutage.Outage = "b"
	reminder, end := to("call/ann", events.Sent, "answered", 6), to("call/ann", events.Sent, phone.NoCall, 6)
	reminder.Notice = "reminder"
	end.Notice, end.Event = "end", events.Closed
	ann := events.Person{Name: "ann", Steps: []events.PersonStep{{To: "ann@example.com"}, {To: "call/ann"}}}
	catalog := events.Merge([]events.Contribution{{Node: "fra", Logins: events.Logins{People: []events.Person{ann}}}})
	for name, c := range map[string]struct {
		aftermath
		want int
	}{
		"nobody else is reached":          {aftermath{deliveries: all{missed, otherOutage}}, 1},
		"the fallback is":                 {aftermath{deliveries: all{missed, bob}}, 0},
		"a colleague was before":          {aftermath{deliveries: all{to("bob@example.com", events.Sent, "250", 0), missed}}, 0},
		"only she had a mail before":      {aftermath{deliveries: all{to("ann@example.com", events.Sent, "250", 0), missed}}, 1},
		"her next step is sent":           {aftermath{deliveries: all{missed, to("ann@example.com", events.Sent, "250", 6)}}, 1},
		"a later call of hers counts":     {aftermath{deliveries: all{missed, reminder}}, 0},
		"the same call is stored as sent": {aftermath{deliveries: all{missed, to("call/ann", events.Sent, "answered", 6)}}, 1},
		"the outage is over":              {aftermath{deliveries: all{missed, end}}, 0},
		"only a program is reached":       {aftermath{deliveries: all{missed, to("webhook/log", events.Sent, "", 6)}}, 1},
		"the fallback's SMS fails":        {aftermath{deliveries: all{missed, bob, to("twilio/bob", events.Failed, phone.Undelivered(30034, "twilio/bob"), 7)}}, 2},
		"it is acknowledged":              {aftermath{deliveries: all{missed}, acknowledged: map[string]bool{"a": true}}, 0},
		"it is silenced":                  {aftermath{deliveries: all{missed}, silences: []Silence{{Pattern: "db", Active: true}}}, 0},
		"her phone is unreachable":        {aftermath{deliveries: all{to("call/ann", events.Failed, "the call did not get through", 5), bob}}, 1},
	} {
		c.catalog = catalog
		s := Status{madeUp: c.madeUp()}
		for _, d := range c.deliveries {
			if d.Outcome == events.Failed {
				s.Failed = append(s.Failed, d)
			}
		}
		if found := s.findFailed(now); len(found) != c.want {
			t.Errorf("%s: got %+v", name, found)
		}
	}
}

func TestARemovedRecipientIsNoProblem(t *testing.T) {
	s := Status{Failed: []events.Delivery{{Outcome: events.Failed, Recipient: "slack/ops", Answer: "the recipient was removed from the configuration"}}}
	if found := s.findFailed(time.Time{}); len(found) > 0 {
		t.Errorf("status lists %+v", found)
	}
}
