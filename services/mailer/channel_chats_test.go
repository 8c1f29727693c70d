package mailer

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOperatorKnowsOfAChatByTheLogs(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const ann, chat = "ann@example.com", "slack/log"
		b := faketime.Member(t).Bus(0)
		m, _ := idle(t, b, "")
		catalog := catalogOf(events.Recipient{Address: ann, Operator: true})
		now := time.Now()
		trouble := events.Trouble{
			Step: 1, Event: events.Began, Time: now, Began: now, Recipients: []string{chat}, Reason: "archived", By: "a",
			Kind: events.TroubleReach,
		}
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
	})
}
