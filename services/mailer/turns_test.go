package mailer

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestReminderOfTurn: two mailers remind somebody once of a turn, with what is down, and nobody else.
func TestReminderOfTurn(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		now := time.Now()
		begins := now.Add(time.Hour)
		o := outageOf(events.Check{Host: "www.example.com", Test: "ssh"}, "round", events.Opened, now, now)
		if _, err := b.Propose(t.Context(), o, 0); err != nil {
			t.Fatal(err)
		}
		err := b.PutContribution(t.Context(), events.Contribution{
			Node: "osaka-1", Time: now,
			Checks:     []events.Definition{{Check: o.Check, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(time.Minute), Agree: 2}},
			Recipients: []events.Recipient{{Address: "ann@example.com", Hosts: []string{"off"}, TurnReminder: events.Millis(24 * time.Hour)}, {Address: "bob@example.com", Hosts: []string{"off"}}},
			Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{
				{Window: events.Window{From: begins, Until: begins.Add(time.Hour)}, People: []string{"ann@example.com"}, Because: "swapped with bob"},
				{Window: events.Window{From: now.Add(-time.Hour), Until: begins.Add(2 * time.Hour)}, People: []string{"bob@example.com"}},
			}}},
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, node := range []string{"fra", "nyc"} {
			runWith(t, b, node, in, h, func(m *Mailer) map[string]bulletinSource { return m.bulletinSources() })
		}
		m := in.Wait(t, 1)[0]
		mail := smtptest.Parse(t, m.Data)
		if subject := mail.Get(t, "Subject"); m.To[0] != "ann@example.com" || !strings.HasPrefix(subject, "On call (ops) from ") {
			t.Errorf("%s got %q", m.To[0], subject)
		}
		for _, want := range []string{"You are on call (ops) from ", ": swapped with bob.", "Before you: bob@example.com", "After you: bob@example.com", "Down now:\n\n  www.example.com/ssh"} {
			if !strings.Contains(mail.Text, want) {
				t.Errorf("no %q in\n%s", want, mail.Text)
			}
		}
		testkit.Eventually(t, "everything is sent", func() bool { n, err := b.PendingNotices(t.Context()); return err == nil && n == 0 })
		time.Sleep(aWhile)
		if n := len(in.All()); n != 1 {
			t.Errorf("%d mails, want 1", n)
		}
	})
}
