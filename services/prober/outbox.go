package prober

import (
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// gather is how long a result may wait for others. Each message on its own wakes every member of the bus several times, which
// costs more than all that happens to the message. Messages that come together wake them once. All nodes send at the same moments.
const gather = 500 * time.Millisecond

// seldom is the interval from which the results of a check can wait for the next presence, a second at most. They travel in its packet.
const seldom = 10 * time.Second

// urgency is how long a result may wait.
type urgency int

const (
	news      urgency = iota // not at all
	repeated                 // for others, if there are many
	unhurried                // for flush, which is called with each presence
)

// together is how many results wait at most. Checks that become due while hundreds are sent start late.
const together = 64

// outbox sends results. Those that only repeat what is known wait for others, if there are many. The results of a check keep
// their order.
type outbox struct {
	send func(events.Result)

	mu      sync.Mutex // guards what follows
	waiting []events.Result
	latest  time.Time // when the latest result came
	timed   bool      // a timer will send what waits
	closed  bool      // nothing may wait any more
}

// put sends a result, now or later.
func (b *outbox) put(r events.Result, u urgency, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock() // also while sending, because of the order
	many := now.Sub(b.latest) < gather
	b.latest = now
	if (u == unhurried || u == repeated && many) && !b.closed {
		b.waiting = append(b.waiting, r)
		if u == repeated && !b.timed {
			b.timed = true
			time.AfterFunc(ticker.Until(gather), b.flush)
		}
		if len(b.waiting) >= together {
			b.sendWaiting()
		}
		return
	}
	if r.Confirms != "" {
		b.drop(r.Check)
	}
	if slices.ContainsFunc(b.waiting, func(w events.Result) bool { return w.Check == r.Check }) {
		b.sendWaiting()
	}
	b.send(r)
}

// confirm must be called when an arbiter asks for a confirmation. A result from before that is no vote, and would be one if it
// arrived now. The confirmation replaces it.
func (b *outbox) confirm(c events.Check) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.drop(c)
}

func (b *outbox) drop(c events.Check) {
	b.waiting = slices.DeleteFunc(b.waiting, func(r events.Result) bool { return r.Check == c })
}

func (b *outbox) flush() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sendWaiting()
}

func (b *outbox) sendWaiting() {
	for _, r := range b.waiting {
		b.send(r)
	}
	clear(b.waiting)
	b.waiting, b.timed = b.waiting[:0], false
}

// close sends what waits. From now on nothing does.
func (b *outbox) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	b.sendWaiting()
}
