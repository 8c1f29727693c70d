package mailer

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
)

// Twilio lists a reply again for each new reader. Only the first one carries it out, although her second SMS would allow another response.
func TestAReplyIsCarriedOutOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		_, stop := n.start("mailer-1")
		first, _ := n.down("www.example.com", 0)
		code := n.codeFor(first)
		second, _ := n.down("db.example.com", 0)
		n.codeFor(second)
		time.Sleep(time.Minute)
		n.Receive(twiliotest.To, code, time.Now())
		n.acknowledged(first, "twilio/ann")
		n.sentTexts(3)
		stop()
		n.start("mailer-2")
		n.open("she has replied only to the first SMS", second)
		n.sentTexts(3)
	})
}
