package alert

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// The times of an alert's reports are their order. Once a clock that was ahead has dated one, all later ones get times just after it, until
// the real time has caught up. No time passes between those. So whatever waits goes by when this arbiter has heard of a report.

// placeWithin is how long after a report of an unknown alert the bus may still show that the report needs a later time.
const placeWithin = time.Minute

// heard says by this arbiter's clock when it has learned of the reports of an alert.
type heard struct {
	last     time.Time // of the last firing or end
	resolve  time.Time
	late     time.Time // the firing that waits
	unplaced *Report   // the last report, if the alert was unknown when it came
}

// Behind returns, by id, the alerts of which the book has something that seems newer than one of these reports. The clock of one of the two
// nodes is or was wrong then, and the reports need a time after the one that it returns.
func (b *Book) Behind(reports []Report, now time.Time) map[string]time.Time {
	behind := map[string]time.Time{}
	for i := range reports {
		r := &reports[i]
		if e := b.entries[r.ID()]; e != nil && (e.contradicts(r) || e.isAheadOf(r.Received)) {
			behind[r.ID()] = moment.Later(behind[r.ID()], e.placeFor(r, now))
		}
	}
	return behind
}

// contradicts reports whether the record has a contrary report that seems newer than this one.
func (e *entry) contradicts(r *Report) bool {
	return slices.ContainsFunc(e.view.Marks, func(m Mark) bool {
		return !m.At.Before(r.Received) && (m.Action != r.Action || m.Warning != r.Warning || m.Action == Fire && !m.Said.Equal(r.Starts))
	})
}

// newest returns the latest time in the record and the log. The log may have outlived the record.
func (e *entry) newest() time.Time {
	return moment.Later(moment.Later(e.view.Latest, e.lastEvent()), moment.Later(e.view.Done, e.view.Calmed))
}

func (e *entry) isAheadOf(t time.Time) bool { return moment.Ahead(e.newest(), t) }

// placeFor returns the time after which a report that is behind has its place. A firing must not pass for a late copy only because no
// time passes.
func (e *entry) placeFor(r *Report, now time.Time) time.Time {
	if !e.isAheadOf(r.Received) {
		return e.view.Latest
	}
	resolved := e.state.resolved
	if moment.Ahead(resolved, now) { // The resolve didn't say until when it holds.
		resolved = e.heard.resolve.Add(-senderSkew)
	}
	isLateCopy := r.Starts.Before(resolved) && now.Sub(e.heard.resolve) < lateAtMost
	if seemsLate := e.state.stale(Mark{Action: r.Action, Said: r.Starts, At: e.newest()}); seemsLate && !isLateCopy {
		return e.state.resolvedAt.Add(lateAtMost)
	}
	return e.newest()
}

// notePlace keeps a report that is being taken, if Behind couldn't judge it. A report from the future needs no later time: its copy could
// overtake the next report.
func (b *Book) notePlace(r Report, now time.Time) {
	e := b.entry(r.ID())
	e.heard.unplaced = nil
	isUnknown := e.seq == 0 && len(e.slots) == 0
	if isUnknown && !moment.Ahead(r.Received, now) {
		e.heard.unplaced, e.heard.last = &r, now
	}
}

// place adds a report once more with a later time, if it turns out to be behind. Nobody could tell its intake.
func (e *entry) place(now time.Time) {
	r := e.heard.unplaced
	switch {
	case e.isPlaced(now), e.lastEvent().Equal(r.Received):
		e.heard.unplaced = nil
	case e.isAheadOf(now): // A record that is only newer than the report may have one that this node has missed.
		r.Received = e.newest().Add(Tick)
		e.view, e.heard.unplaced = e.view.merged(r.record()), nil
	}
}

// isPlaced reports whether no report may still turn out to be behind.
func (e *entry) isPlaced(now time.Time) bool {
	return e.heard.unplaced == nil || now.Sub(e.heard.last) > placeWithin
}

// hear notes the time if the state has a new report.
func (e *entry) hear(before *judgement, now time.Time) {
	if !e.state.last.At.Equal(before.last.At) {
		e.heard.last = now
	}
	if !e.state.resolvedAt.Equal(before.resolvedAt) {
		e.heard.resolve = now
	}
	if waited := e.state.waiting.Waited; !waited.Equal(before.waiting.Waited) {
		e.heard.late = moment.Earlier(waited, now)
	}
}

// lastHeard returns when the last firing or end came, by this arbiter's clock.
func (e *entry) lastHeard() time.Time {
	if at := e.state.last.At; at.Sub(e.heard.last).Abs() <= moment.Skew {
		return at
	}
	return e.heard.last
}

// setBack makes nothing wait for a time that this arbiter's clock had reached before it was set back.
func (b *Book) setBack(now time.Time) {
	past := func(times ...*time.Time) {
		for _, at := range times {
			*at = moment.Past(*at, now)
		}
	}
	past(&b.awake, &b.ticked, &b.moved, &b.log.first, &b.log.last)
	for node, p := range b.peers {
		past(&p.changed)
		b.peers[node] = p
	}
	for _, s := range b.sources {
		past(&s.missing, &s.backlogMoved)
	}
	for _, e := range b.entries {
		past(&e.due, &e.since, &e.failures.first, &e.failures.last, &e.announced, &e.heard.last, &e.heard.resolve, &e.heard.late)
		for i := range e.begins {
			past(&e.begins[i])
		}
	}
}
