package mailer

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
)

func TestMayBeSuperseded(t *testing.T) {
	t.Parallel()
	n := freshNotice("ops@example.com")
	at := func(seconds int) time.Time { return n.Outage.Time.Add(time.Duration(seconds) * time.Second) }
	waited := n
	waited.Waited = &events.Waited{Round: 1}
	for name, c := range map[string]struct {
		task    *bus.Task
		restart time.Time
		want    bool
	}{
		"a new notice":            {&bus.Task{Notice: n, Attempt: 1, Queued: at(1)}, at(-1), false},
		"delivered again":         {&bus.Task{Notice: n, Attempt: 2, Queued: at(1)}, at(-1), true},
		"it has waited":           {&bus.Task{Notice: waited, Attempt: 1, Queued: at(1)}, at(-1), true},
		"a member has come back":  {&bus.Task{Notice: n, Attempt: 1, Queued: at(5)}, at(4), true},
		"queued long after event": {&bus.Task{Notice: n, Attempt: 1, Queued: at(21)}, at(-1), true},
	} {
		if got := mayBeSuperseded(c.task, c.restart, 20*time.Second); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// TestBusIsKilled: a bus that was killed together with its mailer has forgotten which notices it had, and delivers the event
// again.
func TestBusIsKilled(t *testing.T) {
	t.Parallel()
	b, in := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t)
	addRecipients(t, b, "ops@example.com")
	stop := start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
	now := time.Now()
	o := outageOf(ssh, "r1", events.Opened, now, now)
	commit(t, b, o, 0)
	testkit.Eventually(t, "it is sent", func() bool { return len(deliveries(t, b)) == 1 })
	stop()
	again := noticeFor(o, "ops@example.com")
	if err := b.Publish(&again); err != nil { // without the id by which the queue would know it
		t.Fatal(err)
	}
	testkit.Eventually(t, "it is queued again", func() bool { return pending(t, b) == 1 })
	start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
	testkit.Eventually(t, "it is done with", func() bool { return pending(t, b) == 0 })
	if n := len(in.All()); n != 1 {
		t.Errorf("%d mails", n)
	}
}

// electingLogs is a bus whose logs have no leader for some searches.
type electingLogs struct {
	*bus.Bus
	failures atomic.Int32
}

func (b *electingLogs) FindNotice(ctx context.Context, notice string) (bus.Found, error) {
	if b.failures.Add(-1) >= 0 {
		return bus.Found{}, errDown
	}
	return b.Bus.FindNotice(ctx, notice)
}

// TestQueuedAgainAfterRestart: the queue has forgotten a notice that was sent, and accepts it again while the log of deliveries
// has no leader. It is sent again only if the log stays without one.
func TestQueuedAgainAfterRestart(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		failures int32
		election time.Duration
		mails    int
	}{
		"a leader is elected":  {3, testkit.Patience, 0},
		"no leader is elected": {1 << 30, time.Millisecond, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, in := &electingLogs{Bus: bustest.New(t, 1).Bus(0)}, (&smtptest.Inbox{}).Serve(t)
			b.failures.Store(c.failures)
			n := freshNotice("ops@example.com")
			d := announcementOf(&n).delivery(n)
			d.Outcome, d.Time, d.Attempts, d.By = events.Sent, time.Now().UTC(), 1, "mailer-2"
			if err := errors.Join(b.PutDelivery(t.Context(), d), b.PutNotice(t.Context(), n)); err != nil {
				t.Fatal(err)
			}
			times := quick()
			times.election = c.election
			m := newMailer(b, Options{Node: "mailer-1", From: "dmonitor@example.com"}, transportTo(t, "smtp://localhost", in.Addr), times)
			ctx, stop := context.WithCancel(t.Context())
			ended := make(chan error)
			go func() { ended <- m.sendQueued(ctx) }()
			defer func() { stop(); <-ended }()
			testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b.Bus) == 0 })
			if got := len(in.All()); got != c.mails {
				t.Errorf("%d mails, want %d", got, c.mails)
			}
			m.minority.with(func(*toldBook, time.Time) {
				if got := m.minority.unread.queued[n.Outage.ID].Recipients; len(got) != 1 || got[0] != n.Recipient {
					t.Errorf("the mailer remembers that it has taken the notices of %v, want %s", got, n.Recipient)
				}
			})
		})
	}
}
