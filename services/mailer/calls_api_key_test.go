package mailer

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
)

// The page can't check a pressed key without the auth token. So with an API key the voice asks for a reply by SMS, although the page is
// public: for a drill, an outage and a test.
func TestCallWithAPIKeyAsksForAReply(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann", "user", twiliotest.APIKey, "token", twiliotest.APISecret)
		annsSteps(t, n.bus, "call/ann")
		m, _ := startMailer(t, defaultTiming, n.bus, "fra", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, func(o *Options) {
			n.options(o)
			o.Page = "https://203.0.113.7" // It counts as public without a resolver, and nothing connects to it.
		})
		wantNoKey := func(calls int) {
			t.Helper()
			if twiml := n.wantCalls(calls)[calls-1].TwiML; strings.Contains(twiml, "Gather") {
				t.Fatalf("call %d asks for a key: %s", calls, twiml)
			}
		}

		startDrill(t, n.bus, 0)
		awaitDrill(t, n.bus, "the phone is answered", allSent)
		wantNoKey(1)
		n.Receive(twiliotest.To, "OK", time.Now())
		awaitDrill(t, n.bus, "her reply ends it", isDone)

		o, _ := n.down("www.example.com", 0)
		n.answeredCalls(2)
		wantNoKey(2)
		n.Receive(twiliotest.To, "OK", time.Now().Add(time.Second))
		n.acknowledged(o, "ann")
		n.recorded(o, o.Event)

		if f, _ := newTrials(m).send(t.Context(), "call/ann", "root"); f != nil {
			t.Fatal(f)
		}
		wantNoKey(3)
	})
}
