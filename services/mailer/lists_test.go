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

// The operators are notified once of a list of hosts that waits, whatever else changes meanwhile. Others aren't.
func TestOperatorsAreNotifiedOfLists(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		now := time.Now()
		c := events.Contribution{
			Node: "fra", Time: now, Recipients: []events.Recipient{{Address: "ops@example.com", Operator: true}, {Address: "web@example.com"}},
			Lists: []events.GroupList{
				{Group: "db", Source: "hosts", Hosts: 3},
				{Group: "web", Source: "hosts.json", Hosts: 300, Waits: &events.WaitingList{Since: now, Until: now.Add(time.Hour), Hosts: 12, Gone: 288, Of: 300}},
			},
		}
		if err := b.PutContribution(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		m := runWith(t, b, "nyc", in, h, func(m *Mailer) map[string]bulletinSource {
			return map[string]bulletinSource{"lists": m.notifyOfLists}
		})
		mail := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
		if want := "WARNING the list of the group web lacks 288 of 300 hosts"; mail.Get(t, "Subject") != want {
			t.Errorf("subject %q, want %q", mail.Get(t, "Subject"), want)
		}
		for _, want := range []string{"groups.d/web/hosts.json on the node fra lacks 288 of 300 hosts", "\n  dmonitor groups accept web\n"} {
			if !strings.Contains(mail.Text, want) {
				t.Errorf("no %q in\n%s", want, mail.Text)
			}
		}
		c.Lists[1].Waits.Gone = 287
		if err := b.PutContribution(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the change arrives", func() bool { return m.catalog.Load().Lists[1].Waits.Gone == 287 })
		if _, err := m.notifyOfLists(t.Context(), now, *m.catalog.Load()); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "everything is sent", func() bool { n, err := b.PendingNotices(t.Context()); return err == nil && n == 0 })
		if all := in.All(); len(all) != 1 || all[0].To[0] != "ops@example.com" {
			t.Errorf("%d mails, the first to %q", len(all), all[0].To)
		}
	})
}
