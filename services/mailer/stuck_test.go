package mailer

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// An event may be committed while its notices can't be queued, because the queue's copies are on other members than the log's.
// Then people are notified as if it could not be committed, and not again when it can be queued at last.
func TestCommittedButNotQueued(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	reports := &reported{}
	b := newBench(t, in.Addr, func(o *Options) { o.Problems = reports })
	b.timing.call, b.timing.stuck = 20*time.Millisecond, 150*time.Millisecond
	catalog := catalogOf(events.Recipient{Address: "ops@example.com"})
	b.bus.catalog = catalog
	b.minority.catalog.Store(&catalog)
	b.bus.failPut = func(string) error { return errDown }
	o := bus.Committed{Outage: outageOf(ssh, "r1", events.Opened, time.Now(), time.Now()), Seq: 1}
	said := func() (all []*events.Uncommitted) {
		for _, m := range b.bus.published {
			if u, ok := m.(*events.Uncommitted); ok {
				all = append(all, u)
			}
		}
		return all
	}

	// The mailer receives the commit as usual.
	b.minority.with(func(book *toldBook, now time.Time) { book.Committed(announcement{outage: &o.Outage}.about(), now) })
	began := time.Now()
	for len(said()) == 0 {
		if err := b.fanOut(t.Context(), o); err == nil {
			t.Fatal("fanned out, though nothing could be queued")
		}
		if time.Since(began) > time.Minute {
			t.Fatal("the mailer never reports that it can't be queued")
		}
	}
	if waited := time.Since(began); waited < b.timing.stuck {
		t.Errorf("said after %v, want %v at least", waited, b.timing.stuck)
	}
	testkit.Eventually(t, "people are notified", func() bool {
		u := *said()[len(said())-1]
		b.minority.with(func(book *toldBook, now time.Time) { book.Uncommitted(u, now) })
		orders := b.minority.next(t.Context(), time.Now())
		if len(orders) == 0 {
			_ = b.fanOut(t.Context(), o) // which publishes the event again
			return false
		}
		b.minority.notifyAll(t.Context(), orders, func() {})
		return true
	})
	if p, ok := reports.get(queueProblem); !ok || !p.Urgent || !strings.Contains(p.Text, errDown.Error()) {
		t.Errorf("reported %+v", p)
	}
	got := in.Wait(t, 1)
	if subject := smtptest.Parse(t, got[0].Data).Get(t, "Subject"); !strings.Contains(subject, "sent without a majority") {
		t.Errorf("subject %q", subject)
	}

	b.bus.failPut = nil
	b.bus.put = nil
	if err := b.fanOut(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	if len(b.bus.put) > 0 {
		t.Errorf("queued again for %q", b.bus.put)
	}
	if d := b.bus.deliveries; len(d) != 1 || !slices.Contains([]string{d[0].Recipient}, "ops@example.com") {
		t.Errorf("recorded %+v", d)
	}
	if len(b.minority.waiting) > 0 {
		t.Errorf("still waiting: %v", b.minority.waiting)
	}
	if _, ok := reports.get(queueProblem); ok {
		t.Error("it is still reported")
	}
}

// The notices may be queued early, while the usual fan-out fails for a long time because nobody knows who is to be notified.
// Then only those are notified without the queue who were not notified through it.
func TestQueuedEarlyButNotFannedOut(t *testing.T) {
	t.Parallel()
	b := newBench(t, "127.0.0.1:1")
	b.timing.call, b.timing.stuck = time.Millisecond, 0
	catalog := catalogOf(events.Recipient{Address: "db@example.com"}, events.Recipient{Address: "ops@example.com"})
	b.minority.catalog.Store(&catalog)
	b.bus.failRead = errDown
	o := bus.Committed{Outage: outageOf(ssh, "r1", events.Opened, time.Now(), time.Now()), Seq: 1}
	sent := events.Delivery{Outcome: events.Sent, Outage: o.Outage.Outage, Event: o.Event, Recipient: "Ops@example.com"}
	b.minority.with(func(_ *toldBook, now time.Time) { b.minority.unread.delivered(sent, now) })
	if err := b.fanOut(t.Context(), o); err == nil {
		t.Fatal("fanned out, though nobody knows the recipients")
	}
	u, ok := b.bus.published[len(b.bus.published)-1].(*events.Uncommitted)
	if !ok {
		t.Fatalf("published %+v", b.bus.published)
	}
	u.Since = time.Now().Add(-time.Hour)
	late := time.Now().Add(-time.Minute) // when the mailer received it, so that people have to be notified now
	b.minority.with(func(book *toldBook, now time.Time) { book.Uncommitted(*u, late); book.Uncommitted(*u, now) })
	orders := b.minority.next(t.Context(), time.Now())
	if len(orders) == 0 { // The first time it only claims the event.
		orders = b.minority.next(t.Context(), time.Now().Add(2*told.Settle))
	}
	if len(orders) != 1 || !slices.Equal(orders[0].Recipients, []string{"db@example.com"}) {
		t.Errorf("got %+v, want one order for db@example.com", orders)
	}
}

// No mailer can read an event that was committed in the last moment before the majority was lost. The mailers that received the
// commit notify people, except those whose notices a mailer has taken out of the queue.
func TestCommittedButNotRead(t *testing.T) {
	t.Parallel()
	b := newBench(t, "127.0.0.1:1")
	b.timing.stuck = 10 * time.Millisecond
	catalog := catalogOf(events.Recipient{Address: "ops@example.com"})
	b.bus.catalog = catalog
	b.minority.catalog.Store(&catalog)
	unread, queued := outageOf(ssh, "r1", events.Opened, time.Now(), time.Now()), outageOf(events.Check{Host: "b", Test: "ssh"}, "r2", events.Opened, time.Now(), time.Now())
	// The mailer that queued this one is gone, but somebody was notified by another one.
	sent := outageOf(events.Check{Host: "c", Test: "ssh"}, "r3", events.Opened, time.Now(), time.Now())
	delivery := events.Delivery{Outcome: events.Sent, Outage: sent.Outage, Event: sent.Event}
	b.minority.with(func(_ *toldBook, now time.Time) {
		b.minority.unread.committed(sent, now)
		b.minority.unread.delivered(delivery, now)
		b.minority.unread.committed(sent, now) // as read in a copy of the log
	})
	// Two more events don't count: one that was stored before this mailer could receive who is notified, and one of an outage
	// whose end is in the queue.
	before, ended := outageOf(events.Check{Host: "d", Test: "ssh"}, "r4", events.Opened, time.Now(), time.Now()), outageOf(events.Check{Host: "e", Test: "ssh"}, "r5", events.Opened, time.Now(), time.Now())
	b.minority.stored(bus.Committed{Outage: before, Stored: time.Now()})
	b.minority.with(func(_ *toldBook, now time.Time) { b.minority.unread.listensSince = now })
	b.minority.stored(bus.Committed{Outage: before, Stored: time.Now().Add(-time.Second)})
	b.minority.stored(bus.Committed{Outage: ended, Stored: time.Now().Add(time.Millisecond)})
	b.minority.with(func(_ *toldBook, now time.Time) {
		b.minority.unread.delivered(events.Delivery{Outcome: events.Sent, Outage: ended.Outage, Event: events.Closed}, now)
	})
	// Nor do two that other mailers have read: they notified nobody on purpose, or only of the flapping.
	for i, r := range []events.Remark{{Kind: events.Suppressed, Event: events.Opened}, {Kind: events.Flapping}} {
		o := outageOf(events.Check{Host: "f", Test: "ssh"}, fmt.Sprint("r", 6+i), events.Opened, time.Now(), time.Now())
		r.Outage = o.Outage
		b.minority.with(func(_ *toldBook, now time.Time) { b.minority.unread.committed(o, now) })
		b.minority.remark(r)
		b.minority.with(func(_ *toldBook, now time.Time) { b.minority.unread.committed(o, now) }) // as read in a copy of the log
	}
	for _, o := range []events.Outage{unread, queued} {
		b.minority.with(func(_ *toldBook, now time.Time) { b.minority.unread.committed(o, now) })
	}
	taken := noticeFor(queued, "ops@example.com")
	b.minority.taken(&taken)
	if err := b.fanOut(t.Context(), bus.Committed{Outage: queued, Seq: 2}); err != nil {
		t.Fatal(err)
	}
	said := func() (all []string) {
		for _, m := range b.bus.published {
			if u, ok := m.(*events.Uncommitted); ok {
				all = append(all, u.Outage.ID)
			}
		}
		return all
	}
	time.Sleep(2 * b.timing.stuck)
	b.minority.notifyOfUnread(t.Context())
	if got := said(); len(got) > 0 {
		t.Errorf("with a majority, said to be uncommitted: %v", got)
	}
	for _, majority := range []error{errDown, nil, errDown} { // The others are asked first, each time that the majority is lost.
		b.bus.failRead = majority
		b.minority.notifyOfUnread(t.Context())
	}
	if got := said(); len(got) > 0 {
		t.Errorf("before anybody could answer, said to be uncommitted: %v", got)
	}
	b.minority.notifyOfUnread(t.Context())
	if got := said(); !slices.Equal(got, []string{unread.ID}) {
		t.Errorf("said to be uncommitted: %v, want %s", got, unread.ID)
	}
	// Another mailer, which knows only that it was committed, learns whose notices this one has taken.
	b.minority.answerQueued(t.Context(), events.ToldAsk{By: "n9", About: announcement{outage: &queued}.about()})
	testkit.Eventually(t, "an answer", func() bool {
		b.bus.mu.Lock()
		defer b.bus.mu.Unlock()
		last, ok := b.bus.published[len(b.bus.published)-1].(*events.Told)
		return ok && last.Event == queued.ID && slices.Contains(last.Recipients, "ops@example.com")
	})
}

// The notices of an event are queued, and the majority is lost before a mailer has taken all of them. People whose notices nobody has
// are notified without the queue.
func TestQueuedButNotTaken(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ commitArrives, old bool }{
		"the commit arrives first":    {commitArrives: true},
		"only the log hands it out":   {},
		"it is older than the mailer": {old: true}, // Other mailers have received it, and ask this one.
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			queuedButNotTaken(t, c.commitArrives, c.old)
		})
	}
}

func queuedButNotTaken(t *testing.T, commitArrives, old bool) {
	b := newBench(t, "127.0.0.1:1")
	b.timing.stuck = 0
	catalog := catalogOf(events.Recipient{Address: "ops@example.com"}, events.Recipient{Address: "web@example.com"})
	b.bus.catalog = catalog
	b.minority.catalog.Store(&catalog)
	o := outageOf(ssh, "r1", events.Opened, time.Now(), time.Now())
	b.minority.with(func(_ *toldBook, now time.Time) {
		b.minority.unread.listensSince = o.Time.Add(-time.Minute)
		if old {
			b.minority.unread.listensSince = o.Time.Add(time.Minute)
		}
		if commitArrives {
			b.minority.unread.committed(o, now)
		}
	})
	if err := b.fanOut(t.Context(), bus.Committed{Outage: o, Seq: 1}); err != nil {
		t.Fatal(err)
	}
	taken := noticeFor(o, "web@example.com")
	b.minority.taken(&taken)
	b.bus.failRead = errDown
	for range 2 { // The others are asked first.
		b.minority.notifyOfUnread(t.Context())
	}
	said := slices.ContainsFunc(b.bus.published, func(m events.Message) bool {
		u, ok := m.(*events.Uncommitted)
		return ok && u.Outage.ID == o.ID
	})
	if said == old {
		t.Fatalf("the event is said to be uncommitted: %v: %+v", said, b.bus.published)
	}
	b.minority.answerQueued(t.Context(), events.ToldAsk{By: "n9", About: announcement{outage: &o}.about()})
	var answer *events.Told
	testkit.Eventually(t, "an answer", func() (ok bool) {
		b.bus.mu.Lock()
		defer b.bus.mu.Unlock()
		if n := len(b.bus.published); n > 0 {
			answer, ok = b.bus.published[n-1].(*events.Told)
		}
		return ok
	})
	if !slices.Equal(answer.Recipients, []string{"web@example.com"}) {
		t.Errorf("no other mailer needs to notify %v, want only web@example.com", answer.Recipients)
	}
}
