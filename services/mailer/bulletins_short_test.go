package mailer

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A mailer has recorded a digest and died. Another one finds in the logs which outages were too short, and how long they lasted.
func TestDigestHasShortOutages(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, now := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), time.Now()
		def := events.Definition{
			Check: ssh, Plugin: "ssh", Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, For: events.Millis(2 * time.Minute), Edited: now,
		}
		ops := events.Recipient{Address: "ops@example.com", Operator: true}
		team := events.Recipient{Address: "team@example.com", Warnings: events.WarningsNow} // It gets no digest, so the operator stands in.
		def.Recipients = []string{team.Address}
		err := b.PutContribution(t.Context(), events.Contribution{Node: "osaka-1", Time: now, Checks: []events.Definition{def}, Recipients: []events.Recipient{ops, team}})
		if err != nil {
			t.Fatal(err)
		}
		opened := now.Add(-2 * time.Hour)
		end := outageOf(ssh, "r1", events.Closed, opened, opened.Add(40*time.Second))
		for i, e := range []events.Event{events.Opened, events.Closed} {
			err := b.PutRemark(t.Context(), events.Remark{
				ID: events.RemarkID(end.Outage, events.Suppressed, i+1), Outage: end.Outage, Check: ssh, Kind: events.Suppressed, Step: i + 1,
				Event: e, Cause: events.ByFor, Time: end.Time, By: "fra",
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		commit(t, b, end, commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0))
		if _, err := b.PutDigest(t.Context(), events.Digest{Recipient: ops.Address, Until: now.Add(-time.Hour)}, 0); err != nil {
			t.Fatal(err)
		}
		runWith(t, b, "fra", in, newHook(t), (*Mailer).bulletinSources)
		data := in.Wait(t, 1)[0].Data
		if got := smtptest.Parse(t, data).Get(t, "Subject"); got != "Warnings: 1 short outage" || !strings.Contains(string(data), "down for 40 s") {
			t.Errorf("subject %q\n%s", got, data)
		}
	})
}

func TestFailedReadingOfShortOutagesIsRepeated(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m, _ := idle(t, faketime.Member(t).Bus(0), "")
		c := events.Catalog{Checks: map[events.Check]events.Definition{ssh: {For: events.Millis(time.Minute)}}}
		ended, stop := context.WithCancel(t.Context())
		stop()
		if _, err := m.readShortOutages(ended, time.Now(), &c); err == nil || !m.warned.short.readTo.IsZero() {
			t.Errorf("the error is %v, and the logs count as read to %v", err, m.warned.short.readTo)
		}
	})
}
