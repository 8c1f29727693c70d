package admit

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// maxChecks bounds the checks with a history. Further ones count as new, unless the node has starved them.
	maxChecks = 1 << 16
	// keepHistory is how long after two missing jobs a check's history is removed.
	keepHistory = time.Minute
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
	interval   time.Duration
	until      time.Time
	pace       pace
	elapsed    time.Duration // of its latest run, without the wait for a processor
	passedFrom time.Time     // when its latest good try began
	blame
}

// HasPassedSince reports whether a try of the request's check that began after a time was up.
func (r *Request) HasPassedSince(t time.Time) bool { return r.history.passedFrom.After(t) }

// historyOf returns the history of a request's check. Jobs say whose check it is; a confirmation only does if no job has.
func (q *Queue) historyOf(r *Request) *history {
	key := groupKey{r.Owner, Program(r.Run)}
	if inner, _ := r.Unwrap(); key.owner == "" && inner.Plugin == events.RestrictedPlugin {
		key.owner = events.EditorOwner // The scheduler names no owners.
	}
	h := q.checks[r.Check]
	if h == nil || h.plugin != key.plugin {
		known := h != nil
		h = (&history{groupKey: key, until: r.Arrived.Add(r.MaxWait + keepHistory)})
		if known || len(q.checks) < maxChecks {
			q.checks[r.Check] = h
		}
	}
	if r.Confirms == "" {
		h.owner, h.interval, h.until = key.owner, r.MaxWait, r.Arrived.Add(2*r.MaxWait+keepHistory)
	}
	return h
}

// Outcome is how a run ended. It is zero if no plugin ran, or if the run says nothing about the check.
type Outcome struct {
	Status  events.Status
	Elapsed time.Duration
	CPU     time.Duration // 0 for an included plugin
	Waited  time.Duration // for a processor
	Memory  uint64        // 0 unless it was much
	Worker  Load          // zero after most runs
}

// Tried learns from a try of a run. It reports whether the node starved the plugin, so that the try must not count.
// The run keeps its slot until End, so a retry waits for nothing.
func (q *Queue) Tried(r *Request, o Outcome, now time.Time) (starved bool) {
	q.adjustWindow(o.Worker)
	if r.need.included { // It leaves the window.
		r.awake = false
		q.countComputing(r, false)
		q.throttle.setRetrying(r, o.Status.Vote() == events.Down && o.Elapsed < quickRun, now)
	}
	if o.Status == "" || o.Status == events.Unknown && o.CPU == 0 { // A plugin that couldn't start isn't cheap.
		return false
	}
	h, timeout := r.history, r.Timeout.Duration()
	h.elapsed, starved = o.own(), h.judge(r, o, q.ranInBusyWorker(r, o), now)
	r.fails = h.fails
	if o.Status.Vote() == events.Up {
		h.passedFrom = now.Add(-o.Elapsed)
	}
	if starved {
		short := Processor
		if o.CPU == 0 {
			short = Worker
		}
		q.overload.note(short, now)
		if q.checks[r.Check] == nil && len(q.checks) < 2*maxChecks { // Without a history, it would abstain for ever.
			q.checks[r.Check] = h
		}
	}
	if starved && o.Status == events.Timeout && o.CPU > 0 {
		o.CPU = max(o.CPU, h.cpu, lightRun+1) // It didn't get all that it needs.
	}
	h.cost = cost{cpu: o.CPU, memory: o.Memory, tight: starved || o.CPU+o.Waited > timeout/4, known: true}
	q.plugins[h.plugin] = h.cost
	switch {
	case h.elapsed < quickRun:
		h.pace = quick
	case h.elapsed < timeout*3/4, o.Status.Vote() == events.Up:
		h.pace = slow
	default:
		h.pace = hanging
	}
	return starved
}

// own returns how long the run took without the wait for a processor.
func (o Outcome) own() time.Duration { return max(o.Elapsed-o.Waited, o.CPU, 1) }
