package mailer

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOperatorsAreWarnedOfALeaverWhoCanStillLogIn(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, now := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), time.Now()
		ann := events.Person{Name: "ann", Role: events.Operator, Edited: now.Add(-time.Hour)}
		ops := events.Recipient{Address: "ops@example.com", Warnings: events.WarningsNow, Operator: true}
		for _, c := range []events.Contribution{
			{Node: "git", Time: now, Logins: events.Logins{Removed: map[string]time.Time{"ann": now.Add(-time.Minute)}}},
			{Node: "osaka-1", Time: now, Logins: events.Logins{People: []events.Person{ann}}, Recipients: []events.Recipient{ops}},
		} {
			if err := b.PutContribution(t.Context(), c); err != nil {
				t.Fatal(err)
			}
		}
		start(t, b, "fra", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		if text := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Text; !strings.Contains(text, "people.d/ann: an apply has removed") {
			t.Errorf("the operator reads:\n%s", text)
		}
	})
}
