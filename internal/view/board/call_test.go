package board

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The history doesn't claim that a phone rang for what the channel call only accepts.
func TestNoCallIsNoNotification(t *testing.T) {
	s := Span{Notifications: []Notification{{Recipient: "call/ann", Event: events.Opened, Outcome: events.Sent, noCall: true}}}
	if sent, _ := s.Notified(); len(sent) > 0 || s.Story(nil)[1].Text != "did not call call/ann: "+Happened(events.Opened) {
		t.Errorf("notified %q; the story is %+v", sent, s.Story(nil))
	}
}

// Without a majority the channel's own answer isn't stored.
func TestAnEndWithoutAMajorityIsNoCall(t *testing.T) {
	b := New()
	b.Delivery(&events.Delivery{Outage: "a", Recipient: "call/ann", Event: events.Closed, Outcome: events.Sent, Answer: "notified without a majority by n1"})
	if story := b.span("a").Story(nil); story[1].Text != "did not call call/ann: "+Happened(events.Closed) {
		t.Errorf("the story is %+v", story)
	}
}

func TestNonsenseIsNoCallByItsCode(t *testing.T) {
	b := New()
	b.Delivery(&events.Delivery{Outage: "a", Recipient: "call/ann", Event: events.Opened, Outcome: events.Sent, Code: "no_call", Answer: "nonsense"})
	b.Delivery(&events.Delivery{Outage: "a", Recipient: "pager/bob", Event: events.Opened, Outcome: events.Sent, Code: "plain", Answer: phone.NoCall})
	if sent, _ := b.span("a").Notified(); !slices.Equal(sent, []string{"pager/bob"}) {
		t.Errorf("notified %q", sent)
	}
}
