package retention

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

const (
	// speed is how much faster than the running time the counted time may pass. So a day with a clock that is far ahead costs the oldest
	// week of each log, and a cluster that was off for a year has caught up after 52 days.
	speed = 8
	// firstMargin is how long before the first removal the counted time begins.
	firstMargin = 7 * day
	// patience is how long a clock must be before the counted time until the clock is believed.
	patience = day
)

// believable reports whether an entry can have been stored at the time that it has.
func believable(stored, now time.Time) bool {
	return !stored.Before(moment.Earliest) && !stored.After(now)
}

// Begin returns the counted time of a cluster that has none yet. oldest has the first entry of each of Logs, or a zero one. The clock may
// be wrong now, too, so nothing is old at that time.
func Begin(oldest []Entry, now time.Time) time.Time {
	counted := now
	for i, e := range oldest {
		if believable(e.Stored, now) {
			counted = moment.Earlier(counted, e.Stored.Add(Logs[i].Age-firstMargin))
		}
	}
	return counted
}

// A Counter moves the counted time.
type Counter struct {
	behind time.Duration // for how long the clock has been before the counted time
}

// Advance returns the counted time after the node has run for a while, by its monotonic clock. If trusted is false, the clock is behind:
// then nothing may be stored or removed.
func (c *Counter) Advance(counted, now time.Time, ran time.Duration) (next time.Time, trusted bool) {
	if now.Before(moment.Earliest) {
		return counted, false
	}
	if !now.Before(counted) {
		c.behind = 0
		return moment.Earlier(now, counted.Add(speed*ran)), true
	}
	// Either this clock is behind, or an earlier one was ahead. Only the first tends to end soon.
	c.behind += ran
	if c.behind < patience {
		return counted, false
	}
	return now, true
}
