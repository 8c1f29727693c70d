// Package retry decides whether a node tries a failed check again before it votes DOWN. It is pure.
//
// With the default of two retries, a node votes DOWN when three of its last eight tries have failed, the latest among them. Until then, it
// tries again at once. So one lost request is no vote, a service that stays down costs one request in each run, and a service that fails
// every second request is still DOWN.
//
// Guarantees:
//
//   - A job's retries take MaxDelay at most, and end when the next job is due. They repeat only one timeout.
//   - A confirmation's retries end one timeout after it arrived, so its result still reaches the round. They also end after MaxDelay,
//     because a mailer that asks about a parent doesn't wait for a long timeout.
//   - Only a try that works makes up for a failure. If a retry is cut short, or can't be judged, the failure before it counts.
package retry

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// Default is the number of retries for a Harmless check without the key retries.
	Default = 2
	// MaxDelay is how long the retries of a job may take together.
	MaxDelay = 10 * time.Second

	maxPause    = 500 * time.Millisecond
	maxTimeouts = 2 // in one run
)

// Advice is what a plugin that has failed says about another try.
type Advice uint8

// Only included plugins give other advice than IfAsked.
const (
	IfAsked  Advice = iota // it may change something, or report a thing only once, so the check must set retries
	Harmless               // it only reads
	Never                  // the server has refused a login, or limits the rate of requests
)

// Try is how one call of a plugin has ended.
type Try struct {
	Vote    events.Vote // None if it was cut short, or can't be judged
	Elapsed time.Duration
	Advice  Advice
	Silent  bool // no packet came from the host. That is a timeout, although a ping gives up much sooner
	Storm   bool // so many checks fail that the node has no room for retries
}

// Verdict is what follows a try.
type Verdict int

// The verdicts.
const (
	Counts         Verdict = iota // the try is the result of the run
	Again                         // try again after Run.Pause, and give up at Run.Deadline
	PreviousCounts                // the failed try before it is the result of the run
)

// Run is a job or a confirmation, with its tries so far.
type Run struct {
	check    events.Run
	isJob    bool
	deadline time.Time
	failed   int
	timeouts int
	waited   bool // the latest try has taken its whole timeout
}

// Job returns the run for a job.
func Job(check events.Run, arrived time.Time, interval time.Duration) Run {
	return Run{check: check, isJob: true, deadline: arrived.Add(interval)}
}

// Confirmation returns the run for a confirmation.
func Confirmation(check events.Run, arrived time.Time) Run {
	return Run{check: check, deadline: arrived.Add(min(check.Timeout.Duration(), MaxDelay))}
}

// Failed returns how many tries have failed.
func (r *Run) Failed() int { return r.failed }

// Hung reports whether a try has timed out.
func (r *Run) Hung() bool { return r.timeouts > 0 }

// Pause returns the time before the next try. A try that has taken its whole timeout needs no pause. An included plugin gives up a little
// early, so even a confirmation then has a moment left for a retry, which is enough for most healthy hosts.
func (r *Run) Pause() time.Duration {
	if r.waited {
		return 0
	}
	return min(r.check.Timeout.Duration()/20, maxPause)
}

// Deadline returns when a retry is cut short.
func (r *Run) Deadline() time.Time { return r.deadline }

// Tried records a try that has ended now, and decides what follows.
func (h *History) Tried(r *Run, t Try, now time.Time) Verdict {
	switch {
	case t.Vote == events.Up:
		h.passed(r.check.Check, now)
	case t.Vote == events.Down:
		r.fail(t, now)
		retries := allowed(r.check, t.Advice)
		isDown := h.failed(r.check, retries, now)
		if t.Storm {
			h.skipRetries(r.check.Check)
		} else if !isDown && r.mayRetry(retries, now) {
			return Again
		}
	case r.failed > 0:
		return PreviousCounts
	}
	return Counts
}

func (r *Run) fail(t Try, now time.Time) {
	r.failed++
	r.waited = t.Elapsed >= r.check.Timeout.Duration()*3/4 // An included plugin gives up a little early.
	if r.waited || t.Silent {
		r.timeouts++
	}
	if end := now.Add(MaxDelay); r.isJob && end.Before(r.deadline) {
		r.deadline = end
	}
}

// mayRetry reports whether the run has tries and time left. It counts its own tries, because another run may begin the history anew.
func (r *Run) mayRetry(retries int, now time.Time) bool {
	hasTime := now.Add(r.Pause()).Before(r.deadline)
	return hasTime && r.failed <= retries && r.timeouts < maxTimeouts
}

// allowed returns how many retries a check has.
func allowed(check events.Run, a Advice) int {
	switch {
	case a == Never, check.Plugin == events.BeatPlugin:
		return 0
	case check.Retries != nil:
		return *check.Retries
	case a == Harmless:
		return Default
	}
	return 0
}
