package mailer

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/edits"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// editing has real mailers, whose editWatch the test calls with a time of its own.
type editing struct {
	t   *testing.T
	bus *bus.Bus
	in  *smtptest.Inbox
	now time.Time
}

func newEditing(t *testing.T) *editing {
	t.Helper()
	return &editing{t, faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), time.Now()}
}

func (e *editing) start(node string) *editWatch {
	m := runWith(e.t, e.bus, node, e.in, newHook(e.t), func(*Mailer) map[string]bulletinSource { return nil })
	testkit.Eventually(e.t, "the mailer has a configuration", func() bool { return m.catalog.Load() != nil })
	return newEditWatch(m)
}

// write publishes a rota with one person from the node fra, and waits until some mailers have it.
func (e *editing) write(person string, edited time.Time, all ...*editWatch) {
	e.t.Helper()
	c := events.Contribution{Node: "fra", Time: time.Now(), Recipients: []events.Recipient{{Address: "rota/ops", Edited: edited}}}
	c.Rotas = []events.Rota{{Name: "ops", Edited: edited, Turns: []events.Turn{{Days: 7, First: "2020-01-06", At: "09:00", People: []string{person}}}}}
	if err := e.bus.PutContribution(e.t.Context(), c); err != nil {
		e.t.Fatal(err)
	}
	for _, w := range all {
		testkit.Eventually(e.t, "the mailer has the rota", func() bool { return slices.Contains(w.m.recipients(), person) })
	}
}

// after lets some time pass, and calls the mailers.
func (e *editing) after(d time.Duration, all ...*editWatch) {
	e.t.Helper()
	e.now = e.now.Add(d)
	for _, w := range all {
		if _, err := w.run(e.t.Context(), e.now, events.Catalog{}); err != nil {
			e.t.Fatal(err)
		}
	}
}

// wantNews checks whom the record has news for.
func (e *editing) wantNews(want ...string) {
	e.t.Helper()
	r, _, err := store.Edits(e.bus).Get(e.t.Context())
	var got []string
	for _, n := range r.News {
		got = append(got, n.To)
	}
	if err != nil || !slices.Equal(got, want) {
		e.t.Fatalf("news for %q, want %q (%v)", got, want, err)
	}
}

// wantMails checks who has got a mail. A last bulletin shows that the queue has taken all earlier ones.
func (e *editing) wantMails(w *editWatch, want ...string) {
	e.t.Helper()
	if err := w.m.putBulletin(events.Bulletin{Key: "last", Kind: events.BulletinTurn, Title: "last", Time: time.Now()}, "z@example.com"); err != nil {
		e.t.Fatal(err)
	}
	e.in.Wait(e.t, len(want)+1)
	testkit.Eventually(e.t, "everything is sent", func() bool { n, err := e.bus.PendingNotices(e.t.Context()); return err == nil && n == 0 })
	var got []string
	for _, mail := range e.in.All() {
		got = append(got, mail.To[0])
	}
	slices.Sort(got)
	if !slices.Equal(got, append(want, "z@example.com")) {
		e.t.Errorf("mails to %q, want %q", got, want)
	}
}

const annsMail, bobsMail, evesMail = "ann@example.com", "bob@example.com", "eve@example.com"

// Three mailers see a slip that is corrected, and then an edit that stands. Later one more mailer starts.
func TestAnEditIsAnnouncedOnceWhenItHasStood(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEditing(t)
		e.now = e.now.Add(-time.Hour)
		e.write(annsMail, e.now)
		all := []*editWatch{e.start("fra"), e.start("nyc"), e.start("sgp")}
		e.after(0, all...)
		for _, person := range []string{evesMail, annsMail, bobsMail} {
			e.write(person, time.Now(), all...)
			e.after(0, all...)
			e.after(edits.Stands-time.Second, all...)
			e.wantNews()
		}
		e.after(time.Second, all...)
		late := e.start("ams")
		e.after(0, late)
		e.after(edits.Stands, late)
		e.wantNews(annsMail, bobsMail)
		e.wantMails(late, annsMail, bobsMail)
	})
}

// The mailer that stores the news dies before it queues them.
func TestNewsOfAnEditSurviveTheirWriter(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEditing(t)
		e.now = e.now.Add(-time.Hour)
		e.write(annsMail, e.now)
		dies, lives := e.start("fra"), e.start("nyc")
		e.after(0, dies, lives)
		e.write(bobsMail, time.Now(), dies, lives)
		e.after(0, dies, lives)
		if _, err := dies.update(t.Context(), true, e.now.Add(edits.Stands)); err != nil {
			t.Fatal(err)
		}
		e.after(edits.Stands, lives)
		e.wantMails(lives, annsMail, bobsMail)
	})
}

// A node joins with a rota. That is news only if somebody writes the file while the node runs.
func TestAStartIsNoEdit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		for age, want := range map[time.Duration][]string{time.Hour: nil, 0: {annsMail}} {
			e := newEditing(t)
			all := []*editWatch{e.start("nyc"), e.start("fra")}
			e.after(0, all...)
			e.write(annsMail, time.Now().Add(time.Millisecond-age), all...)
			e.after(0, all...)
			e.after(edits.Stands, all...)
			e.wantNews(want...)
		}
	})
}

// Somebody adds a rota while a node of the cluster is stopped, or restarts the node at once. The file's date may be any.
func TestARotaThatComesWithARestartIsNews(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEditing(t)
		old := e.now.Add(-time.Hour)
		e.write(annsMail, old)
		before := e.start("fra")
		e.after(0, before)
		e.after(edits.Stands, before)
		c := events.Contribution{Node: "fra", Time: time.Now()}
		for name, person := range map[string]string{"ops": annsMail, "backup": evesMail} {
			c.Recipients = append(c.Recipients, events.Recipient{Address: "rota/" + name, Edited: old})
			c.Rotas = append(c.Rotas, events.Rota{Name: name, Edited: old, Turns: []events.Turn{{Days: 7, First: "2020-01-06", At: "09:00", People: []string{person}}}})
		}
		if err := e.bus.PutContribution(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		restarted := e.start("fra")
		testkit.Eventually(t, "the mailer has the rota", func() bool { return slices.Contains(restarted.m.recipients(), evesMail) })
		e.after(0, restarted)
		e.after(edits.Stands, restarted)
		e.wantNews(evesMail)
	})
}

// A node starts with the cluster's first rota. That is news only if the cluster knows that the node had none before.
func TestTheFirstRotaComesWithAStart(t *testing.T) {
	for name, c := range map[string]struct{ ranBefore, want []string }{
		"the node restarts":                 {[]string{"fra"}, []string{annsMail}},
		"the cluster is new, or upgraded":   {nil, nil},
		"the node is new, or upgraded last": {[]string{"nyc"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				e := newEditing(t)
				for _, node := range c.ranBefore {
					before := e.start(node)
					e.after(0, before)
					e.after(edits.Stands, before)
				}
				e.write(annsMail, time.Now().Add(-time.Hour))
				w := e.start("fra")
				testkit.Eventually(t, "the mailer has the rota", func() bool { return slices.Contains(w.m.recipients(), annsMail) })
				e.after(0, w)
				e.after(edits.Stands, w)
				e.wantNews(c.want...)
			})
		})
	}
}

// A mailer whose configuration is behind announces nothing.
func TestAnOldCatalogIsNoEdit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEditing(t)
		e.write(annsMail, e.now)
		w := e.start("nyc")
		e.after(0, w)
		w.m.catalog.Store(&events.Catalog{})
		e.after(0, w)
		e.after(edits.Stands, w)
		e.wantNews()

		e.write(bobsMail, time.Now(), w)
		e.after(0, w)
		e.after(edits.Stands, w)
		e.wantNews(annsMail, bobsMail)
	})
}

// The node's files are newer than the backup. After the restore, the next edit counts again.
func TestARestoreIsNoEdit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEditing(t)
		e.write(annsMail, e.now)
		if err := e.bus.Store(t.Context(), events.RecordSubject("rotas", "known"), []byte("restored")); err != nil {
			t.Fatal(err)
		}
		w := e.start("fra")
		e.after(0, w)
		for _, person := range []string{bobsMail, evesMail} {
			e.wantNews()
			e.write(person, time.Now(), w)
			e.after(0, w)
			e.after(edits.Stands, w)
		}
		e.wantNews(bobsMail, evesMail)
	})
}

// While the files stay the same, the bus is asked nothing. A cluster without rotas stores once that it has none, and not at each start.
func TestEditsCostAnIdleNodeNothing(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEditing(t)
		w := e.start("fra")
		e.after(0, w)
		e.after(edits.Stands, w)
		_, once, _ := store.Edits(e.bus).Get(t.Context())
		w = e.start("fra")
		e.after(0, w)
		e.after(edits.Stands, w)
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		next, _ := w.run(ended, e.now, events.Catalog{})
		if _, seq, err := store.Edits(e.bus).Get(t.Context()); once == 0 || seq != once || err != nil || !next.IsZero() {
			t.Errorf("record %d, next look at %v: %v", seq, next, err)
		}
	})
}
