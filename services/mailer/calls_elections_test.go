//go:build elections

package mailer

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestCallWithoutMajority: two mailers that can't store anything ring the phone once. When the majority is back, the cluster counts that call.
func TestCallWithoutMajority(t *testing.T) {
	t.Parallel()
	c, twilio, log := bustest.New(t, 3), twiliotest.New(t), &testkit.Log{}
	addRecipients(t, c.Bus(0), "call/ann")
	in := quick()
	for name, b := range map[string]*bus.Bus{"n0": c.Bus(0), "n1": c.Client(t)} {
		startIn(t, in, b, name, transportTo(t, "smtp://localhost", "127.0.0.1:1"), log, func(o *Options) {
			o.Settings = func(events.Recipient) (events.ChannelSettings, error) { return twilio.Settings(), nil }
		})
	}
	testkit.Eventually(t, "both mailers know the recipient", func() bool { return log.Count("recipients configured") == 2 })
	c.Stop(1)
	c.Stop(2)
	stop := sayAll(t, c.Bus(0), undecided(longAgo(events.Opened, "r1")), "n0", "n1")
	defer stop()
	testkit.Eventually(t, "she is notified", func() bool { return log.Count("notified call/ann before that could be stored") > 0 })
	stop()
	c.Start(1)
	c.Start(2)
	testkit.Eventually(t, "the cluster has the call", func() bool {
		calls, _, err := store.Calls(c.Bus(0), "call/ann").Get(t.Context())
		return err == nil && len(calls.Calls) == 1
	})
	if calls := twilio.Now().Calls; len(calls) != 1 || !strings.Contains(calls[0].TwiML, "is down") {
		t.Errorf("the calls are %+v", calls)
	}
}

// The majority is lost while a drill's call rings. The node's own copy of the calls is enough to hang it up.
func TestAnOutageTakesTheLineWithoutMajority(t *testing.T) {
	t.Parallel()
	c, twilio, log := bustest.New(t, 3), twiliotest.New(t), &testkit.Log{}
	twilio.With(func(s *twiliotest.State) { s.Outcome = "ringing" })
	addRecipients(t, c.Bus(0), "call/ann")
	ringing := phone.Call{ID: "drill", Test: true, Drill: "d", Begun: time.Now(), Dialed: time.Now(), SID: "CA", Status: "ringing"}
	twilio.With(func(s *twiliotest.State) { s.Calls = []twiliotest.Resource{{SID: ringing.SID, Status: "ringing"}} })
	in := quick()
	m, _ := startMailer(t, in, c.Bus(0), "n0", transportTo(t, "smtp://localhost", "127.0.0.1:1"), log, func(o *Options) {
		o.Settings = func(events.Recipient) (events.ChannelSettings, error) { return twilio.Settings(), nil }
	})
	testkit.Eventually(t, "the mailer knows the recipient", func() bool { return log.Count("recipients configured") == 1 })
	m.channels.logs.open("call/ann", false).change(t.Context(), func(l phone.Log) phone.Log { return l.With(ringing) })
	c.Stop(1)
	c.Stop(2)
	defer sayAll(t, c.Bus(0), undecided(longAgo(events.Opened, "r1")), "n0")()
	testkit.Eventually(t, "the phone rings again", func() bool { return len(twilio.Now().Calls) == 2 })
	if calls := twilio.Now().Calls; !calls[0].HungUp || !strings.Contains(calls[1].TwiML, "is down") {
		t.Errorf("the calls are %+v", calls)
	}
}
