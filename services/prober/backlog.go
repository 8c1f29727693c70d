package prober

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// manyChecks is from how many checks on they can take the CPU from the notifications.
	manyChecks = 1000
	// inStormFor is how long after its latest failure a check belongs to the storm.
	inStormFor = 30 * time.Minute
)

// givesWay records a job, and reports whether it is left out while notifications are behind. Suppose 20,000 checks have failed:
// to ask them all again each minute takes the CPU that their notifications need, and any news of them would wait behind those. So they run
// in every second interval. With longer gaps, their results would be stale.
func (l *lastVotes) givesWay(j *events.Job, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, known := l.checks[j.Check]
	if !known {
		return false
	}
	interval := j.Interval.Duration()
	isRegular := j.Due.Sub(last.due) == interval // An extra job has a reason, such as a heartbeat that has arrived.
	last.due = j.Due
	l.checks[j.Check] = last
	if !isRegular || len(l.checks) < manyChecks || interval > time.Minute || now.Sub(last.failed) > inStormFor {
		return false
	}
	// Three nodes run a check a third of its interval apart. They take turns, so that one of them still runs it in each interval.
	third := uint64(3 * j.Due.UnixMilli() / interval.Milliseconds()) //nolint:gosec // It is after 1970.
	return (third+j.Check.Hash())%2 == 0
}
