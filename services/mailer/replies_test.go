package mailer

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestOKAfterTheSecondTry: she has heard the first try, and declines the second one while she types.
func TestOKAfterTheSecondTry(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "tries", "2", "answers", "sms")
		m, _ := n.start("mailer-1")
		o, _ := n.down("www.example.com", 0)
		n.answeredCalls(1)
		n.With(func(s *twiliotest.State) { s.Outcome = "busy" })
		n.wantRecorded(o, events.Failed, "try 2 of 2")
		if !m.awaitsReply("call/ann") {
			t.Fatal("nobody reads her replies")
		}
		n.Receive(twiliotest.To, "OK", time.Now())
		n.acknowledged(o, "call/ann")
		if is, err := n.bus.FindOutage(t.Context(), o.Outage); err != nil || is.By.Code != remarkcode.SMS {
			t.Errorf("acknowledged by %+v, %v", is.By, err)
		}
	})
}

// TestOKAfterACallThatRangOut: a mailbox has taken an earlier call about something else, so nobody knows which she means.
func TestOKAfterACallThatRangOut(t *testing.T) {
	for name, tries := range map[string]string{"it is missed": "1", "it waits for the next try": "2"} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "call/ann", "answers", "sms", "tries", tries)
				n.start("mailer-1")
				first, _ := n.down("www.example.com", 5)
				n.answeredCalls(1)
				n.With(func(s *twiliotest.State) { s.Outcome = "no-answer" })
				second, _ := n.down("db.example.com", 0)
				n.endedCalls(2, "no-answer")
				n.Receive(twiliotest.To, "OK", time.Now())
				n.open("two calls", first, second)
				found := regexp.MustCompile(`2 messages are open. Reply (\d{6}) for ssh on db.*, \d{6} for ssh on www`).FindStringSubmatch(n.sentTexts(1)[0])
				if found == nil {
					t.Fatalf("we have sent %q", n.Texts())
				}
				n.Receive(twiliotest.To, found[1], time.Now())
				n.acknowledged(second, "call/ann")
			})
		})
	}
}

// TestOKForACallThatSheHasNotHeard: she doesn't know what it was about, so she is told that first.
func TestOKForACallThatSheHasNotHeard(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "answers", "sms")
		n.With(func(s *twiliotest.State) { s.Outcome = "no-answer" })
		n.start("mailer-1")
		o, _ := n.down("www.example.com", 0)
		n.recorded(o, events.Opened)
		n.Receive(twiliotest.To, "OK", time.Now())
		if text := n.sentTexts(1)[0]; !strings.HasPrefix(text, "Nothing is acknowledged, because you have missed the call. Reply ") {
			t.Errorf("we have sent %q", text)
		}
		n.open("she has heard nothing", o)
	})
}

// TestOKWhileOurClockIsAhead: by our clock she has replied before she answered the call.
func TestOKWhileOurClockIsAhead(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "answers", "sms")
		n.start("mailer-1")
		o, _ := n.down("www.example.com", 0)
		n.answeredCalls(1)
		n.Receive(twiliotest.To, "OK", time.Now().Add(-30*time.Second))
		n.acknowledged(o, "call/ann")
	})
}

// TestOKBesideACallThatTakesNoReplies: it means the SMS.
func TestOKBesideACallThatTakesNoReplies(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		n.settingsOf = map[string][]string{"call/ann": {"answers", "no"}}
		call := events.Recipient{Address: "call/ann", Edited: time.Now().Add(-time.Hour)}
		if err := n.bus.PutContribution(t.Context(), events.Contribution{Node: "tokyo-1", Time: time.Now(), Recipients: []events.Recipient{call}}); err != nil {
			t.Fatal(err)
		}
		n.start("mailer-1")
		o, _ := n.down("www.example.com", 0)
		n.answeredCalls(1)
		n.sentTexts(1)
		n.Receive(twiliotest.To, "OK", time.Now())
		n.acknowledged(o, "twilio/ann")
	})
}
