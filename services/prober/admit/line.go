package admit

import (
	"slices"
	"sort"
	"time"
)

// share is what an owner, a group, a line or the whole node holds.
type share struct {
	slots    int
	programs int // the slots of plugins that run as programs
	tickets  int // for the processor
	light    int // light runs that compute
	included int // runs in the window
	served   int // included plugins that were started lately
	memory   uint64
	size     uint64        // of a group: the memory that one of its runs may take; see Measured
	bytes    int           // of the requests that wait
	cpu      time.Duration // used lately
	turn     uint64        // the number of its latest start
}

// fade halves what a share has used lately, and reports whether nothing is left of it.
func (s *share) fade() bool {
	s.cpu, s.served = s.cpu/2, s.served/2
	return s.slots == 0 && s.bytes == 0 && s.cpu < time.Millisecond && s.served == 0
}

// groupKey names the checks of one owner that have the same plugin.
type groupKey struct{ owner, plugin string }

type lineKey struct {
	groupKey
	pace  pace
	heavy bool // so that no light check waits behind one that needs a ticket
}

// line has the requests of one kind that wait, sorted by rank.
type line struct {
	lineKey
	share
	ofOwner, ofGroup *share
	requests         []*Request
	short            Short // what is blamed if a request is dropped: what the line last lacked, or had to compete for
	pool             pool  // of programs, if its first request needs a slot in that
}

// placeOf returns the index of a request that waits in the line.
func (l *line) placeOf(r *Request) int {
	from := sort.Search(len(l.requests), func(i int) bool { return l.requests[i].rank >= r.rank })
	return from + slices.Index(l.requests[from:], r)
}
