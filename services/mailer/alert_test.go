package mailer

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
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
	faketime.Test(t, func(t *testing.T) {
		b, in, now := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), time.Now()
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
	})
}

// The operators get a sender's warning only if nobody else does.
func TestWarningOfAnAlertThatNobodyWants(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, now := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), time.Now()
		team(t, b, func(c *events.Contribution) {
			c.Inbound = []events.Inbound{{Name: "rota", Recipients: []string{"rota/ops"}, Edited: now}, {Name: "db", Recipients: []string{"db@example.com"}, Edited: now}}
		}, events.Recipient{Address: "db@example.com", Hosts: []string{"db*"}, Warnings: events.WarningsNow},
			events.Recipient{Address: "operator@example.com", Operator: true, Warnings: events.WarningsNow})
		for _, sender := range []string{"rota", "db"} {
			f := events.Finding{
				Kind: events.FindingWarning, Host: "www", Test: sender, Since: now, Noted: time.Now(), By: "osaka-1",
				ReportedBy: sender, Alert: &events.Alert{Title: "from " + sender},
			}
			if _, err := b.PutFinding(t.Context(), f, 0); err != nil {
				t.Fatal(err)
			}
		}
		runWith(t, b, "fra", in, newHook(t), (*Mailer).bulletinSources)
		in.Wait(t, 2)
		time.Sleep(aWhile)
		if n := len(in.All()); n != 2 {
			t.Errorf("%d mails, want 2", n)
		}
		for _, m := range in.All() {
			mail := smtptest.Parse(t, m.Data)
			if to, subject := mail.Get(t, "To"), mail.Get(t, "Subject"); subject != "Warning: www: from "+map[bool]string{true: "rota", false: "db"}[strings.Contains(to, "operator")] {
				t.Errorf("%s got %q", to, subject)
			}
		}
	})
}

// An alert goes through the steps of whoever is on call. If she can't be reached, it goes to her fallback.
func TestAlertReachesStepsAndFallback(t *testing.T) {
	for name, c := range map[string]struct {
		steps []events.PersonStep
		want  []string
	}{
		"steps":    {[]events.PersonStep{{To: "first@example.com"}, {To: "second@example.com", After: events.Millis(2 * time.Minute)}}, []string{"DOWN first", "DOWN second"}},
		"fallback": {[]events.PersonStep{{To: "gone@example.com"}}, []string{"DOWN deputy"}},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{OnRcpt: func(to string) error {
					if strings.HasPrefix(to, "gone") {
						return smtptest.Says(550, "no such user")
					}
					return nil
				}}).Serve(t)
				off := []string{"off"}
				team(t, b, func(all *events.Contribution) {
					all.Rotas[0].Turns[1].People = []string{"person/ann"}
					all.Logins.People = []events.Person{{Name: "ann", Role: events.Viewer, Edited: all.Time, Steps: c.steps}}
					all.Inbound = []events.Inbound{{Name: "prometheus", Recipients: []string{"rota/ops"}, Edited: all.Time}}
				}, events.Recipient{Address: "person/ann", Hosts: off, Else: []string{"deputy@example.com"}}, events.Recipient{Address: "others@example.com"})
				mailers(t, b, in, 2, "mailer")
				commit(t, b, alertOf(events.Check{Host: "db1", Test: "disk-1a2b"}), 0)
				in.Wait(t, len(c.want))
				time.Sleep(aWhile)
				if all := got(t, in); !slices.Equal(all, c.want) {
					t.Errorf("%q", all)
				}
			})
		})
	}
}

// Maintenance suppresses the alerts of a host, also if it has no checks, until it is over.
func TestAlertInMaintenance(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, c := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), events.Check{Host: "db1", Test: "disk-1a2b"}
		ops, now := events.Recipient{Address: "ops@example.com"}, time.Now()
		addSender := func(all *events.Contribution) { all.Inbound = []events.Inbound{{Name: "prometheus", Edited: now}} }
		team(t, b, func(all *events.Contribution) {
			addSender(all)
			all.Hosts = []events.HostFile{{Host: c.Host, Planned: now, Windows: []events.Window{{From: now.Add(-time.Hour), Until: now.Add(time.Hour)}}}}
		}, ops)
		mailers(t, b, in, 1, "mailer")
		commit(t, b, alertOf(c), 0)
		testkit.Eventually(t, "it is suppressed", hasRemark(t, b, events.Suppressed, c))
		time.Sleep(aWhile)
		if r := remarks(t, b)[0]; r.Cause != events.ByMaintenance || len(in.All()) > 0 {
			t.Errorf("%+v, and %d mails", r, len(in.All()))
		}
		team(t, b, addSender, ops)
		if subject := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Get(t, "Subject"); !strings.Contains(subject, "DOWN Disk is full on db1") {
			t.Errorf("afterwards: %q", subject)
		}
	})
}
