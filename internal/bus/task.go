package bus

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/progress"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A Task is a notice that this process is handling. No other process gets it as long as this one runs and is connected: it asks
// the queue for more time every few seconds (see Held). Done, Postpone or Retry ends the task.
type Task struct {
	events.Notice
	Attempt int       // 1 for the first
	Queued  time.Time // when it was put into the queue, by the clock of the queue's leader

	msg       jetstream.Msg
	ownership *ownership
	settled   atomic.Bool
	turn      *turn
	place     uint64
	bus       *Bus
	consuming context.Context // ends when this process takes no more notices
	lingers   atomic.Bool     // it is postponed, and its removal has to wait for the next round
}

// turn decides which process gets the next notice. A process that has just put one back comes last, until it is done with one
// or lastFor is over. Otherwise the notice would come back to the same process again and again: a pull lasts as long as the usual delay,
// so when the delay ends, the oldest pull is from the process that put the notice back.
type turn struct {
	rank      func() int
	diskFault func() error
	putBack   atomic.Pointer[time.Time] // nil: it has been done with a notice since
}

const (
	lastRank = 9         // the server's limit
	lastFor  = time.Hour // longer than any delay of a notice
)

func (t *turn) goLast() { t.putBack.Store(new(time.Now())) }

// order returns the priority of a pull. The server serves the lowest first.
func (t *turn) order(now time.Time) uint8 {
	if at := t.putBack.Load(); at != nil && now.Sub(*at) < lastFor {
		return lastRank
	}
	if t.diskFault() != nil { // It has to read everything from other members.
		return lastRank - 1
	}
	return uint8(min(max(t.rank(), 0), lastRank-1))
}

// senders is the group of all pulls for notices. The server requires a group if pulls have priorities.
const senders = "senders"

// stepBack is how much later than requested a notice comes back, at least; it may be up to twice that. By then, this process
// has no pulls left that it made with the usual priority.
const stepBack = time.Second

// Done removes the notice from the queue, and returns nil when the queue has confirmed that. It tries until ctx ends, or for 30 s
// if ctx has no deadline: if a notice was sent and stays in the queue, it is sent again. If many tasks end at once, it first waits for its
// turn.
func (t *Task) Done(ctx context.Context) error {
	t.settled.Store(true)
	t.turn.putBack.Store(nil)
	if err := t.remove(ctx); err != nil {
		return fmt.Errorf("take notification %s out of the queue: %w", t.ID, err)
	}
	return nil
}

// Postpone stores a record of the notice, and then removes it from the queue. If this process dies in between, the notice comes
// again, and FindNotice reports the record. Unless the notice only waits for its time, this mailer gets the next one after all
// others. If Postpone returns an error, there is no record, and the notice is still a task of this process.
func (t *Task) Postpone(ctx context.Context, w events.Waiting) error {
	if err := t.bus.PutWaiting(ctx, w); err != nil {
		return err
	}
	t.settled.Store(true)
	if w.For != events.ForTime {
		t.turn.goLast()
	}
	if t.bus.removals.tryJoin(t) {
		t.warnIfStillQueued(t.acknowledge(ctx))
	} else {
		t.lingers.Store(true)
	}
	return nil
}

// Place returns the notice's place in the queue. If a notice is queued again, it gets a higher one.
func (t *Task) Place() uint64 { return t.place }

// Retry puts the notice back. A mailer gets it at once, or, if there is a delay, a second or two after the delay. With a delay of
// at least five seconds (pullWait), other mailers get it first.
//
// If this process doesn't hold the notice any more, Retry does nothing: the notice comes again by itself, and another process may
// be sending it.
func (t *Task) Retry(delay time.Duration) error {
	t.settled.Store(true)
	if !t.Held() {
		return nil
	}
	t.turn.goLast()
	if delay > 0 {
		delay += stepBack + rand.N(stepBack)
	}
	if err := t.msg.NakWithDelay(delay); err != nil {
		return fmt.Errorf("put notification %s back: %w", t.ID, err)
	}
	return nil
}

// Held reports whether certainly no other process has the notice. It is false after this process was frozen for long. Call it
// just before you do anything that can't be undone.
func (t *Task) Held() bool { return t.ownership.valid(time.Now()) }

// pullMost limits the notices that one pull requests.
const pullMost = 100

// ConsumeNotices calls handle for queued notices, each in a goroutine of its own, up to a number at the same time. handle ends the task with
// Done, Postpone or Retry; otherwise the notice comes again after a growing delay. ConsumeNotices blocks until ctx ends and the last handle
// has returned; handle's context ends with it.
//
// Each notice goes to one of all processes that call it. Of those that are ready, one with the lowest rank gets it.
// Ranks go from 0 to 8, and higher ones count as 8. A new rank takes effect within five seconds.
func (b *Bus) ConsumeNotices(ctx context.Context, parallel int, rank func() int, handle func(context.Context, *Task)) error {
	h := slots{free: make(chan struct{}, max(parallel, 1)), turn: turn{rank: rank, diskFault: b.membership.diskFault}}
	idle := rest{b: b}
	stop, err := idle.listen()
	if err != nil {
		return err
	}
	defer stop()
	err = b.keepPulling(ctx, consumerOf(events.StreamNotices, events.ConsumerSend), func(ctx context.Context, _ jetstream.Consumer) error {
		idle.wait(ctx)
		return b.pullNotices(ctx, &h, handle)
	})
	h.busy.Wait()
	return err
}

// slots are the places for notices that one caller of ConsumeNotices can handle at the same time.
type slots struct {
	free chan struct{} // full when no slot is free
	busy sync.WaitGroup
	turn turn
}

// reserve waits for a free slot and reserves it, and as many more as are free, up to most.
func (h *slots) reserve(ctx context.Context, most int) int {
	select {
	case h.free <- struct{}{}:
	case <-ctx.Done():
		return 0
	}
	n := 1
	for n < most && h.tryReserve() {
		n++
	}
	return n
}

// tryReserve reserves a slot, and reports whether one was free.
func (h *slots) tryReserve() bool {
	select {
	case h.free <- struct{}{}:
		return true
	default:
		return false
	}
}

// pullNotices requests a notice for each free slot, and handles them as they arrive. It is no error if fewer arrive within
// pullWait.
func (b *Bus) pullNotices(ctx context.Context, h *slots, handle func(context.Context, *Task)) error {
	n := h.reserve(ctx, min(cap(h.free), pullMost))
	defer func() {
		for range n {
			<-h.free
		}
	}()
	if n == 0 {
		return nil // ctx has ended
	}
	pull, err := b.askForNotices(n, h.turn.order(time.Now()))
	if err != nil {
		return err
	}
	useSlot := func(msg jetstream.Msg) {
		h.busy.Go(func() {
			defer func() { <-h.free }()
			own := newOwnership(pull.asked)
			if time.Since(pull.asked) > pullWait && own.extend(time.Now()) { // The first regular extension might come too late.
				_ = msg.InProgress()
			}
			defer own.keepExtending(msg, extendNoticeFor)()
			b.handTask(ctx, msg, own, &h.turn, handle)
		})
	}
	defer h.busy.Go(func() { pull.finish(ctx, h, useSlot) })
	for ; n > 0; n-- {
		msg, err := pull.next(ctx)
		if errors.Is(err, errPullOver) {
			return nil
		}
		if err != nil {
			return err
		}
		useSlot(msg)
	}
	return nil
}

func (b *Bus) handTask(ctx context.Context, msg jetstream.Msg, own *ownership, turn *turn, handle func(context.Context, *Task)) {
	meta, err := msg.Metadata()
	if err != nil {
		b.log.Debug().Err(err).Msgf("the message on %s is not from the queue", msg.Subject())
		return
	}
	n, err := events.Decode[events.Notice](msg.Subject(), msg.Data())
	switch {
	case fromNewerVersion(err):
		turn.goLast() // Others first: one of them may be able to send it.
		b.leaveToNewer(ctx, msg, meta, err)
		return
	case err != nil:
		b.log.Error().Err(err).Msgf("notification on %s can't be read and is dropped", msg.Subject())
		_ = msg.Term()
		return
	}
	t := &Task{Notice: n, Attempt: int(meta.NumDelivered), Queued: meta.Timestamp, msg: msg, ownership: own, turn: turn, place: meta.Sequence.Stream, bus: b}
	t.consuming = ctx
	handle(ctx, t)
	if t.lingers.Load() {
		t.warnIfStillQueued(t.remove(ctx))
	}
	if !t.settled.Load() {
		_ = t.Retry(laterBy(ctx, meta.NumDelivered))
	}
}

// laterBy returns the pause before a message comes again: it doubles each time, up to a minute. A process that stops gives the
// message back at once.
func laterBy(ctx context.Context, delivered uint64) time.Duration {
	if ctx.Err() != nil {
		return 0
	}
	return moment.Doubled(firstAgain, int(min(delivered-1, 8)), time.Minute)
}

// acknowledge tries until the server has confirmed it, or ctx ends. It makes one attempt even if ctx has ended: what was done
// must not be done again because this process stops.
func acknowledge(ctx context.Context, line *progress.Line, msg jetstream.Msg) error {
	uncancelled := context.WithoutCancel(ctx)
	ctx, end := line.Begin(ctx, doneWait)
	defer end(false)
	for {
		try, endTry := line.Begin(uncancelled, askWait)
		err := msg.DoubleAck(try)
		endTry(err == nil)
		if err == nil || errors.Is(err, jetstream.ErrMsgAlreadyAckd) {
			return nil
		}
		if !sleep.For(ctx, readyTry) {
			return err
		}
	}
}
