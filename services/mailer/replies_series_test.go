package mailer

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOKBetweenTwoCrashes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		m, _ := n.start("mailer-1")
		o, end := n.down("www.example.com", 0)
		n.recorded(o, events.Opened)
		end()
		n.recorded(o, events.Closed)
		if !m.awaitsReply("twilio/ann") {
			t.Fatal("nobody reads her replies")
		}
		n.Receive(twiliotest.To, "OK", time.Now())
		n.acknowledged(o, "twilio/ann")
	})
}

func TestCodeOfAnEarlierCrash(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		n.start("mailer-1")
		first, end := n.down("www.example.com", 0)
		code := n.codeFor(first)
		end()
		second, _ := n.down("www.example.com", 0)
		n.recorded(second, events.Opened)
		n.Receive(twiliotest.To, code, time.Now())
		n.acknowledged(first, "twilio/ann")
		n.open("the code of the first outage", second)
	})
}
