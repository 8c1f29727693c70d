package mailer

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// A notice comes out of the queue of a mailer that notifies the same person without the queue. In each order there is one mail, also
// if the first attempt fails: the queue may not hand the notice out again.
func TestTwoWaysSendOneMail(t *testing.T) {
	t.Parallel()
	const ops = "ops@example.com"
	for name, c := range map[string]struct {
		queueFirst, overlap bool
		reply               error // to the first attempt
	}{
		"from the queue, then without it":               {queueFirst: true},
		"without the queue, then from it":               {},
		"without the queue, while sending from it":      {queueFirst: true, overlap: true},
		"from the queue, while sending without it":      {overlap: true},
		"from the queue, while the other attempt fails": {overlap: true, reply: smtptest.Says(451, "4.3.0 try again")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			reached, proceed := make(chan struct{}), make(chan struct{})
			in := (&smtptest.Inbox{OnData: func(nth int) error {
				if nth > 1 {
					return nil
				}
				close(reached)
				<-proceed
				return c.reply
			}}).Serve(t)
			b := newBench(t, in.Addr)
			first := telling(t, b, 1, 0, ops)
			second := func() {
				n := noticeFor(hostDown(0, time.Now()), ops)
				b.sendAll(t.Context(), []heldNotice{{Notice: n, attempt: 1, taken: time.Now(), task: &fakeTask{}}})
			}
			if c.queueFirst {
				first, second = second, first
			}
			var sending sync.WaitGroup
			sending.Go(first)
			<-reached
			if c.overlap {
				sending.Go(second)
				time.Sleep(100 * time.Millisecond) // That nothing happens can't be waited for.
			}
			close(proceed)
			sending.Wait()
			if !c.overlap {
				b.bus.deliveries = nil // Without a majority they may not be readable.
				second()
			}
			if n := len(in.All()); n != 1 {
				t.Errorf("%d mails, want 1", n)
			}
		})
	}
}

// The notice of an outage has waited for another mailer, and meanwhile the outage has ended. Its mail must not say that it lasts.
func TestDelayedNoticeAsksForTheEnd(t *testing.T) {
	t.Parallel()
	b := newBench(t, "127.0.0.1:1")
	now := time.Now()
	b.bus.failLast, b.bus.last = nil, bus.Committed{Outage: outageOf(ssh, "r1", events.Closed, now, now.Add(time.Second)), Seq: 2}
	n := heldNotice{Notice: noticeFor(outageOf(ssh, "r1", events.Opened, now, now), "ops@example.com"), attempt: 1, delayed: true}
	if ends := b.readEnds(t.Context(), []thread{{notices: []heldNotice{n}}}); len(ends) != 1 {
		t.Errorf("the end is not known: %v", ends)
	}
}

// A notice from the queue waits while another mailer notifies people of its event, but not for ever.
func TestAwaitClaim(t *testing.T) {
	t.Parallel()
	const ops = "ops@example.com"
	for name, c := range map[string]struct {
		claimed  bool
		notified string // after 3 s
		want     time.Duration
	}{
		"nobody has claimed it":      {},
		"its recipient is notified":  {claimed: true, notified: ops, want: 3 * time.Second},
		"only another is notified":   {claimed: true, notified: "web@example.com", want: told.Telling},
		"the other mailer has ended": {claimed: true, want: told.Telling},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBench(t, "127.0.0.1:1")
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				o := hostDown(0, began)
				if claim := toldBefore(0, ops); c.claimed {
					claim.Claim = true
					b.minority.with(func(book *toldBook, now time.Time) { book.Uncommitted(*undecided(o), now) })
					b.minority.recordTold(claim)
				}
				if c.notified != "" {
					time.AfterFunc(3*time.Second, func() { b.minority.recordTold(toldBefore(0, c.notified)) })
				}
				if got := b.minority.awaitClaim(t.Context(), heldNotice{Notice: noticeFor(o, ops)}); got != c.claimed {
					t.Errorf("it reports that it has waited: %v", got)
				}
				if waited := time.Since(began); waited < c.want || waited > c.want+b.timing.tick {
					t.Errorf("it waited for %v, want %v", waited, c.want)
				}
			})
		})
	}
}
