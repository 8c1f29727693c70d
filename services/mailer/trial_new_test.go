package mailer

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A test that reaches a mailer before its recipient does is delivered all the same, and ends the first steps.
func TestTrialOvertakesItsRecipient(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		in := (&smtptest.Inbox{}).Serve(t)
		start(t, b, "fra", transportTo(t, "smtp://localhost", in.Addr), &testkit.Log{})
		var last events.TrialResult
		testkit.Eventually(t, "the mailer answers", func() bool {
			err := b.RunTrial(t.Context(), events.Trial{By: "ann", Recipients: []string{"new@example.com"}}, []string{"fra"}, func(r events.TrialResult) {
				last = r
				if r.Recipient == "" {
					addRecipients(t, b, "new@example.com")
				}
			})
			return err == nil && last.Recipient != ""
		})
		if last.Failure != "" {
			t.Fatal(last.Failure)
		}
		testkit.Eventually(t, "the first steps are over", func() bool {
			stage, _ := store.NewWelcome(b).Stage(t.Context())
			return stage == store.WelcomeOver
		})
	})
}
