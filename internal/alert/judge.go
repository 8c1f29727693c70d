package alert

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
)

const (
	// senderSkew is how far a sender's clock may be behind without harm, if its resolves have no time.
	senderSkew = time.Minute
	// Tick is the least time between two reports of one node. Corrections take the nanoseconds in between.
	Tick = time.Microsecond
)

// judgement goes through the marks of a record in their order.
type judgement struct {
	steps  []Mark    // the firings and ends that count
	last   Mark      // of them
	began  time.Time // when the alert last began, or changed between outage and warning
	ack    Mark      // the last acknowledgement of the present firing
	starts time.Time // of the present firing, by the sender's clock

	resolved   time.Time // what began before this is over, by the sender's clock
	resolvedAt time.Time // when that was received
}

func judge(marks []Mark) *judgement {
	j := &judgement{}
	for _, m := range marks {
		if j.add(m) {
			j.steps = append(j.steps, m)
		}
	}
	return j
}

func (j *judgement) on() bool { return j.last.Action == Fire }

// add reports whether the next mark counts as a firing or an end.
func (j *judgement) add(m Mark) (counts bool) {
	switch m.Action {
	case Fire:
		if !m.Said.IsZero() && m.Said.Before(j.resolved) && m.At.Sub(j.resolvedAt) < Memory {
			return false
		}
		if !j.on() {
			j.starts = time.Time{}
		}
		if !j.on() || j.last.Warning != m.Warning {
			j.began, j.ack = m.At, Mark{}
		}
		j.starts, counts = moment.Later(j.starts, m.Said), true
	case Resolve:
		until := m.Said
		if until.IsZero() {
			until = moment.Later(j.starts.Add(1), m.At.Add(-senderSkew))
		}
		// If the firing has no time, only a resolve that was heard before is known to be about an earlier one.
		counts = m.Said.IsZero() || until.After(j.starts) && (until.After(j.resolved) || !j.starts.IsZero())
		if until.After(j.resolved) {
			j.resolved, j.resolvedAt = until, m.At
		}
	case Acknowledge:
		j.ack = m
	case Close:
		counts = true
	case expire:
		counts = !j.on() || !j.last.At.After(m.Said)
	}
	if counts {
		j.last = m
	}
	return counts
}

// next returns the report that ends an outage which is open since a time, or that begins one after a time. With warning it does the same
// for warnings. latest is that of the record.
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
	m.At = since.Add(1)
	return m, len(j.steps) > 0 && changes(m) && since.Sub(latest) < Tick/10
}
