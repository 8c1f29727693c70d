package mailer

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/progress"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

const findsAtOnce = 128

// slots limit the calls on the bus that are under way. Each kind has its own, so that in a storm no renewal waits behind searches.
type slots struct{ queue, postpone, claim, settle, find *slot }

func newSlots() slots {
	return slots{queue: new(slot), postpone: new(slot), claim: new(slot), settle: new(slot), find: &slot{most: findsAtOnce}}
}

// limitWrites sets how many writes of each kind may be under way.
func (s slots) limitWrites(most int) {
	for _, one := range []*slot{s.queue, s.postpone, s.claim, s.settle} {
		one.most = most
	}
}

// waiting counts the calls that haven't begun.
func (s slots) waiting() (n int) {
	for _, one := range []*slot{s.queue, s.postpone, s.claim, s.settle, s.find} {
		n += len(one.waiting)
	}
	return n
}

// slot is the calls of one kind. Only the loop uses it, except for its line.
type slot struct {
	most    int
	running int
	waiting []busCall
	line    progress.Line
}

// busCall is an effect that calls the bus.
type busCall struct {
	id    uint64
	since time.Time
	do    func(context.Context, *outbox.Result) error
}

// work makes one call in a goroutine of its own, when a slot is free (nil: at once), and gives its result to the loop.
func (m *Mailer) work(ctx context.Context, id uint64, in *slot, do func(context.Context, *outbox.Result) error) {
	if in == nil {
		in = &slot{most: 1}
	}
	in.waiting = append(in.waiting, busCall{id, time.Now(), do})
	m.beginCall(ctx, in)
}

// beginCall begins the call that has waited longest, if there is room. It fails if no earlier one is answered for timing.call.
func (m *Mailer) beginCall(ctx context.Context, in *slot) {
	if in.running >= in.most || len(in.waiting) == 0 {
		return
	}
	c := in.waiting[0]
	in.waiting[0] = busCall{}
	in.waiting = in.waiting[1:]
	in.running++
	r := outbox.Result{ID: c.id, Outcome: outbox.Done, Waited: time.Since(c.since)}
	calling, end := in.line.BeginQueued(ctx, c.since, m.timing.call)
	m.workers.Go(func() {
		err := calling.Err()
		if err == nil {
			err = c.do(calling, &r)
		}
		end(err == nil || errors.Is(err, bus.ErrConflict))
		if err != nil {
			r.Outcome, r.Error = outbox.Unknown, err.Error()
			r.NoLeader = errors.Is(err, problem.ErrNoLeader)
			if errors.Is(err, bus.ErrConflict) {
				r.Outcome = outbox.Refused
			}
		}
		m.post(func(s *outbox.State, now time.Time) {
			in.running--
			m.beginCall(ctx, in)
			s.Step(r, now)
		})
	})
}
