package bus

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Every node writes each pull to its disk, and pulls for notices are short. So a process makes none while the queue is empty. It hears a
// notice when somebody sends it to the queue, and pulls again before the queue has stored it.
//
// From another continent that pull may come too late, and a mailer that is worse placed gets the notice. So in a cluster a process also
// pulls briefly when a round begins.
const (
	// restAfter is how long a process goes on pulling after it has heard a notice, which may be stored only after an election.
	restAfter = 20 * time.Second
	// restFor is how often it asks whether the queue is still empty. That only matters if all processes have missed a notice.
	restFor = 10 * time.Second
)

// rest decides when a process pulls for notices.
type rest struct {
	b     *Bus
	heard atomic.Pointer[time.Time] // when there was last a reason to pull
	round atomic.Bool               // a round has begun since the last pull
	wake  chan struct{}             // has room for one
}

// listen hears the reasons to pull, until stop is called.
func (r *rest) listen() (stop func(), err error) {
	r.wake = make(chan struct{}, 1)
	r.end()
	unsubscribe, err := subscribeAll(
		func() (*Subscription, error) { return r.b.subscribe(events.AllNotices, r.hearNotice) },
		func() (*Subscription, error) { return r.b.subscribe(events.AllConfirm, r.hearRound) },
	)
	if err != nil {
		return nil, err
	}
	forget := r.b.onReconnect(func(missed) { r.end() })
	return func() { forget(); unsubscribe() }, nil
}

func (r *rest) hearNotice(*nats.Msg) error {
	r.end()
	return nil
}

func (r *rest) hearRound(*nats.Msg) error {
	if !r.b.membership.alone() {
		r.round.Store(true)
		r.wakeUp()
	}
	return nil
}

// end makes the process pull for a while.
func (r *rest) end() {
	r.heard.Store(new(time.Now()))
	r.wakeUp()
}

func (r *rest) wakeUp() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// wait returns when the queue may have a notice, or ctx has ended.
func (r *rest) wait(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-r.wake:
		default:
		}
		if r.round.Swap(false) || time.Since(*r.heard.Load()) < restAfter {
			return
		}
		// The question may take long, and no notice must wait for it.
		go func() {
			c, err := r.b.findConsumer(ctx, events.StreamNotices, events.ConsumerSend)
			if err != nil || c.CachedInfo().NumPending > 0 || c.CachedInfo().NumAckPending > 0 {
				r.end()
			}
		}()
		select {
		case <-r.wake:
		case <-ctx.Done():
		case <-time.After(ticker.Until(restFor)):
		}
	}
}
