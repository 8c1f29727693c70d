package mailer

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// A notice comes out of the queue of a mailer that notifies the same person without the queue. In each order there is one mail.
func TestTwoWaysSendOneMail(t *testing.T) {
	t.Parallel()
	const ops = "ops@example.com"
	for name, c := range map[string]struct{ queueFirst, overlap bool }{
		"from the queue, then without it":          {queueFirst: true},
		"without the queue, then from it":          {},
		"without the queue, while sending from it": {queueFirst: true, overlap: true},
		"from the queue, while sending without it": {overlap: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			reached, proceed := make(chan struct{}), make(chan struct{})
			in := (&smtptest.Inbox{OnData: func(nth int) error {
				if nth == 1 {
					close(reached)
					<-proceed
				}
				return nil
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
				second()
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
				b.minority.awaitClaim(t.Context(), heldNotice{Notice: noticeFor(o, ops)})
				if waited := time.Since(began); waited < c.want || waited > c.want+b.timing.tick {
					t.Errorf("it waited for %v, want %v", waited, c.want)
				}
			})
		})
	}
}
