package quiet

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The book goes by the clock of its mailer. A time from a clock that was ahead would put off a reminder, or the end of the flapping, until
// that time comes.

// RemarkAt is Remark for a remark whose time may be from a wrong clock.
func (b *Book) RemarkAt(r events.Remark, date moment.Date, now time.Time) bool {
	if r.Kind == events.Commented { // It changes nothing, and its outage may be long forgotten.
		return false
	}
	if !b.Remark(redated(r, date.At(now))) {
		return false
	}
	x := b.outage(r.Check, r.Outage)
	if r.Kind == events.Suppressed && r.Event == events.Closed {
		return true
	}
	if x.dates == nil {
		x.dates = map[events.RemarkKind]moment.Date{}
	}
	wasGuessed := x.dates[r.Kind].Unknown(now)
	x.dates[r.Kind] = date
	if wasGuessed { // The guess may be later than this remark.
		x.redate(r.Kind, now)
	}
	return true
}

// redated returns a remark at another time. An acknowledgement for an hour still lasts for an hour.
func redated(r events.Remark, at time.Time) events.Remark {
	if !r.Ends.IsZero() {
		r.Ends = at.Add(r.Ends.Sub(r.Time))
	}
	r.Time = at
	return r
}

// redate gives the last remark of a kind the time that its date has now.
func (x *outage) redate(kind events.RemarkKind, now time.Time) {
	at := x.dates[kind].At(now)
	switch kind {
	case events.Suppressed:
		x.withheld = new(redated(*x.withheld, at))
	case events.Reminded:
		x.reminded, x.reminder = at, new(redated(*x.reminder, at))
	case events.Flapping:
		x.flapped, x.flap = at, new(redated(*x.flap, at))
	case events.Steady:
		x.steady = new(redated(*x.steady, at))
	case events.Acknowledged:
		x.acknowledge = new(redated(*x.acknowledge, at))
	case events.Unacknowledged:
		x.undoing = new(redated(*x.undoing, at))
	}
}

// ClockWasSet dates the remarks anew after a step of the wall clock. The caller does the same for each outage, with Redate.
func (b *Book) ClockWasSet(now time.Time) {
	for c, at := range b.added {
		b.added[c] = moment.Rebased(at, now)
	}
	for _, outages := range b.checks {
		for _, x := range outages {
			x.notified = moment.Past(moment.Rebased(x.notified, now), now)
			for kind := range x.dates {
				x.redate(kind, now)
			}
		}
	}
}

// Redate sets when an outage began and ended, if the book has those events. guessed says that it may have begun much earlier.
func (b *Book) Redate(c events.Check, outage string, opened, closed time.Time, guessed bool) {
	x := b.checks[c][outage]
	if x == nil || x.opened.IsZero() {
		return
	}
	x.opened, x.guessed = opened, guessed
	if !x.closed.IsZero() && !closed.IsZero() {
		x.closed = closed
	}
}

// Latest records which outage of a check is the last one in the log, whatever their times say.
func (b *Book) Latest(c events.Check, outage string) {
	for id, x := range b.checks[c] {
		x.latest = id == outage
	}
	b.noteServer(c)
}

// IsGuessed reports whether a remark may be much older than its time in the book says.
func (b *Book) IsGuessed(r *events.Remark, now time.Time) bool {
	x := b.checks[r.Check][r.Outage]
	return x != nil && x.dates[r.Kind].Unknown(now)
}
