package alert

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Slow is not down. While the bus stores something, an alert that waits behind others is only slow, however long that takes. To announce it
// would add to the load, and people would read of a lost majority that isn't lost.

// backlogPause is how long an arbiter that works through a backlog may commit nothing before the others step in. Slow disks commit in bursts.
const backlogPause = 10 * time.Second

// failures is the writes that have failed since an event was last committed.
type failures struct{ first, last time.Time }

func (f *failures) add(now time.Time) {
	f.first = moment.Sooner(f.first, now)
	f.last = now
}

func (f *failures) persist() bool { return f.last.Sub(f.first) >= events.UncommittedAfter }

// isLate reports whether the events of an entry can't be committed. For longer than an election takes, the bus has stored nothing, or it has
// stored only records, or the entry's own writes have been failing.
func (b *Book) isLate(e *entry, now time.Time) bool {
	if e.since.IsZero() || now.Sub(e.since) < events.UncommittedAfter {
		return false
	}
	storesNothing := now.Sub(b.moved) >= events.UncommittedAfter
	return storesNothing || b.log.persist() || e.failures.persist()
}

// WaitingSince returns since when the oldest event has waited to be committed, whether it is late or only slow. It returns the zero time
// if none waits.
func (b *Book) WaitingSince() (since time.Time) {
	for _, e := range b.waiting {
		since = moment.Sooner(since, e.since)
	}
	return since
}

// noteCommit records that an event for which an entry was waiting is committed, by whichever arbiter.
func (b *Book) noteCommit(e *entry, now time.Time) {
	b.moved = now
	b.log = failures{}
	byAnother := !e.paid
	if byAnother && now.Sub(e.since) >= lead/2 {
		e.owner.backlogMoved = now
	}
	e.stopWaiting()
}

func (e *entry) stopWaiting() {
	e.since = time.Time{}
	e.failures = failures{}
}

// anotherWorks reports whether another arbiter is working through a backlog of the source. Writing the same events would slow it down.
func (s *source) anotherWorks(now time.Time) bool { return now.Sub(s.backlogMoved) < backlogPause }
