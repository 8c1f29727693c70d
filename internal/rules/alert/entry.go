package alert

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// entry is what an arbiter knows about one alert.
type entry struct {
	stored Record // as the bus has it
	seq    uint64 // of stored; 0: there is none
	view   Record // with the reports that aren't stored yet
	state  *judgement
	slots  []slot // usually one
	heard  heard
	// As in its record, but a record that was stored before 1.3 may lack them.
	group, member string

	due       time.Time // when to do its next job; zero: it has none
	since     time.Time // since when events wait to be committed; zero: none does
	failures  failures
	announced time.Time
	tries     int
	working   bool    // it is queued, or its job is being done
	proven    bool    // the last job has just shown that stored is the newest record, and no slot is newer than that
	chore     *Mark   // ends it, if the stored record proves to be the newest
	counted   *source // among whose open alerts
	owner     *source
	begins    []time.Time // the last times at which it began

	news        bool      // it has an event to commit
	paid        bool      // the pace of its source has let that one pass
	share       *share    // of that pace; nil: it isn't looked up yet
	hurried     bool      // an intake may wait for its record
	lastCounted time.Time // its last event, as the pace knows it
}

// slot is the last event of a check, or its finding.
type slot struct {
	check   events.Check
	warning bool
	seq     uint64
	open    bool
	at      time.Time // when it began or ended
	foreign bool      // a node that knows no alerts has ended it

	outage  *events.Outage  // while it is open
	finding *events.Finding // of a warning
}

// foreignPause is how long after a node that knows no alerts has ended an alert it begins again. Such a node ends it after a minute.
const foreignPause = time.Hour

func outageSlot(o *events.Outage, seq uint64) slot {
	s := slot{check: o.Check, seq: seq, open: o.Event == events.Opened, at: o.Time, foreign: o.Event == events.Removed && o.Alert == nil}
	if s.open {
		s.outage = o
	}
	return s
}

func findingSlot(f *events.Finding, seq uint64) slot {
	open := seq != 0 && f.Ended.IsZero()
	s := slot{check: f.Check, warning: true, seq: seq, open: open, at: moment.Later(f.Since, f.Ended), finding: f}
	s.foreign = seq != 0 && !open && f.Alert == nil
	return s
}

// slot returns what is known about a check, or the zero value.
func (e *entry) slot(c events.Check, warning bool) slot {
	for _, s := range e.slots {
		if s.check == c && s.warning == warning {
			return s
		}
	}
	return slot{}
}

func (e *entry) put(s slot) {
	e.slots = append(slices.DeleteFunc(slices.Clone(e.slots), func(o slot) bool { return o.check == s.check && o.warning == s.warning }), s)
}

func (e *entry) unsaved() bool { return !e.view.same(&e.stored) }

// open reports whether the alert fires. If its record is lost, the log says so.
func (e *entry) open() bool {
	return e.state.on() || len(e.state.steps) == 0 && slices.ContainsFunc(e.slots, func(s slot) bool { return s.open })
}

// event returns the job that writes the next event of the outage.
func (e *entry) event(by string) (Job, bool) {
	if s, m, ok := e.nextEnd(ofOutage); ok {
		// Suppose a warning seems to end the outage. A mere repetition never does that, so this record may lack the firing that began the
		// outage. As with a correction, only the newest record can tell.
		lowers := m.Action == Fire && m.Format >= exactFormat
		return Job{Outage: ended(s.outage, m, by), Last: s.seq, corrects: m.corrects || lowers}, true
	}
	if s, m, ok := e.nextBeginning(ofOutage); ok {
		return Job{Outage: e.view.opened(m, by), Last: s.seq, corrects: m.corrects}, true
	}
	return Job{}, false
}

// finding returns the job that ends or begins the warning.
func (e *entry) finding(by string, now time.Time) (Job, bool) {
	if s, m, ok := e.nextEnd(ofWarning); ok {
		return Job{Finding: calmed(*s.finding, m, by), Last: s.seq, corrects: m.corrects}, true
	}
	if s, m, ok := e.nextBeginning(ofWarning); ok {
		return Job{Finding: e.view.warning(m, s.finding, by, now), Last: s.seq, corrects: m.corrects}, true
	}
	return Job{}, false
}

// What nextEnd and nextBeginning are asked about.
const (
	ofOutage  = false
	ofWarning = true
)

// nextEnd returns the slot of an open outage or warning, and the report that ends it. It returns false if nothing ends.
func (e *entry) nextEnd(warning bool) (slot, Mark, bool) {
	for _, s := range e.slots {
		if s.warning != warning || !s.open {
			continue
		}
		if m, ok := e.state.endAfter(warning, s.at, e.view.Latest); ok {
			return s, m, true
		}
	}
	return slot{}, Mark{}, false
}

// nextBeginning returns the first report after the last end that begins an outage or a warning, and the slot that it will replace. It returns
// false if there is none, or if one is still open, under whichever check.
func (e *entry) nextBeginning(warning bool) (slot, Mark, bool) {
	lastEnd := e.view.ended(warning)
	for _, s := range e.slots {
		if s.warning != warning {
			continue
		}
		if s.open {
			return slot{}, Mark{}, false
		}
		lastEnd = moment.Later(lastEnd, s.at)
	}
	m, ok := e.state.beginningAfter(warning, lastEnd, e.view.Latest)
	return e.slot(e.view.check(m), warning), m, ok
}

// change returns the next job that people notice.
func (e *entry) change(by string, now time.Time) (Job, bool) {
	if job, ok := e.event(by); ok {
		return job, true
	}
	if job, ok := e.finding(by, now); ok {
		return job, true
	}
	for _, s := range e.slots {
		if ack := e.state.ack; s.outage != nil && ack.At.After(moment.Later(e.view.Acked, s.at)) {
			return Job{Remark: acknowledged(s.outage, ack)}, true
		}
	}
	return Job{}, false
}

// lastEvent returns the time of the newest event or finding.
func (e *entry) lastEvent() (at time.Time) {
	for _, s := range e.slots {
		at = moment.Later(at, s.at)
	}
	return at
}
