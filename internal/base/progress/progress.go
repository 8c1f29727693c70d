// Package progress has time limits that tell slow from down.
//
// Suppose 64 writes wait for a disk that takes half a second for each. With a limit of five seconds, most of them would fail, and their
// repetitions would make the queue longer still. Here a call's time counts from the last answer to a call that began before it. So it fails
// if nothing is answered, or if only later calls are.
package progress

import (
	"container/list"
	"context"
	"errors"
	"sync"
	"time"
)

// longest is the most that one call may take. The NATS client gives a context without a deadline a short one.
const longest = 10 * time.Minute

// Line is the calls to something that serves them roughly in order. The zero value has none. It is safe for concurrent use.
type Line struct {
	mu       sync.Mutex
	calls    list.List // those under way, the oldest first
	answered time.Time
}

// Answered returns when a call was last answered; the zero time if none was.
func (l *Line) Answered() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.answered
}

// Begin returns the context for a call. It ends with context.DeadlineExceeded when no earlier call has been answered for patience. The caller
// calls end, and says whether it got an answer.
func (l *Line) Begin(ctx context.Context, patience time.Duration) (_ context.Context, end func(answered bool)) {
	return l.BeginQueued(ctx, time.Now(), patience)
}

// BeginQueued is Begin for a call that has waited in the caller's own queue since some time. If nothing was answered meanwhile, that time counts.
func (l *Line) BeginQueued(ctx context.Context, since time.Time, patience time.Duration) (_ context.Context, end func(answered bool)) {
	bounded, release := context.WithTimeout(ctx, longest)
	inner, cancel := context.WithCancelCause(bounded)
	c := &call{Context: inner, parent: ctx, patience: patience}

	l.mu.Lock()
	defer l.mu.Unlock()
	left := patience - min(time.Since(since), time.Since(l.answered))
	if left <= 0 {
		cancel(context.DeadlineExceeded)
	}
	c.timer = time.AfterFunc(left, func() { cancel(context.DeadlineExceeded) })
	place := l.calls.PushBack(c)
	return c, func(answered bool) {
		l.end(place, answered)
		c.timer.Stop()
		release()
	}
}

func (l *Line) end(place *list.Element, answered bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if answered {
		l.answered = time.Now()
		for e := place.Next(); e != nil; e = e.Next() {
			later, _ := e.Value.(*call)
			later.timer.Reset(later.patience)
		}
	}
	l.calls.Remove(place)
}

// call is a context that ends as if its deadline had passed.
type call struct {
	context.Context
	parent   context.Context
	patience time.Duration
	timer    *time.Timer
}

func (c *call) Err() error {
	err := c.Context.Err()
	if err != nil && errors.Is(context.Cause(c.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return err
}

// Value and AfterFunc make derived contexts take their error from Err, and not from the embedded context.
func (c *call) Value(key any) any { return c.parent.Value(key) }

func (c *call) AfterFunc(f func()) (stop func() bool) { return context.AfterFunc(c.Context, f) }
