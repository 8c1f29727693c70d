package mailer

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/problem"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhichFailingChannelsSpareTheHeartbeat(t *testing.T) {
	t.Parallel()
	const ann = "ann@example.com"
	for name, c := range map[string]struct {
		fails, operator string
		notified        bool
		atFirst, later  bool
	}{
		"an operator is notified":    {"slack/log", ann, true, true, true},
		"that notification is lost":  {"slack/log", ann, false, true, false},
		"there is no operator":       {fails: "slack/log"},
		"the chat is the operator":   {fails: "slack/log", operator: "slack/log"},
		"a program is the operator":  {fails: "slack/log", operator: "webhook/log"},
		"the chat is a step":         {"telegram/bob", ann, true, false, false},
		"the chat has a turn":        {"telegram/eve", ann, true, false, false},
		"a push service fails":       {"ntfy/ops", ann, true, false, false},
		"an incident manager fails":  {"pagerduty/ops", ann, true, false, false},
		"a webhook fails":            {"webhook/log", ann, true, false, false},
		"people's own channel fails": {"horn/hall", ann, true, false, false},
	} {
		files := events.Contribution{Node: "a", Recipients: []events.Recipient{{Address: "rota/db"}}}
		files.Logins.People = []events.Person{{Name: "bob", Steps: []events.PersonStep{{To: "telegram/bob"}}}}
		files.Rotas = []events.Rota{{Name: "db", Turns: []events.Turn{{People: []string{"telegram/eve"}}}}}
		if c.operator != "" {
			files.Recipients = append(files.Recipients, events.Recipient{Address: c.operator, Operator: true})
		}
		chats := failingChats{}
		spared := func(at time.Time) bool {
			found := map[string]events.Problem{problemKey(c.fails): {Recipient: c.fails, Urgent: true}}
			chats.spareHeartbeat(found, events.Merge([]events.Contribution{files}), func(string) bool { return c.notified }, at)
			return problem.Code(found[problemKey(c.fails)].Code).Row().SparesHeartbeat
		}
		now := time.Now()
		if atFirst, later := spared(now), spared(now.Add(operatorsHearWithin)); atFirst != c.atFirst || later != c.later {
			t.Errorf("%s: the heartbeat goes on at first: %t, and later: %t", name, atFirst, later)
		}
		chats.spareHeartbeat(nil, events.Catalog{}, nil, now)
		if len(chats) > 0 {
			t.Errorf("%s: a chat that works again is remembered", name)
		}
	}
}

func TestOperatorKnowsOfAChatByTheLogs(t *testing.T) {
	t.Parallel()
	const ann, chat = "ann@example.com", "slack/log"
	b := bustest.New(t, 1).Bus(0)
	m, _ := idle(t, b, "")
	catalog := catalogOf(events.Recipient{Address: ann, Operator: true})
	now := time.Now()
	trouble := events.Trouble{Step: 1, Event: events.Began, Time: now, Began: now, Recipients: []string{chat}, Reason: "archived", By: "a"}
	trouble.Kind = events.TroubleReach
	trouble.Trouble = events.TroubleID(trouble.TroubleKey, now)
	trouble.ID = events.TroubleEventID(trouble.Trouble, 1)
	if _, err := b.ProposeTrouble(t.Context(), trouble, 0); err != nil {
		t.Fatal(err)
	}
	if m.operatorKnows(t.Context(), catalog, chat) {
		t.Error("she knows without a notification")
	}
	for _, how := range []events.Outcome{events.Failed, events.Sent} {
		d := events.Delivery{Notice: events.TroubleNoticeID(trouble.ID, ann), Trouble: trouble.ID, Outcome: how, Recipient: ann, Time: now}
		if err := b.PutDelivery(t.Context(), d); err != nil {
			t.Fatal(err)
		}
		if got := m.operatorKnows(t.Context(), catalog, chat); got != (how == events.Sent) {
			t.Errorf("the notification is %s, and she knows: %t", how, got)
		}
	}
	if m.operatorKnows(t.Context(), catalog, "slack/other") {
		t.Error("she knows of a chat that the notification doesn't name")
	}
}
