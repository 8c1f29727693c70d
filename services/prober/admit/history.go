package admit

import (
	"regexp"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// maxChecks bounds the checks with a history. Further ones always count as new.
	maxChecks = 1 << 16
	// keepHistory is how long after two missing jobs a check's history is removed.
	keepHistory = time.Minute
	// mostPatience is how many times its timeout a run gets at most after a starved one, unless that is less than a minute.
	mostPatience = 8
)

// cost is what a run took.
type cost struct {
	cpu    time.Duration
	memory uint64
	tight  bool // getting its processor time took much of its timeout
	known  bool
}

// history is what a node has learned about a check.
type history struct {
	groupKey
	cost
	interval time.Duration
	until    time.Time
	pace     pace
	elapsed  time.Duration // of its latest run, without the wait for a processor
	passed   time.Duration // about the longest recent run that was up
	patience float32       // how many times its timeout the next job gets; 0: its latest run was not starved until the timeout
	timesOut bool          // its latest run timed out, and not because it was starved
}

// historyOf returns the history of a request's check. Jobs say whose check it is; a confirmation only does if no job has.
func (q *Queue) historyOf(r *Request) *history {
	key := groupKey{r.Owner, Program(r.Run)}
	if inner, _ := r.Unwrap(); key.owner == "" && inner.Plugin == events.RestrictedPlugin {
		key.owner = events.EditorOwner // The scheduler names no owners.
	}
	h := q.checks[r.Check]
	if h == nil || h.plugin != key.plugin {
		known := h != nil
		if h = (&history{groupKey: key, until: r.Arrived.Add(r.MaxWait + keepHistory)}); known || len(q.checks) < maxChecks {
			q.checks[r.Check] = h
		}
	}
	if r.Confirms == "" {
		h.owner, h.interval, h.until = key.owner, r.MaxWait, r.Arrived.Add(2*r.MaxWait+keepHistory)
	}
	return h
}

// limit returns the timeout of a run. A confirmation never gets more time, because its round doesn't.
func (h *history) limit(r *Request) time.Duration {
	if h.patience == 0 || r.Confirms != "" {
		return r.Timeout.Duration()
	}
	return min(time.Duration(float64(r.Timeout)*float64(h.patience)).Round(10*time.Millisecond), events.MaxTimeout)
}

// Outcome is how a run ended. It is zero if no plugin ran, or if the run says nothing about the check.
type Outcome struct {
	Status  events.Status
	Output  string
	Elapsed time.Duration
	CPU     time.Duration // 0 for an included plugin
	Waited  time.Duration // for a processor
	Memory  uint64        // 0 unless it was much
}

// Done ends a run, and learns from it. It reports whether the node starved the plugin, so that its result must not count.
func (q *Queue) Done(r *Request, o Outcome, now time.Time) (starved bool) {
	q.end(r, o.CPU)
	if o.Status == "" || o.Status == events.Unknown && o.CPU == 0 { // A plugin that couldn't start isn't cheap.
		return false
	}
	h, timeout := r.history, r.Timeout.Duration()
	starved = h.starved(o, timeout)
	h.elapsed, h.patience, h.timesOut = max(o.Elapsed-o.Waited, o.CPU, 1), 0, o.Status == events.Timeout && !starved
	if starved {
		q.overload.note(Processor, now)
	}
	if starved && o.Status == events.Timeout {
		h.patience = min(1.25*float32(o.Elapsed)/float32(h.elapsed), max(mostPatience, float32(time.Minute)/float32(timeout)))
		o.CPU = max(o.CPU, h.cpu, lightRun+1) // It didn't get all that it needs.
	}
	h.cost = cost{cpu: o.CPU, memory: o.Memory, tight: starved || o.CPU+o.Waited > timeout/4, known: true}
	q.plugins[h.plugin] = h.cost
	switch {
	case h.elapsed < quickRun:
		h.pace = quick
	case h.elapsed < timeout*3/4:
		h.pace = slow
	default:
		h.pace = hanging
	}
	if o.Status.Vote() == events.Up {
		h.passed = max(o.Elapsed, h.passed*7/8)
	}
	return starved
}

// aboutTime matches the output of a plugin that may complain about slowness.
var aboutTime = regexp.MustCompile(`(?i)time|slow|took|second|latency|deadline|elapsed|duration|\d ?(m?s|m?secs?)\b`)

// starved reports whether the wait for a processor may be the reason for a DOWN. A timeout counts if the plugin had three quarters of its
// time, or if the one before it counted. A FAIL counts if the check has been up in a run as long as this one. Otherwise a short wait only
// excuses a FAIL that mentions time: a refused connection is one however busy the node is.
func (h *history) starved(o Outcome, timeout time.Duration) bool {
	switch {
	case o.Status == events.Timeout:
		return !h.timesOut && o.Waited > 100*time.Millisecond && o.Elapsed-o.Waited < timeout*3/4
	case o.Status != events.Fail, o.Elapsed <= h.passed:
		return false
	}
	return o.Waited > max(timeout/4, time.Second) || o.Waited > max(o.Elapsed/4, 100*time.Millisecond) && aboutTime.MatchString(o.Output)
}
