package round

import (
	"container/heap"
	"time"
)

// Next returns when the state needs a Tick; false if it needs none.
func Next(s *State) (time.Time, bool) {
	if len(s.timers) == 0 {
		return time.Time{}, false
	}
	return s.timers[0].wake, true
}

// handleTimers does everything that is due: it ends rounds, retries proposals and marks checks as blind.
func (s *State) handleTimers(now time.Time) {
	for len(s.timers) > 0 && !s.timers[0].wake.After(now) {
		c := s.timers[0]
		if r := c.round; r != nil && !r.decided && !r.deadline.After(now) {
			r.tape.add(tapeInput{}, r.now(now))
			s.conclude(c, r.now(now))
		}
		if p := c.pending; p != nil && !p.writing && !p.retry.After(now) {
			s.propose(c)
		}
		if p := c.pending; p != nil && c.def != nil && !p.removes() && !p.publishAt.After(now) {
			s.publishUncommitted(c, now)
		}
		if at, ok := c.removal(); ok && !at.After(now) {
			s.proposeRemoved(c, now)
		}
		if c.def != nil {
			s.updateBlind(c, now)
		}
		s.schedule(c)
	}
}

// schedule updates the timer of a check. Call it after each change that affects the timer.
func (s *State) schedule(c *check) {
	var wake time.Time
	sooner := func(t time.Time) {
		if wake.IsZero() || t.Before(wake) {
			wake = t
		}
	}
	if c.round != nil && !c.round.decided {
		sooner(c.round.deadline)
	}
	if c.pending != nil && !c.pending.writing {
		sooner(c.pending.retry)
	}
	if c.pending != nil && c.def != nil && !c.pending.removes() {
		sooner(c.pending.publishAt)
	}
	if at, ok := c.removal(); ok {
		sooner(at)
	}
	if c.def != nil && !c.blind && !c.shortSince.IsZero() {
		sooner(c.shortSince.Add(blindAfter(c.def)))
	}
	c.wake = wake
	switch {
	case wake.IsZero() && c.slot >= 0:
		heap.Remove(&s.timers, c.slot)
	case wake.IsZero():
	case c.slot >= 0:
		heap.Fix(&s.timers, c.slot)
	default:
		heap.Push(&s.timers, c)
	}
}

// timers is a heap of the checks that need a tick, ordered by time, then name.
type timers []*check

func (t timers) Len() int { return len(t) }
func (t timers) Less(i, j int) bool {
	if !t[i].wake.Equal(t[j].wake) {
		return t[i].wake.Before(t[j].wake)
	}
	return t[i].Check.Compare(t[j].Check) < 0
}

func (t timers) Swap(i, j int) {
	t[i], t[j] = t[j], t[i]
	t[i].slot, t[j].slot = i, j
}

func (t *timers) Push(x any) {
	c := x.(*check)
	c.slot = len(*t)
	*t = append(*t, c)
}

func (t *timers) Pop() any {
	last := len(*t) - 1
	c := (*t)[last]
	(*t)[last] = nil
	*t = (*t)[:last]
	c.slot = -1
	return c
}
