package bus

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The queue confirms at once that a task is done, but then it syncs the removal of each notice by itself, and stores nothing meanwhile. On a
// slow disk, one mail with 500 notices would stop it for minutes. So tasks end in rounds: each begins when the last one's notices are gone.

const (
	// The first round is the smallest, because all mailers may begin at once, and none knows yet how slow the disks are.
	leastRound, mostRound = 2, 1024 // notices

	quickRound   = 4 * time.Second // if a round takes less, the next one is twice as large
	slowRound    = 8 * time.Second // if it takes more, half as large
	longestRound = events.UncommittedAfter
	roundsRest   = 2 * time.Minute // after so long without a removal, the first round comes again
)

// removals paces the ends of one process's tasks.
type removals struct {
	lock          chan struct{} // has room for one; held between two rounds. While goroutines wait for a mutex, fake time stands still.
	size, left    int
	last          *Task
	began, lastAt time.Time // when the present round began, and when last joined it
}

// roundAfter returns the size of the round after one that has taken so long.
func roundAfter(size int, took time.Duration) int {
	switch {
	case took < quickRound:
		return min(2*size, mostRound)
	case took > slowRound:
		return max(size/2, leastRound)
	default:
		return size
	}
}

// tryJoin adds a task to the present round, and reports whether that had room.
func (r *removals) tryJoin(t *Task) bool {
	select {
	case r.lock <- struct{}{}:
		defer func() { <-r.lock }()
		return r.add(t)
	default:
		return false
	}
}

// join adds a task to a round. It doesn't wait if the task's consumer has stopped.
func (r *removals) join(t *Task) {
	r.lock <- struct{}{}
	defer func() { <-r.lock }()
	if r.add(t) {
		return
	}
	full := time.Now()
	isGone := r.last.awaitRemoval()
	size := roundAfter(r.size, time.Since(full))
	if !isGone || full.Sub(r.began) > quickRound { // A trickle doesn't show that the disk can do more.
		size = min(size, r.size)
	}
	r.size, r.left, r.began = size, size, time.Now()
	r.add(t)
}

func (r *removals) add(t *Task) bool {
	if time.Since(r.lastAt) > roundsRest {
		r.size, r.left, r.began = leastRound, leastRound, time.Now()
	}
	if r.left == 0 {
		return false
	}
	r.left--
	r.last, r.lastAt = t, time.Now()
	return true
}

// awaitRemoval waits until the queue no longer has the notice, and reports whether it has seen that.
func (t *Task) awaitRemoval() bool {
	ctx, stop := context.WithTimeout(t.consuming, longestRound)
	defer stop()
	for pause := catchUpTry; ctx.Err() == nil; pause = min(2*pause, readyTry) {
		m, err := t.bus.lastFromLeader(ctx, events.StreamNotices, t.msg.Subject())
		if m.seq != t.place && !isTimeout(err) {
			return err == nil || errors.Is(err, ErrNotFound)
		}
		sleep.For(ctx, pause)
	}
	return false
}

// remove takes the notice out of the queue when its round has come. The wait for that doesn't count against the deadline of ctx.
func (t *Task) remove(ctx context.Context) error {
	if !t.bus.removals.tryJoin(t) {
		t.bus.removals.join(t)
		ctx = t.consuming
	}
	return t.acknowledge(ctx)
}

func (t *Task) acknowledge(ctx context.Context) error {
	return acknowledge(ctx, t.bus.lines.of(events.StreamNotices, acks), t.msg)
}

func (t *Task) warnIfStillQueued(err error) {
	if err != nil {
		t.bus.log.Warn().Err(err).Msgf("notification %s waits, but is still in the queue", t.ID)
	}
}
