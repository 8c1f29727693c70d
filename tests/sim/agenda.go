package sim

import (
	"slices"
	"time"
)

// entry is something that happens at a certain time.
type entry struct {
	at time.Duration // since the start
	do func()
}

// agenda has what will happen, the next thing last. Most new entries are due soon, so that a sorted list is faster than a heap.
type agenda []entry

// add inserts an entry. Entries of the same moment happen in the order in which they were added.
func (a *agenda) add(e entry) {
	i := len(*a)
	for i > 0 && (*a)[i-1].at <= e.at {
		i--
	}
	*a = slices.Insert(*a, i, e)
}

// next removes and returns the next entry, unless there is none by the given time.
func (a *agenda) next(by time.Duration) (e entry, ok bool) {
	last := len(*a) - 1
	if last < 0 || (*a)[last].at > by {
		return entry{}, false
	}
	e, *a = (*a)[last], (*a)[:last]
	return e, true
}
