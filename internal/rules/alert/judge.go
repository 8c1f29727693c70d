package alert

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

const (
	// senderSkew is how far a sender's clock may be wrong without harm, and how far the clocks of a pair of senders may differ.
	senderSkew = time.Minute
	// lateAtMost is how long after a resolve a copy of an earlier repetition may arrive. After that, the sender means it.
	lateAtMost = 4 * time.Minute
	// exactFormat is the first format in which no firing is dropped, no repetition lowers an outage, and alerts can share a key.
	exactFormat = 6
	// Tick is the least time between two reports of one node. Corrections take the nanoseconds in between.
	Tick = time.Microsecond
)

// judgement goes through the marks of a record in their order.
type judgement struct {
	steps  []Mark    // the firings and ends that count
	last   Mark      // of them
	ack    Mark      // the last acknowledgement of the present firing
	starts time.Time // of the present firing, by the sender's clock
	first  Mark      // with which the alert last began, or changed between outage and warning

	startsAhead bool    // starts was still in the future when it was received
	setRight    redated // the last firing that a resolve from before its start has ended

	resolved   time.Time // what began before this is over, by the sender's clock
	resolvedAt time.Time // when the last resolve was received
	resolves   []resolve // since the alert last began
	waiting    Mark      // the firing that follows at its At, unless a further resolve comes first: see late.go
}

// redated is a firing and its resolve, by the sender's clock.
type redated struct{ starts, until time.Time }

func judge(marks []Mark) *judgement {
	j := &judgement{}
	for _, m := range marks {
		if why := j.replacedBy(m); why != "" {
			j.steps = append(j.steps, Mark{Action: Close, At: m.At.Add(-Tick / 2), Node: m.Node, Reason: why})
		}
		if j.add(m) {
			j.steps = append(j.steps, j.last)
		}
	}
	return j
}

func (j *judgement) on() bool { return j.last.Action == Fire }

// restsOn reports whether the state would be another one without a mark.
func (j *judgement) restsOn(m Mark) bool {
	return m.compare(j.last) == 0 || j.on() && m.compare(j.first) == 0
}

// replacedBy says why the next mark ends the present firing and begins another one, which notifies again; or nothing.
func (j *judgement) replacedBy(m Mark) string {
	switch {
	case m.Action != Fire || !j.on() || j.stale(m):
	case m.Said.After(moment.Later(j.last.At, j.starts).Add(senderSkew)):
		return "it had ended without a resolve, and has begun again"
	case m.News && (j.ack.Action != "" || m.More >= 10*j.first.More):
		return "there are even more now"
	case m.Widens && m.Reach > j.first.Reach:
		return "further recipients miss alerts now"
	}
	return ""
}

// with returns what the judgement would be after a further mark.
func (j judgement) with(m Mark) judgement {
	j.add(m)
	return j
}

// add takes the next mark, and reports whether it counts as a firing or an end. If it counts, it becomes j.last.
func (j *judgement) add(m Mark) (counts bool) {
	switch m.Action {
	case Fire:
		return j.addFiring(m)
	case Resolve:
		return j.addResolve(m)
	case Acknowledge:
		j.ack = m
	case Close:
		j.last = m
		return true
	case expire:
		// An expiry names the last repetition that its arbiter knew. If there is a later one, the alert goes on.
		wasRepeated := j.on() && j.last.At.After(m.Said)
		if !wasRepeated {
			j.last = m
			return true
		}
	}
	return false
}

func (j *judgement) addFiring(m Mark) (counts bool) {
	if j.stale(m) {
		return false
	}
	if j.late(m) {
		j.wait(m)
		return false
	}
	begins := !j.on() || j.replacedBy(m) != ""
	if begins {
		j.resolves = nil
		j.waiting = Mark{}
	} else if m.Format >= exactFormat { // A repetition never lowers an outage.
		m.Warning = m.Warning && j.last.Warning
	}
	changesKind := m.Warning != j.last.Warning // between outage and warning
	if begins || changesKind {
		j.first = m
		j.ack = Mark{}
	}
	if begins || m.Said.After(j.starts) { // If a pair of senders gives two starts, the later one counts.
		j.starts = m.Said
		j.startsAhead = moment.Ahead(m.Said, m.At)
	}
	j.last = m
	return true
}

// addResolve also remembers a resolve that doesn't count, because the firing that it is about may come late.
func (j *judgement) addResolve(m Mark) (counts bool) {
	until := j.holdsUntil(m)
	switch {
	case j.isEndedBy(m):
		counts = true
	case j.endsMisdated(m):
		counts = true
		j.setRight = redated{starts: j.starts, until: until}
	}
	if counts {
		j.last = m
	}
	j.resolved = moment.Later(j.resolved, until)
	j.resolvedAt = m.At
	j.hearResolve(resolve{node: m.Node, at: m.At, until: until})
	return counts
}

// holdsUntil returns the time, by the sender's clock, before which a firing must have begun for a resolve to be about it. If the resolve
// doesn't say, it is about the present firing, and about all that began more than senderSkew before it was received.
func (j *judgement) holdsUntil(m Mark) time.Time {
	if !m.Said.IsZero() {
		return m.Said
	}
	justAfterStart := j.starts.Add(time.Nanosecond)
	return moment.Later(justAfterStart, m.At.Add(-senderSkew))
}

// isEndedBy reports whether a resolve is about the present firing, and not about an earlier one.
func (j *judgement) isEndedBy(m Mark) bool {
	switch {
	case m.Said.IsZero():
		return true
	case j.starts.IsZero(): // If the firing has no time, only a resolve that was heard before is known to be about an earlier one.
		return m.Said.After(j.resolved)
	}
	return m.Said.After(j.starts)
}

// endsMisdated reports whether a resolve ends the present firing although it is dated before the start. A start in the future proves no
// order once the sender's times are right again. Only a resolve that was heard before is then known to be about another firing.
func (j *judgement) endsMisdated(m Mark) bool {
	if m.Format < exactFormat || !j.on() {
		return false
	}
	areCopies := j.setRight.starts.Equal(j.starts) && j.setRight.until.Equal(m.Said)
	isNew := m.Said.After(j.resolved)
	return areCopies || isNew && j.startsAhead && !moment.Ahead(m.Said, m.At)
}

// endAfter returns the report that ends an outage, or a warning, which is open since a time.
func (j *judgement) endAfter(warning bool, since, latest time.Time) (Mark, bool) {
	return j.next(warning, true, since, latest)
}

// beginningAfter returns the report that begins an outage, or a warning, after the last one has ended.
func (j *judgement) beginningAfter(warning bool, lastEnd, latest time.Time) (Mark, bool) {
	return j.next(warning, false, lastEnd, latest)
}

// next returns the first report after a time that changes whether the outage, or the warning, is open. latest is that of the record.
//
// A report that arrives late can change the meaning of those that were carried out. Then the state is corrected, unless the record is
// older than the log.
func (j *judgement) next(warning, open bool, since, latest time.Time) (Mark, bool) {
	changes := func(m Mark) bool { return (m.Action == Fire && m.Warning == warning) != open }
	for _, m := range j.steps {
		if m.At.After(since) && changes(m) {
			return m, true
		}
	}
	m := j.last
	m.At, m.corrects = since.Add(1), true
	return m, len(j.steps) > 0 && changes(m) && since.Sub(latest) < Tick/10
}
