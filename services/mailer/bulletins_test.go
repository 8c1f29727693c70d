package mailer

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// runWith runs a mailer with these sources of bulletins until the test ends.
func runWith(t *testing.T, b *bus.Bus, node string, in *smtptest.Inbox, h *hook, sources func(*Mailer) map[string]bulletinSource) *Mailer {
	t.Helper()
	o := Options{Node: node, From: "dmonitor@example.com", Page: "https://monitor.example.com", Log: zerolog.New(&testkit.Log{})}
	h.to(t, nil)(&o)
	m := newMailer(b, o, transportTo(t, "smtp://localhost", in.Addr), defaultTiming)
	m.bulletins = sources(m)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- m.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("mailer %s: %v", node, err)
		}
	})
	return m
}

// TestBulletinReachesEachOnce: two mailers write the same bulletins again and again, and one fails at first. Everybody gets each once: by
// mail, through a channel, for a rota, and in their hours.
func TestBulletinReachesEachOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		now := time.Now()
		opens := now.Add(4 * defaultTiming.bulletin)
		err := b.PutContribution(t.Context(), events.Contribution{
			Node: "osaka-1", Time: now,
			Recipients: []events.Recipient{
				{Address: "desk@example.com", When: []events.Window{{From: opens, Until: now.Add(time.Hour)}}, After: events.Millis(time.Hour)},
				{Address: "gone@example.com", When: []events.Window{{From: now.Add(-2 * time.Hour), Until: now.Add(-time.Hour)}}},
				{Address: "ops@example.com"},
				{Address: "rota/ops"},
				{Address: "webhook/tickets"},
			},
			Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{{Window: events.Window{From: now.Add(-time.Hour), Until: now.Add(time.Hour)}, People: []string{"ann@example.com", "ops@example.com"}}}}},
		})
		if err != nil {
			t.Fatal(err)
		}
		digest := events.Bulletin{Key: "digest-1", Kind: events.BulletinDigest, Title: "Warnings: 1 new", Text: "New:\n\n  www/https  expires\n", Time: now}
		var calls atomic.Int32
		sources := func(m *Mailer) map[string]bulletinSource {
			return map[string]bulletinSource{"digests": func(_ context.Context, now time.Time, c events.Catalog) (time.Time, error) {
				if calls.Add(1) < 3 {
					return time.Time{}, errors.New("the log can't be read")
				}
				var errs []error
				for _, r := range c.Recipients {
					errs = append(errs, m.putBulletin(digest, r.Address))
				}
				return now.Add(100 * time.Millisecond), errors.Join(errs...)
			}}
		}
		for _, node := range []string{"fra", "nyc"} {
			runWith(t, b, node, in, h, sources)
		}
		var got []string
		for _, m := range in.Wait(t, 3) {
			mail := smtptest.Parse(t, m.Data)
			got = append(got, m.To[0]+" "+mail.Get(t, "Subject"))
			if early := time.Until(opens); m.To[0] == "desk@example.com" && early > 0 {
				t.Errorf("desk@example.com got it %v before its hours", early)
			}
			if !strings.Contains(mail.Text, "\n  www/https  expires\n") {
				t.Errorf("the text is\n%s", mail.Text)
			}
		}
		if said := h.wait(t, 1); said[0] != "DIGEST" || h.all()[0].Kind != "digest" || !strings.Contains(h.all()[0].Text, "www/https") {
			t.Errorf("the channel got %+v", h.all()[0])
		}
		n := calls.Load()
		testkit.Eventually(t, "later calls, which queue nothing", func() bool { return calls.Load() > n+6 })
		testkit.Eventually(t, "everything is sent", func() bool { n, err := b.PendingNotices(t.Context()); return err == nil && n == 0 })
		want := []string{"ann@example.com Warnings: 1 new", "desk@example.com Warnings: 1 new", "ops@example.com Warnings: 1 new"}
		if slices.Sort(got); !slices.Equal(got, want) || len(in.All()) != 3 || len(h.all()) != 1 {
			t.Errorf("got %q, and %d mails and %d messages in all", got, len(in.All()), len(h.all()))
		}
		var keys []string
		err = b.Deliveries(t.Context(), time.Time{}, func(d events.Delivery) error { keys = append(keys, d.Bulletin); return nil })
		if err != nil || !slices.Equal(keys, []string{"digest-1", "digest-1", "digest-1", "digest-1"}) {
			t.Errorf("%v; deliveries of %q", err, keys)
		}
	})
}

// TestBulletinsInAStorm: thousands of new warnings don't make each mailer read all of them again and again.
func TestBulletinsInAStorm(t *testing.T) {
	t.Parallel()
	m, _ := idle(t, nil, "127.0.0.1:1")
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		calls := 0
		m.catalog.Store(&events.Catalog{})
		m.configured = make(chan struct{}, 1)
		m.bulletins = map[string]bulletinSource{"tests": func(context.Context, time.Time, events.Catalog) (time.Time, error) {
			calls++
			return time.Time{}, nil
		}}
		ended := make(chan error)
		go func() { ended <- m.runBulletins(ctx) }()
		for range 1000 {
			m.wakeBulletins()
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(5 * time.Second)
		cancel()
		if err := <-ended; err != nil || calls < 2 || calls > 15 {
			t.Errorf("%d calls, %v", calls, err)
		}
	})
}

// setClock is the clock of a machine that somebody sets.
type setClock struct{ by atomic.Int64 }

func (c *setClock) Ahead() time.Duration { return -time.Duration(c.by.Load()) }
func (*setClock) Unsettled() bool        { return false }
func (*setClock) Confirmed() bool        { return true }

func TestABulletinIsOnTimeAfterTheClockWasSetForward(t *testing.T) {
	t.Parallel()
	m, _ := idle(t, nil, "127.0.0.1:1")
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		var clock setClock
		var calls atomic.Int32
		morning := time.Now().Round(0).Add(8 * time.Hour)
		m.clock = &clock
		m.catalog.Store(&events.Catalog{})
		m.configured = make(chan struct{}, 1)
		m.bulletins = map[string]bulletinSource{"digests": func(context.Context, time.Time, events.Catalog) (time.Time, error) {
			calls.Add(1)
			return morning.AddDate(0, 0, int(calls.Load())-1), nil
		}}
		ended := make(chan error)
		go func() { ended <- m.runBulletins(ctx) }()
		time.Sleep(time.Second)
		clock.by.Store(int64(8 * time.Hour))
		time.Sleep(2 * time.Minute)
		cancel()
		if err := <-ended; err != nil || calls.Load() != 2 {
			t.Errorf("%d calls, %v; want one at the start, and one in the morning", calls.Load(), err)
		}
	})
}
