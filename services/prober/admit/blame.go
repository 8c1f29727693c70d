package admit

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// leastWait is a wait for a processor that explains no DOWN.
	leastWait = 100 * time.Millisecond
	// mostGrowth is how many times as long as the previous one a job may run, unless that is less than a minute.
	mostGrowth = 8
	// longWait is a wait that may well exceed a limit of the plugin itself, such as that of "curl -m 2".
	longWait = time.Second
	// mostDoubts is how many DOWNs in a row such a wait excuses.
	mostDoubts = 10
)

// blame is what a node needs to tell whether a DOWN of a check is its own fault.
type blame struct {
	extra     time.Duration // what the next job gets on top of its timeout
	passed    time.Duration // about the longest recent run that was up
	fails     int           // runs that have failed since the latest one that was up
	downUntil time.Time     // until then, the latest DOWN that counted stands in for a starved confirmation
}

// limit returns the timeout of a run. A confirmation never gets more time, because its round doesn't.
func (b *blame) limit(r *Request) time.Duration {
	if r.Confirms != "" {
		return r.Timeout.Duration()
	}
	return min(r.Timeout.Duration()+b.extra, events.MaxTimeout)
}

// judge reports whether a run's DOWN is the node's fault, and then records the run. There are two excuses for a DOWN:
//
//   - The wait for a processor has cost the plugin too much of its time. The next job gets the wait on top, so the same wait is no excuse twice.
//   - A plugin may have a time limit of its own, which nobody can see or extend. So a few DOWNs in a row are doubted: see doubts.
func (h *history) judge(r *Request, o Outcome, workerBusy bool, now time.Time) (starved bool) {
	down := o.Status.Vote() == events.Down
	short := down && lackedTime(r, o)
	doubted := down && r.fails < h.doubts(r, o, workerBusy)
	excused := short || doubted
	// Suppose a DOWN of this check has just counted, and then the node starves a confirmation. The earlier DOWN vouches for this one.
	vouchedFor := r.Confirms != "" && !now.After(h.downUntil)

	h.extend(r.Timeout.Duration(), o, short)
	h.recordVote(r, o, excused, now)
	return excused && !vouchedFor
}

// lackedTime reports whether a run may have run out of time because it waited for a processor.
func lackedTime(r *Request, o Outcome) bool {
	waited := o.Waited > leastWait
	endedEarly := o.Elapsed <= r.Limit/4
	// If a run with a limit of 10 s has waited for half of its time, that limit was worth 5 s.
	limitWorth := float64(r.Limit) * float64(o.own()) / float64(max(o.Elapsed, 1))
	enough := float64(r.Timeout) * 3 / 4
	return waited && !endedEarly && limitWorth < enough
}

// recordVote keeps what judge needs to know about a run when the next ones end.
func (h *history) recordVote(r *Request, o Outcome, excused bool, now time.Time) {
	switch o.Status.Vote() {
	case events.Up:
		h.passed = max(o.Elapsed, h.passed*7/8)
		h.fails = 0
		h.downUntil = time.Time{}
	case events.Down:
		// The timeout of a program is never doubted, so it doesn't use up the doubts.
		included := o.CPU == 0
		if o.Status == events.Fail || included {
			h.fails++
		}
		if !excused {
			h.downUntil = now.Add(h.interval + r.Limit) // By then the next job has had its first try.
		}
	case events.None:
	}
}

// doubts returns how many DOWNs like this one are excused in a row. Meanwhile the node does what it can: a program gets a core of its own,
// and the worker's window narrows.
func (b *blame) doubts(r *Request, o Outcome, workerBusy bool) int {
	slowed := o.Status == events.Fail && o.Waited > max(o.Elapsed/4, leastWait) && o.Elapsed > b.passed
	switch {
	case slowed && o.Waited > longWait, workerBusy && o.Status == events.Timeout: // An included plugin gives up in time if it can.
		return mostDoubts
	case slowed, workerBusy && r.wide:
		return 1
	}
	return 0
}

// extend sets the extra time to a little more than the wait that the next job can expect.
func (b *blame) extend(timeout time.Duration, o Outcome, short bool) {
	wait := float64(o.Waited) * float64(timeout)
	switch {
	case short: // It would have waited for longer if it had had all its time.
		wait /= float64(o.own())
	case o.Status == events.Fail && o.Waited > leastWait: // With less, every other FAIL might be excused.
		return
	case o.Waited > max(timeout/4, leastWait):
		wait /= float64(max(o.CPU, timeout))
	default:
		wait = 0
	}
	most := max(mostGrowth*(timeout+b.extra), time.Minute) - timeout
	b.extra = time.Duration(min(1.25*wait, float64(min(most, events.MaxTimeout)))).Round(10 * time.Millisecond)
}
