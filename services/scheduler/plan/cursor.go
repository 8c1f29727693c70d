package plan

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a Cursor.
const (
	// Slack is how late a window may be taken, and how far back the clock may go without being followed. A busy machine and an
	// NTP daemon stay within that.
	Slack = time.Second
	// maxLaps keeps shifted moments within their step of the grid. After so many laps ids may repeat.
	maxLaps = int(Grid/time.Millisecond) - 1
)

// Cursor moves through time by the wall clock, window by window.
//
// If the clock jumps forward, or the machine slept, the cursor skips what was due in between, except for the last second
// (Slack): it is old, and would come as a flood. If the clock goes back by up to Slack, the cursor waits until the old time
// is reached again. If it goes back further, the cursor follows at once, because nobody can wait for hours. Then moments
// repeat. Each is shifted by a millisecond per lap, so that its jobs get new ids and probers run them.
type Cursor struct {
	late time.Duration // how much of a missed time is made up for
	at   time.Time     // everything up to here was taken
	high time.Time     // up to here an earlier lap has taken moments
	lap  int           // how often the clock was set back
}

// Jump is how far the wall clock jumped between two windows, beyond Slack: usually 0, negative if it was set back.
type Jump = time.Duration

// NewCursor returns a cursor that starts at now: what was due before is not made up for.
func NewCursor(now time.Time) *Cursor { return &Cursor{late: Slack, at: now.Round(0)} }

// At returns the moment up to which jobs were taken.
func (c *Cursor) At() time.Time { return c.at }

// Take returns the plan's jobs that have become due since the last call. Plans may change from call to call.
func (c *Cursor) Take(p *Plan, now time.Time) ([]events.Job, Jump) {
	runs, jump := c.dueRuns(p, now)
	return p.jobs(runs), jump
}

// dueRuns returns the runs of Take.
func (c *Cursor) dueRuns(p *Plan, now time.Time) ([]dueRun, Jump) {
	from, to, jump := c.advance(now.Round(0))
	if !from.Before(to) {
		return nil, jump
	}
	runs := p.due(from, to)
	for i := range runs {
		if r := &runs[i]; c.lap > 0 && !moment(r.due).After(c.high) {
			r.due += int64(c.lap) * int64(time.Millisecond)
		}
	}
	return runs, jump
}

// advance returns the next window. If there is nothing to take, from and to are equal.
func (c *Cursor) advance(now time.Time) (from, to time.Time, jump Jump) {
	passed := now.Sub(c.at)
	switch {
	case passed < -Slack:
		if c.at.After(c.high) {
			c.high = c.at
		}
		c.lap = c.lap%maxLaps + 1
		c.at = now
		return now, now, passed
	case passed <= 0:
		return c.at, c.at, 0
	case passed > c.late:
		from, jump = now.Add(-c.late), passed-c.late
	default:
		from = c.at
	}
	c.at = now
	return from, now, jump
}
