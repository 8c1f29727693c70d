package backtester

import (
	"cmp"
	"container/heap"
	"time"
)

// agenda has what will happen. Things of the same moment happen in the order in which they were added.
type agenda struct {
	entries entries
	added   int
}

type entry struct {
	at    time.Time
	order int
	do    func()
}

func (a *agenda) add(at time.Time, do func()) {
	a.added++
	heap.Push(&a.entries, entry{at, a.added, do})
}

// next returns when the next thing happens; the zero time if nothing will.
func (a *agenda) next() time.Time {
	if len(a.entries) == 0 {
		return time.Time{}
	}
	return a.entries[0].at
}

// take removes the next thing.
func (a *agenda) take() (do func()) {
	e, _ := heap.Pop(&a.entries).(entry)
	return e.do
}

// entries is a heap, the next one first.
type entries []entry

func (h entries) Len() int      { return len(h) }
func (h entries) Swap(i, j int) { h[i], h[j] = h[j], h[i] }

func (h entries) Less(i, j int) bool {
	return cmp.Or(h[i].at.Compare(h[j].at), cmp.Compare(h[i].order, h[j].order)) < 0
}

func (h *entries) Push(x any) {
	e, _ := x.(entry)
	*h = append(*h, e)
}

func (h *entries) Pop() any {
	last := len(*h) - 1
	e := (*h)[last]
	*h = (*h)[:last]
	return e
}
