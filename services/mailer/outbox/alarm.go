package outbox

import (
	"container/heap"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// alarm is something to do at a moment. Its zero value isn't set.
type alarm struct {
	at    time.Time
	order uint64 // alarms of the same moment ring in the order in which they were set
	place int    // in the heap, from 1; 0: it isn't set
	ring  func()
}

// when returns when the alarm rings; the zero time if it isn't set.
func (a *alarm) when() time.Time {
	if a.place == 0 {
		return time.Time{}
	}
	return a.at
}

// alarms is a heap, the next alarm first.
type alarms []*alarm

func (h alarms) Len() int { return len(h) }

func (h alarms) Less(i, j int) bool {
	if c := h[i].at.Compare(h[j].at); c != 0 {
		return c < 0
	}
	return h[i].order < h[j].order
}

func (h alarms) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].place, h[j].place = i+1, j+1
}

func (h *alarms) Push(x any) {
	a, _ := x.(*alarm)
	*h = append(*h, a)
	a.place = len(*h)
}

func (h *alarms) Pop() any {
	last := len(*h) - 1
	a := (*h)[last]
	(*h)[last], *h, a.place = nil, (*h)[:last], 0
	return a
}

// set makes an alarm ring at a moment instead of when it would have; the zero time: never. An alarm never rings in the step that sets it.
func (s *State) set(a *alarm, at time.Time, ring func()) {
	if a.place > 0 {
		heap.Remove(&s.alarms, a.place-1)
	}
	a.ring = nil
	if at.IsZero() {
		return
	}
	s.count++
	at = moment.Later(at, s.now.Add(time.Millisecond))
	a.at, a.order, a.ring = moment.Rebased(at, s.now), s.count, ring // The heap keeps its order if the wall clock is set.
	heap.Push(&s.alarms, a)
}

func (s *State) unset(a *alarm) { s.set(a, time.Time{}, nil) }

// after does something once, after a while.
func (s *State) after(d time.Duration, do func()) { s.set(new(alarm), s.now.Add(d), do) }
