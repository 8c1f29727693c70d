package mailer

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/digest"
)

// Ann acknowledged an outage three days ago, and bob has come on call since. Mailers that start now notify him and the operator.
func TestAcknowledgedOutageIsNotForgotten(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, now := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), time.Now()
		def := events.Definition{
			Check: ssh, Plugin: "ssh", Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, Recipients: []string{"rota/db"}, Edited: now,
		}
		opened := now.Add(-72 * time.Hour)
		c := events.Contribution{
			Node: "osaka-1", Time: now, Checks: []events.Definition{def},
			Recipients: []events.Recipient{{Address: "ops@example.com", Operator: true, Warnings: events.WarningsNow}},
			Rotas: []events.Rota{{Name: "db", Turns: []events.Turn{
				{Window: events.Window{From: now.Add(-time.Hour), Until: now.Add(time.Hour)}, People: []string{"bob@example.com"}},
			}}},
		}
		o := outageOf(ssh, "r1", events.Opened, opened, opened)
		commit(t, b, o, 0)
		ack := events.Remark{
			ID: events.RemarkID(o.Outage, events.Acknowledged, 1), Outage: o.Outage, Check: ssh, Kind: events.Acknowledged, Step: 1, Time: opened, By: "ann",
		}
		if err := errors.Join(b.PutRemark(t.Context(), ack), b.PutContribution(t.Context(), c)); err != nil {
			t.Fatal(err)
		}
		r := &events.Result{ID: "r", Node: "fra", Site: "fra", Check: ssh, Status: events.Fail, Output: "no route", Started: now}
		testkit.Eventually(t, "a result is stored", func() bool {
			n := 0
			err := errors.Join(b.Publish(r), b.EachLastResult(t.Context(), func(bus.Arrived) { n++ }))
			return err == nil && n > 0
		})
		for _, node := range []string{"fra", "nyc"} {
			runWith(t, b, node, in, newHook(t), (*Mailer).bulletinSources)
		}
		for to, subject := range map[string]string{
			"bob@example.com": "On call (db) now: 1 acknowledged outage still down",
			"ops@example.com": "Warnings: 1 acknowledged outage still down",
		} {
			testkit.Eventually(t, to+" has the latest reason", func() bool {
				for _, m := range in.All() {
					mail := smtptest.Parse(t, m.Data)
					if m.To[0] == to && mail.Get(t, "Subject") == subject {
						return strings.Contains(mail.Text, ssh.String()+"  no route")
					}
				}
				return false
			})
		}
	})
}

func TestReasonsAreAwaitedOnlyAfterTheStart(t *testing.T) {
	t.Parallel()
	m := &Mailer{began: time.Now()}
	all := []digest.Finding{{Check: ssh}}
	for name, c := range map[string]struct {
		output string
		after  time.Duration
		want   bool
	}{
		"the check hasn't run yet": {"", time.Second, true},
		"it has run":               {"no route", time.Second, false},
		"it runs once a day":       {"", reasonsWithin, false},
	} {
		failing := func() map[events.Check]string { return map[events.Check]string{ssh: c.output} }
		if got := m.awaitsReasons(all, failing, m.began.Add(c.after)); got != c.want {
			t.Errorf("%s: waits %t", name, got)
		}
	}
}
