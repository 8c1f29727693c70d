package alert

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// A firing that comes just after its own resolve may be a copy that was delayed. But if one Prometheus of a pair misses a scrape,
// Alertmanager sends just the same, and the alert still fires. Only a copy is followed by another resolve. So the firing waits for one.

const (
	// shortWait is for a firing at a node that had received the resolve. Only a second sender can still be on its way there.
	shortWait = time.Minute
	// longWait is for other nodes. Alertmanager may bring them the resolve only at its next group_interval, which is 5 minutes by default.
	longWait = 6 * time.Minute
)

// resolve is the end of what began before until, by the sender's clock.
type resolve struct {
	node      string
	at, until time.Time
}

func (r resolve) ends(firing Mark) bool { return firing.Said.Before(r.until) }

// late reports whether a mark may be a late copy of a firing that is resolved.
func (j *judgement) late(m Mark) bool {
	isOpenAgain := m.Format >= exactFormat && j.on() && !m.Said.Before(j.starts)
	if m.Action != Fire || m.Said.IsZero() || !m.Waited.IsZero() || isOpenAgain {
		return false
	}
	return m.Said.Before(j.resolved) && m.At.Sub(j.resolvedAt) < lateAtMost
}

// stale reports whether a firing means nothing: a later one is open, or it has waited and a resolve has come meanwhile.
func (j *judgement) stale(m Mark) bool {
	if !m.Waited.IsZero() {
		return slices.ContainsFunc(j.resolves, func(r resolve) bool { return r.at.After(m.Waited) && r.ends(m) })
	}
	return j.late(m) && (j.on() || m.Format < exactFormat)
}

func (j *judgement) waits() bool { return j.waiting.Action == Fire }

// wait adds a late firing. If several wait, the one that is due first stands for all.
func (j *judgement) wait(m Mark) {
	pause := longWait
	if slices.ContainsFunc(j.resolves, func(r resolve) bool { return r.node == m.Node && r.ends(m) }) {
		pause = shortWait
	}
	m.Waited, m.At = m.At, m.At.Add(pause)
	if j.waits() {
		said, warning := moment.Later(j.waiting.Said, m.Said), j.waiting.Warning && m.Warning
		if j.waiting.At.Before(m.At) {
			m = j.waiting
		}
		m.Said, m.Warning = said, warning
	}
	j.waiting = m
}

// hearResolve notes a resolve, which ends the wait of a firing that it names.
func (j *judgement) hearResolve(r resolve) {
	j.resolves = append(slices.Clip(j.resolves), r) // Copies of a judgement share the list.
	if r.ends(j.waiting) {
		j.waiting = Mark{}
	}
}

// hasWaited reports whether a late firing is due. All arbiters add the same mark for it, so that needs no majority.
func (e *entry) hasWaited(now time.Time) bool {
	m := &e.state.waiting
	return e.state.waits() && now.Sub(e.heard.late) >= m.At.Sub(m.Waited)
}
