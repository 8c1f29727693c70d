package board

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The history doesn't claim that a phone rang for what the channel call only accepts.
func TestNoCallIsNoNotification(t *testing.T) {
	s := Span{Notifications: []Notification{{Recipient: "call/ann", Event: events.Opened, Outcome: events.Sent, Answer: cutOutput(phone.NoCall)}}}
	if sent, _ := s.Notified(); len(sent) > 0 || s.Story(nil)[1].Text != "did not call call/ann: "+Happened(events.Opened) {
		t.Errorf("notified %q; the story is %+v", sent, s.Story(nil))
	}
}
