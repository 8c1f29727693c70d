package mailer

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestNewsOfSwapComesOnce: ann gets a new address between two swaps. She gets each once, and reads its time in her own zone.
func TestNewsOfSwapComesOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		day := time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, 2)
		m := runWith(t, b, "fra", in, h, func(m *Mailer) map[string]bulletinSource { return m.bulletinSources() })
		for i, address := range []string{"old@example.com", "new@example.com"} {
			c := events.Contribution{Node: "osaka-1", Time: time.Now(), Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{
				{Window: events.Window{From: day, Until: day.AddDate(0, 0, 1)}, People: []string{"bob@example.com"}},
			}}}}
			c.Logins.People = []events.Person{{Name: "ann", Role: "operator", Edited: c.Time, Zone: "Asia/Tokyo", Steps: []events.PersonStep{{To: address}}}}
			book, seq, err := store.NewDuties(b).Get(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			f := roster.Facts{Catalog: events.Merge([]events.Contribution{c}), Book: book, Now: c.Time, NewID: address[:3]}
			_, book, err = f.Decide(roster.Actor{Name: "ann"}, roster.Request{Kind: roster.Take, Rota: "ops", From: day.Add(time.Duration(i) * time.Hour), For: time.Hour})
			if err != nil {
				t.Fatal(err)
			}
			if err := b.PutContribution(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			testkit.Eventually(t, "the mailer knows her address", func() bool { return slices.Contains(m.recipients(), address) })
			if err := store.NewDuties(b).Put(t.Context(), book, seq); err != nil {
				t.Fatal(err)
			}
			m.wakeBulletins()
			in.Wait(t, 2*(i+1))
			testkit.Eventually(t, "everything is sent", func() bool { n, err := b.PendingNotices(t.Context()); return err == nil && n == 0 })
		}
		var got []string
		for _, mail := range in.All() {
			got = append(got, mail.To[0])
			parsed := smtptest.Parse(t, mail.Data)
			subject, text := parsed.Get(t, "Subject"), parsed.Text
			if mail.To[0] == "bob@example.com" && !strings.HasPrefix(subject, "ann is on call (ops) from ") {
				t.Errorf("bob's subject doesn't say who takes his turn: %s", subject)
			}
			if mail.To[0] == "old@example.com" && (!strings.Contains(text, "For ann, that is") || !strings.Contains(text, "10:00 (Asia/Tokyo)")) {
				t.Errorf("the time isn't in her zone:\n%s", text)
			}
		}
		slices.Sort(got)
		if want := []string{"bob@example.com", "bob@example.com", "new@example.com", "old@example.com"}; !slices.Equal(got, want) {
			t.Errorf("mails to %q, want %q", got, want)
		}
	})
}
