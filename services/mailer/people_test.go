package mailer

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestWarningsTakeOneStep: a warning for a rota goes to the first step of whoever is on call. Her other steps get none,
// unless their own files ask for warnings.
func TestWarningsTakeOneStep(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		off := []string{"off"}
		team(t, b, func(c *events.Contribution) {
			c.Rotas[0].Turns[1].People = []string{"person/ann"}
			c.Logins.People = []events.Person{{Name: "ann", Role: events.Viewer, Edited: c.Time, Steps: []events.PersonStep{
				{To: "first@example.com"}, {To: "second@example.com"}, {To: "wants@example.com"},
			}}}
		}, events.Recipient{Address: "rota/ops", Warnings: events.WarningsNow}, events.Recipient{Address: "second@example.com", Hosts: off},
			events.Recipient{Address: "wants@example.com", Hosts: off, Warnings: events.WarningsNow})
		f := warnFinding("", time.Now())
		f.Check = ssh
		if _, err := b.PutFinding(t.Context(), f, 0); err != nil {
			t.Fatal(err)
		}
		runWith(t, b, "fra", in, h, (*Mailer).bulletinSources)
		in.Wait(t, 2)
		testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 })
		if all := got(t, in); !slices.Equal(all, []string{"Warning: first", "Warning: wants"}) {
			t.Errorf("%q", all)
		}
	})
}
