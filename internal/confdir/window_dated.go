package confdir

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// dated reads a window that begins with a date, if one comes next.
func (p *windowParser) dated() (w events.Window, ok bool) {
	ahead := *p
	ahead.take(fromWord)
	day, ok := ahead.date(onceExample)
	if !ok {
		return w, false
	}
	*p = ahead
	if p.strict && !p.at(startsClock) {
		return p.once(day, p.wholeDates(day)), true
	}
	return p.once(day, p.span(true)), true
}

// wholeDates reads the rest of "2026-12-24" or "2026-12-24 to 2026-12-26". The last day is included, as in an absence.
func (p *windowParser) wholeDates(first time.Time) span {
	s := span{lastDate: first, ends: clock{since: wholeDay}}
	if p.took(toWord) {
		last, isDate := p.date(onceExample)
		if !isDate || p.at(startsClock) {
			p.fail("doesn't say at which time the window begins", onceExample)
		}
		s.lastDate = last
	}
	p.take(allDay)
	p.zone()
	return s
}

// once returns a window between two moments. If the end has no date, it is the next moment with that time of day.
func (p *windowParser) once(day time.Time, s span) (w events.Window) {
	loc, err := events.Location(p.inZone())
	if err != nil {
		p.fail(err.Error(), "")
		return w
	}
	at := func(day time.Time, clock time.Duration) time.Time {
		return events.ClockTime(day.Year(), day.Month(), day.Day(), 0, int(clock.Minutes()), loc).UTC()
	}
	begins, ends := s.begins.since, s.ends.since
	w.From = at(day, begins)
	switch {
	case s.length > 0:
		w.Until = w.From.Add(s.length)
	case !s.lastDate.IsZero():
		w.Until = at(s.lastDate, ends)
	case ends <= begins:
		w.Until = at(day.AddDate(0, 0, 1), ends)
	default:
		w.Until = at(day, ends)
	}
	if w.Until.Equal(w.From) && ends > begins && (s.lastDate.IsZero() || s.lastDate.Equal(day)) {
		w.Until = w.From.Add(ends - begins) // The window contains the whole change to summer time.
	}
	switch length := w.Until.Sub(w.From); {
	case length <= 0:
		p.fail("the window ends before it begins", onceExample)
	case length > events.MaxOnce:
		p.fail(fmt.Sprintf("the window is %.0f days long", length.Hours()/24), fmt.Sprintf("at most %.0f are allowed", events.MaxOnce.Hours()/24))
	}
	return w
}
