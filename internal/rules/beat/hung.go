package beat

import (
	"cmp"
	"slices"
	"time"
)

// Runs that overlap have a rid each. While one of them hangs the others go on succeeding, and a record soon drops its start. So the node
// that received a start watches it, and tells the others if it gets no end.

const (
	keptRunning = 256
	// hangsFor is how long a hung run keeps its check down although other runs succeed, so that the nodes can vote on it. It is two
	// periods if that is less.
	hangsFor = time.Minute
	noEnd    = "started %s, but no end within %s"
)

// watch begins to wait for the end of a start that this node has received.
func (e *entry) watch(start Beat) {
	overtaken := func(b Beat) bool { return b.Kind.ends() && b.RID == start.RID }
	if start.Kind == Start && start.RID != "" && len(e.running) < keptRunning && !slices.ContainsFunc(e.Beats, overtaken) {
		e.running = append(e.running, start)
	}
}

// unwatch stops waiting for the starts that some beats end.
func (e *entry) unwatch(beats []Beat) {
	for _, end := range beats {
		e.running = slices.DeleteFunc(e.running, func(start Beat) bool {
			return end.Kind.ends() && start.endedBy(end) && (end.RID != "" || end.Time.After(start.Time))
		})
	}
}

// isLate reports whether the end of a start is overdue.
func (t *trial) isLate(start Beat) bool { return t.now.Sub(start.Time) > t.Runtime }

// covered reports whether the end of a run was already overdue when the last outage ended. However late such a run is found, it opens no
// other outage.
func (t *trial) covered(start time.Time) bool {
	run := t.runOf(start)
	if !run.To.Before(t.ended) {
		return false
	}
	excuse, excused := t.excuses(run)
	return !excused || t.ended.Sub(excuse.To) > t.Runtime // see awaits
}

// findHung records the last watched run that hangs, and the first one that is late with an excuse. It needs the answers of the other nodes,
// because one of them may have the end.
func (t *trial) findHung(e *entry) {
	if t.absent() != "" || len(t.vanished) > 0 {
		return
	}
	var running []Beat
	var late time.Time
	for _, start := range e.running {
		if !t.isLate(start) {
			running = append(running, start)
			continue
		}
		run := t.runOf(start.Time)
		_, deaf := t.gap(run.From, run.To)
		success, _ := t.last(Kind.succeeded)
		switch excuse, excused := t.excuses(run); {
		case t.covered(start.Time):
		case deaf || excuse.CutOff: // The end may have been lost.
		case excused && t.awaits(excuse):
			running, late = append(running, start), cmp.Or(late, start.Time)
		case excused && success.Time.Before(start.Time): // No other run hides this one, so the next run decides.
		default:
			t.Hung = Span{start.Time, t.now}
		}
	}
	e.running = running
	if !late.Equal(e.late) {
		e.late, t.Late = late, Span{late, t.now}
	}
}

// runOf returns the time in which a run must end.
func (t *trial) runOf(start time.Time) Span { return Span{start, start.Add(t.Runtime)} }

// awaits reports whether a run with an excuse may still end. It gets one runtime from the end of the excuse.
func (t *trial) awaits(excuse Excuse) bool { return t.now.Sub(excuse.To) <= t.Runtime }

// endExcused reports whether the end of a run may have been lost in a gap, or was not to be expected.
func (t *trial) endExcused(start Beat) bool {
	run := t.runOf(start.Time)
	_, deaf := t.gap(run.From, run.To)
	_, excused := t.excuses(run)
	return deaf || excused
}

// hangs reports whether a run was found to hang a moment ago, or none has succeeded since.
func (t *trial) hangs() bool {
	success, _ := t.last(Kind.succeeded)
	return !t.Hung.To.IsZero() && !t.covered(t.Hung.From) && (success.Time.Before(t.Hung.To) || t.now.Sub(t.Hung.To) < min(hangsFor, 2*t.Expect.period))
}
