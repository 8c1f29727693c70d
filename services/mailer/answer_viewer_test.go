package mailer

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// addViewer adds a person whose file says "role: viewer".
func addViewer(t *testing.T, b *bus.Bus, steps ...string) {
	t.Helper()
	p := events.Person{Name: "vera", Role: events.Viewer, NamedViewer: true, Edited: time.Now()}
	for _, to := range steps {
		p.Steps = append(p.Steps, events.PersonStep{To: to})
	}
	if err := b.PutContribution(t.Context(), events.Contribution{Node: "tokyo-1", Time: time.Now(), Logins: events.Logins{People: []events.Person{p}}}); err != nil {
		t.Fatal(err)
	}
}

// A viewer's mail offers no acknowledgement, and a button that she got earlier is refused.
func TestAViewerGetsNoButton(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const vera = "vera@example.com"
		b, in, ring := faketime.Member(t).Bus(0), &smtptest.Inbox{}, bustest.NewRing(t)
		in.Serve(t)
		addRecipients(t, b, vera)
		addViewer(t, b, vera)
		m, _ := startMailer(t, defaultTiming, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard, func(o *Options) {
			o.Page, o.Key = "https://monitor.example.com", func() *key.Ring { return ring }
		})
		o := outageOf(ssh, "r1", events.Opened, time.Now(), time.Now())
		commit(t, b, o, 0)
		text := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Text
		if strings.Contains(text, "/ack/") || strings.Contains(text, "dmonitor ack") {
			t.Errorf("her mail:\n%s", text)
		}
		bundle := events.Bundle{Outages: []events.Bundled{{Outage: o.Outage, Check: o.Check}}}
		if err := b.Bundles().Put(t.Context(), bundle); err != nil {
			t.Fatal(err)
		}
		for _, a := range []key.Answer{{Outage: o.Outage}, {Outage: bundle.Name(), Bundle: true}} {
			a.Recipient, a.Expires = vera, time.Now().Add(time.Hour)
			reply, err := (&answers{m: m}).handle(t.Context(), []string{vera}, channels.Answer{Token: ring.AnswerToken(a), Time: time.Now()})
			if by := acknowledgedBy(t, b, o); err != nil || reply != oncall.ViewersMayNot || by != "" {
				t.Errorf("the reply is %q, %v; acknowledged by %q", reply, err, by)
			}
		}
	})
}

// A viewer's call doesn't ask for an acknowledgement, and has reached her when she answers it. Neither OK nor a code acknowledges.
func TestAViewersPhone(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "answers", "sms")
		addViewer(t, n.bus, "call/ann")
		m, _ := n.start("mailer-1")
		o, _ := n.down("www.example.com", 0)
		if d := n.recorded(o, events.Opened); d.Outcome != events.Sent {
			t.Errorf("the delivery: %+v", d)
		}
		if said := n.wantCalls(1)[0].TwiML; strings.Contains(said, "acknowledge") {
			t.Errorf("the voice says %s", said)
		}
		for _, text := range []string{"OK", m.code(key.Answer{Recipient: "call/ann", Outage: o.Outage})} {
			_, before, _ := store.Replies(n.bus, "call/ann").Get(t.Context())
			n.Receive(twiliotest.To, text, time.Now())
			testkit.Eventually(t, "the reply is read", func() bool {
				_, seq, _ := store.Replies(n.bus, "call/ann").Get(t.Context())
				return seq > before
			})
			if by := acknowledgedBy(t, n.bus, o); by != "" {
				t.Errorf("%s has acknowledged it as %s", text, by)
			}
		}
	})
}
