package mailer

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// telling prepares a mailer that has claimed outages of so many hosts for ago. The returned function notifies the recipients.
func telling(t *testing.T, b *bench, hosts int, ago time.Duration, recipients ...string) (tell func()) {
	t.Helper()
	var all []events.Recipient
	for _, r := range recipients {
		all = append(all, events.Recipient{Address: r})
	}
	catalog := catalogOf(all...)
	b.minority.catalog.Store(&catalog)
	began := time.Now().Add(-ago)
	b.minority.with(func(book *toldBook, _ time.Time) {
		for i := range hosts {
			book.Uncommitted(*undecided(hostDown(i, began)), began.Add(-3*time.Second))
		}
	})
	b.minority.next(t.Context(), began)
	orders := b.minority.next(t.Context(), began.Add(2*time.Second))
	if len(orders) != hosts {
		t.Fatalf("%d orders, want %d", len(orders), hosts)
	}
	return func() { b.minority.notifyAll(t.Context(), orders, func() {}) }
}

func hostDown(i int, now time.Time) events.Outage {
	at := now.Add(-40 * time.Second)
	return outageOf(events.Check{Host: fmt.Sprintf("h%03d.example.com", i), Test: "ssh"}, "r1", events.Opened, at, at)
}

// toldBefore returns the message of another mailer that has notified people of a host.
func toldBefore(i int, to string) events.Told {
	now := time.Now()
	o := hostDown(i, now)
	return events.Told{By: "n7", About: undecided(o).About(), Event: o.ID, Decided: o.Time, Time: now, Recipients: []string{to}}
}

// TestLookAgain: right before a mail, and again before its end, the mailer checks that it may still send it.
func TestLookAgain(t *testing.T) {
	t.Parallel()
	const ops = "ops@example.com"
	told := func(b *bench) {
		b.minority.recordTold(toldBefore(0, ops))
	}
	over := func(b *bench) {
		b.minority.with(func(book *toldBook, now time.Time) {
			book.Committed(undecided(hostDown(0, now)).About(), now)
		})
	}
	for name, c := range map[string]struct {
		ago            time.Duration // when it was claimed
		before, during func(*bench)
		mails          int
	}{
		"nothing has changed":                  {mails: 1},
		"notified by another mailer":           {before: told},
		"notified by another mailer meanwhile": {during: told},
		"committed":                            {before: over},
		"committed meanwhile":                  {during: over},
		"the claim is still valid":             {ago: 45 * time.Second, mails: 1},
		"the claim ends soon":                  {ago: 51 * time.Second},
		"the mailer was frozen":                {ago: 10 * time.Minute},
		"another has claimed it": {before: func(b *bench) {
			x := toldBefore(0, ops)
			x.By, x.Claim = "a", true
			b.minority.recordTold(x)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var b *bench
			in := (&smtptest.Inbox{OnRcpt: func(string) error {
				if c.during != nil {
					c.during(b)
				}
				return nil
			}}).Serve(t)
			conn, err := net.Dial("tcp", in.Addr) // A server that is ended before it has begun never ends.
			if err != nil {
				t.Fatal(err)
			}
			_, _ = conn.Read(make([]byte, 1))
			conn.Close()
			b = newBench(t, in.Addr)
			tell := telling(t, b, 1, c.ago, ops)
			if c.before != nil {
				c.before(b)
			}
			tell()
			if n := len(in.All()); n != c.mails {
				t.Errorf("%d mails, want %d", n, c.mails)
			}
		})
	}
}

// TestHangingChannelsWithoutMajority: nodes that are cut off often reach no service, either. Neither this outage's mails nor the next outage
// wait for that.
func TestHangingChannelsWithoutMajority(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	release := make(chan struct{})
	service := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-release }))
	t.Cleanup(service.Close)
	b := newBench(t, in.Addr, func(o *Options) {
		o.Settings = func(events.Recipient) (events.ChannelSettings, error) {
			return events.ChannelSettings{URL: service.URL}, nil
		}
	})
	to := []string{"zoe@example.com"}
	for i := range 2 * parallel {
		to = append(to, fmt.Sprintf("webhook/%d", i))
	}
	telling(t, b, 1, 0, to...)
	order := told.Order{Uncommitted: *undecided(hostDown(0, time.Now())), Recipients: slices.Sorted(slices.Values(to))}
	mailed, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		b.minority.notifyAll(t.Context(), []told.Order{order}, func() { close(mailed) })
	}()
	<-mailed
	if n := len(in.All()); n != 1 {
		t.Errorf("%d mails, want 1", n)
	}
	select {
	case <-ended:
		t.Error("no service hung")
	default:
	}
	close(release)
	<-ended
}

// TestPoison: if the mail server rejects the name of one check, people are notified of the other outages, and the rejected one
// is tried again later.
func TestPoison(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{OnContent: func(_ string, data []byte) error {
		if bytes.Contains(data, []byte("h007.example.com")) {
			return smtptest.Says(554, "5.7.1 message content rejected")
		}
		return nil
	}}).Serve(t)
	b := newBench(t, in.Addr)
	const hosts = 30
	telling(t, b, hosts, 0, "ops@example.com")()
	if n := named(t, in.All(), "DOWN")["ops@example.com"]; len(n) != hosts-1 {
		t.Errorf("%d hosts named, want %d", len(n), hosts-1)
	}
	now := time.Now()
	b.minority.with(func(book *toldBook, _ time.Time) { // The arbiter repeats it, however long the mails took.
		book.Uncommitted(*undecided(hostDown(7, now)), now)
	})
	var orders []told.Order
	for s := 0; len(orders) == 0 && s < 60; s++ { // The clock goes on as if nothing else took time.
		orders = b.minority.next(t.Context(), now.Add(time.Duration(s)*time.Second))
	}
	if len(orders) != 1 {
		t.Errorf("%d orders more, want the one that was rejected", len(orders))
	}
}

// TestSlowerAndSlower: after each temporary refusal the delay before the next attempt grows.
func TestSlowerAndSlower(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{OnRcpt: func(string) error { return smtptest.Says(450, "greylisted") }}).Serve(t)
	synctest.Test(t, func(t *testing.T) { // Its clock stands still while the mail server answers.
		b := newBench(t, in.Addr)
		telling(t, b, 1, 0, "ops@example.com")()
		now := time.Now()
		for i, after := range []int{4, 6, 9, 11} {
			orders := b.minority.next(t.Context(), now.Add(time.Duration(after)*time.Second))
			if want := i % 2; len(orders) != want {
				t.Fatalf("after %d s: %d orders, want %d", after, len(orders), want)
			}
			b.minority.notifyAll(t.Context(), orders, func() {})
		}
		if n := b.minority.book.Tries(undecided(hostDown(0, now)).About()); n != 3 {
			t.Errorf("tried %d times", n)
		}
	})
}

// TestSentBefore: people whose notification went through the queue aren't notified again when another mailer finds the queue out of
// reach.
func TestSentBefore(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	b := newBench(t, in.Addr)
	notify := telling(t, b, 2, 0, "ops@example.com", "web@example.com")
	n := noticeFor(hostDown(0, time.Now()), "ops@example.com")
	b.bus.deliveries = []events.Delivery{{Notice: n.ID, Outcome: events.Sent, Recipient: n.Recipient}}
	notify()
	checks := map[string]int{}
	for _, got := range in.All() {
		checks[got.To[0]] += len(smtptest.Parse(t, got.Data).Header["X-Dmonitor-Check"])
	}
	if checks["ops@example.com"] != 1 || checks["web@example.com"] != 2 {
		t.Errorf("notified of so many outages: %v", checks)
	}
}
