// Package retry decides whether a node tries a failed check again before it votes DOWN. It is pure.
//
// With the default of two retries, a node votes DOWN when three of its last eight tries have failed, the latest among them. Until then, it
// tries again. So one lost request is no vote, a service that stays down costs one request in each run, and a service that fails every
// second request is still DOWN.
//
// Guarantees:
//
//   - With the default timeout, a job's three tries span five seconds, so a shorter restart is no vote. The quick failures of a run that
//     ends up count as one of the eight tries, whether the host refuses the connection or its proxy answers 502.
//   - If a run gives up, as after two timeouts, the next good try begins the count anew.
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

	maxJobPause          = 2500 * time.Millisecond
	maxConfirmationPause = 500 * time.Millisecond
	maxTimeouts          = 2 // in one run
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
	Hurried bool // see events.Job

	check    events.Run
	isJob    bool
	deadline time.Time
	failed   int
	timeouts int
	pause    time.Duration // before the next try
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

// Pause returns the time before the next try.
func (r *Run) Pause() time.Duration { return r.pause }

// Deadline returns when a retry is cut short.
func (r *Run) Deadline() time.Time { return r.deadline }

// Tried records a try that has ended now, and decides what follows.
func (h *History) Tried(r *Run, t Try, now time.Time) Verdict {
	switch {
	case t.Vote == events.Up:
		h.passed(r.check.Check, now)
	case t.Vote == events.Down:
		return h.afterFailure(r, t, now)
	case r.failed > 0:
		h.skipRetries(r.check.Check)
		return PreviousCounts
	}
	return Counts
}

// afterFailure is Tried for a try that has failed.
func (h *History) afterFailure(r *Run, t Try, now time.Time) Verdict {
	retries := allowed(r.check, t.Advice)
	r.fail(t, retries, now)
	isDown := false
	// While a server restarts, it refuses several tries of one run. The history gets only the first, so the next deploy has its retries, too.
	if refusedAgain := r.failed > 1 && !r.Hung(); !refusedAgain {
		isDown = h.failed(r.check, retries, now)
	}
	switch {
	case t.Storm:
	case isDown && r.failed == 1: // It may fail every second request. Then the next good try must not begin the count anew.
		return Counts
	case !isDown && r.mayRetry(retries, now):
		return Again
	}
	h.skipRetries(r.check.Check)
	return Counts
}

func (r *Run) fail(t Try, retries int, now time.Time) {
	r.failed++
	waited := t.Elapsed >= r.check.Timeout.Duration()*3/4 // An included plugin gives up a little early.
	if waited || t.Silent {
		r.timeouts++
	}
	if end := now.Add(MaxDelay); r.isJob && end.Before(r.deadline) {
		r.deadline = end
	}
	switch {
	case waited: // Without a pause, even a confirmation has a moment left for a retry, which is enough for most healthy hosts.
		r.pause = 0
	case r.isJob && !r.Hurried:
		r.pause = r.jobPause(retries, t.Elapsed, now)
	default: // A round or a notification waits for it, and an earlier job has already outlasted a restart.
		r.pause = min(r.check.Timeout.Duration()/20, maxConfirmationPause)
	}
}

// jobPause returns a quarter of the timeout, or less if the remaining retries wouldn't end before the deadline. It assumes that each takes
// as long as the latest try, and leaves one more pause to spare.
func (r *Run) jobPause(retries int, elapsed time.Duration, now time.Time) time.Duration {
	left := max(retries+1-r.failed, 0)
	spare := max(r.deadline.Sub(now)-time.Duration(left)*elapsed, 0)
	return min(r.check.Timeout.Duration()/4, maxJobPause, spare/time.Duration(left+1))
}

// mayRetry reports whether the run has tries and time left. It counts its own tries, because another run may begin the history anew.
func (r *Run) mayRetry(retries int, now time.Time) bool {
	hasTime := now.Add(r.pause).Before(r.deadline)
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
