package mailer

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
)

func alertOf(c events.Check) events.Outage {
	now := time.Now()
	o := outageOf(c, "r1", events.Opened, now, now)
	o.Agree, o.Able, o.Votes, o.Note, o.ReportedBy = 1, 1, o.Votes[:1], "", "prometheus"
	o.Alert = &events.Alert{Title: "Disk is full", Description: "Only 2 % are free.", Labels: []events.AlertLabel{{Name: "job", Value: "node"}}}
	return o
}

// A check fails after a flood of alerts to the same recipient. It gets a mail of its own, also if they are about its host. The arbiters
// commit a flood more slowly than this test, because the mailer works in order.
func TestFloodOfAlerts(t *testing.T) {
	for name, host := range map[string]func(int) string{
		"one host":   func(int) string { return ssh.Host },
		"many hosts": func(i int) string { return fmt.Sprint("h", i) },
	} {
		t.Run(name, func(t *testing.T) {
			alerts := testkit.Volume(1000, 100)
			b, in := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t)
			addRecipients(t, b, "ops@example.com")
			start(t, b, "mailer", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
			commit(t, b, alertOf(events.Check{Host: host(0), Test: "disk-0"}), 0)
			if got, want := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Get(t, "Subject"), "DOWN Disk is full on "+host(0)+" (reported by prometheus)"; got != want {
				t.Errorf("the first mail is %q", got)
			}
			const hands = 16
			var group sync.WaitGroup
			for hand := range hands {
				group.Go(func() {
					for i := 1 + hand; i < alerts; i += hands {
						commitSoon(t, b, alertOf(events.Check{Host: host(i), Test: fmt.Sprint("disk-", i)}), 0)
					}
				})
			}
			group.Wait()
			began := time.Now()
			commit(t, b, outageOf(ssh, "r1", events.Opened, began, began), 0)
			var mail smtptest.Received
			testkit.Eventually(t, "the mail about the check", func() bool {
				all := in.All()
				i := slices.IndexFunc(all, func(m smtptest.Received) bool {
					return strings.Contains(string(m.Data), "X-Dmonitor-Check: "+ssh.String())
				})
				if i >= 0 {
					mail = all[i]
				}
				return i >= 0
			})
			t.Logf("after %d alerts, the mail about the check took %v", alerts, time.Since(began))
			if got := smtptest.Parse(t, mail.Data).Get(t, "Subject"); got != "DOWN ssh on www.example.com (2 of 3 nodes)" {
				t.Errorf("the check is in the mail %q", got)
			}
		})
	}
}

// The file of the sender says who gets its warnings.
func TestWarningOfAnAlert(t *testing.T) {
	t.Parallel()
	b, in, now := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t), time.Now()
	err := b.PutContribution(t.Context(), events.Contribution{
		Node: "osaka-1", Time: now, Inbound: []events.Inbound{{Name: "prometheus", Recipients: []string{"db@example.com"}, Edited: now}},
		Recipients: []events.Recipient{{Address: "db@example.com", Hosts: []string{"db*"}, Warnings: events.WarningsNow}},
	})
	if err != nil {
		t.Fatal(err)
	}
	start(t, b, "mailer", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
	o := alertOf(events.Check{Host: "www", Test: "disk-1a2b"})
	f := events.Finding{Kind: events.FindingWarning, Check: o.Check, Since: now, Noted: time.Now(), By: "osaka-1", ReportedBy: o.ReportedBy, Alert: o.Alert}
	if _, err := b.PutFinding(t.Context(), f, 0); err != nil {
		t.Fatal(err)
	}
	mail := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
	if got := mail.Get(t, "Subject"); got != "Warning: www: Disk is full" || !strings.Contains(mail.Text, "reported by prometheus: Only 2 % are free.") {
		t.Errorf("%s\n%s", got, mail.Text)
	}
}
