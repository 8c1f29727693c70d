package mailer

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOperatorsAreWarnedOfAPagesMailAccount(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		in := (&smtptest.Inbox{}).Serve(t)
		since := time.Now().Add(-time.Minute).Truncate(time.Second)
		c := events.Contribution{Node: "git", Time: since, Recipients: []events.Recipient{{Address: "ops@example.com", Warnings: events.WarningsNow, Operator: true}}}
		for page, f := range map[string]subscriber.Failure{"shop": {Since: since, Text: "535", Certain: true}, "restarts": {Since: since}, "works": {}} {
			c.Pages = append(c.Pages, events.StatusPage{
				Name: page, Title: page, Components: []events.Component{{Name: "Web"}},
				Mail: &events.PageMail{SMTPURL: "smtp://" + in.Addr, From: "status@example.com", PerMinute: 30},
			})
			if err := store.NewSubscribers(b, nil).Mailing(page).Put(t.Context(), subscriber.Mailing{Failure: f}, 0); err != nil {
				t.Fatal(err)
			}
		}
		if err := b.PutContribution(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		start(t, b, "fra", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		text := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Text
		if !strings.Contains(text, "shop can't send mail to its subscribers: 535") || strings.Count(text, "status page") != 1 {
			t.Errorf("the operator reads:\n%s", text)
		}
	})
}
