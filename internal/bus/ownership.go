package bus

import (
	"errors"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// ownedFor is for how long after its last extension a process surely owns a message. It is well below ackWait, because the
// owner of a message may start something that takes a moment.
const ownedFor = ackWait - 5*time.Second

// ownership is what a process knows about a message that it is handling: whether another process may have it by now. If a
// process stood still for longer than ackWait (SIGSTOP, a paused virtual machine, a laptop's closed lid), it no longer owns its
// messages, although to the process no time seems to have passed. A lost ownership stays lost, because the process can't know
// whether another one has the message.
type ownership struct {
	mu       sync.Mutex
	extended time.Time // when the message was requested or last extended; the server's clock for it began no sooner
	lost     bool
}

func newOwnership(requested time.Time) *ownership { return &ownership{extended: requested} }

// valid reports whether surely no other process has the message.
func (o *ownership) valid(now time.Time) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.lost = o.lost || now.Sub(o.extended) > ownedFor
	return !o.lost
}

// extend notes that the server is asked now for more time. It returns false if the ownership was lost before.
func (o *ownership) extend(now time.Time) bool {
	if !o.valid(now) {
		return false
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.extended = now
	return true
}

// keepExtending asks the server for more time every few seconds, until stop is called, the ownership is lost, or the limit has
// passed: a handler that hangs for longer loses the message.
func (o *ownership) keepExtending(msg jetstream.Msg, limit time.Duration) (stop func()) {
	until := time.Now().Add(limit)
	var mu sync.Mutex // held during an extension, so that none follows stop
	var timer *time.Timer
	mu.Lock()
	defer mu.Unlock()
	timer = time.AfterFunc(extendEvery, func() {
		mu.Lock()
		defer mu.Unlock()
		now := time.Now()
		if now.Before(until) && o.extend(now) && !errors.Is(msg.InProgress(), jetstream.ErrMsgAlreadyAckd) {
			timer.Reset(extendEvery)
		}
	})
	return func() {
		mu.Lock()
		defer mu.Unlock()
		until = time.Time{}
		timer.Stop()
	}
}
