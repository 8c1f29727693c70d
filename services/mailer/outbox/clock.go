package outbox

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Any clock may be hours or years wrong, and then be set right. So the table keeps each time from a message as a moment.Date, and decides
// by when that was on this mailer's clock. Alarms and this mailer's own moments go by the monotonic clock.
// A date that is merely old is believed: alerts are committed late, and a trouble begins before it is decided.

// clockWasSet dates everything anew after a step of the wall clock, and reads the logs again: they are searched by time.
func (s *State) clockWasSet() {
	s.started = moment.Rebased(s.started, s.now)
	s.book.ClockWasSet(s.now)
	if s.told.ClockWasSet(s.now) {
		s.lacks = true // The journal has the wrong times.
	}
	topics := slices.Collect(maps.Values(s.topics))
	for _, t := range topics {
		for _, x := range t.stories {
			s.redateStory(x)
		}
		for _, r := range t.rows {
			s.redateRow(r)
		}
		t.sort()
	}
	for key, l := range s.lapses {
		l.since = s.past(l.since)
		s.lapses[key] = l
	}
	for key, at := range s.reached {
		s.reached[key] = s.past(at)
	}
	for _, g := range s.groups {
		g.since, g.tried = s.past(g.since), s.past(g.tried)
	}
	s.keepDueDates()
	s.touchAll(topics)
	Gap{}.apply(s)
}

// keepDueDates plans the bulletins again that wait for a time of day. If the clock that has made one was ahead, its date means nothing,
// and it waits only as long as it would have.
func (s *State) keepDueDates() {
	var groups []*group
	for _, g := range s.groups {
		if g.hours != nil && !moment.Ahead(g.hours.made, s.now) {
			groups = append(groups, g)
		}
	}
	slices.SortFunc(groups, func(a, b *group) int { return cmp.Compare(a.key.notice, b.key.notice) })
	for _, g := range groups {
		s.plan(g, g.hours.due, "")
	}
}

// past returns a moment that is over, by the wall clock as it is now.
func (s *State) past(at time.Time) time.Time { return moment.Past(moment.Rebased(at, s.now), s.now) }

func (s *State) redateStory(x *story) {
	x.seen, x.heard, x.proposedEnd = s.past(x.seen), s.past(x.heard), s.past(x.proposedEnd)
	s.placeStory(x)
}

func (s *State) redateRow(r *row) {
	r.seen, r.began, r.rang = s.past(r.seen), s.past(r.began), s.past(r.rang)
	r.since, r.tried = s.past(r.since), s.past(r.tried)
	before := r.at
	r.at = r.date.At(s.now)
	switch d := r.doubt; {
	case d == nil:
	case d.at.Round(0).Equal(before):
		d.at, d.heard = r.at, s.past(d.heard)
	default:
		d.at, d.heard = s.past(d.at), s.past(d.heard)
	}
	if h := r.hand; h != nil {
		h.since, h.began = s.past(h.since), s.past(h.began)
	}
}

// dateEvent takes the times of an event. live says that it has just been decided. The first news of a time counts, unless that was read.
func (s *State) dateEvent(x *story, e Event, live bool) {
	date := func(old moment.Date, given time.Time, ofEvent bool) moment.Date {
		switch known := old.Given.Equal(given); {
		case known && old.Live():
			return old
		case ofEvent && live:
			return moment.Heard(given, s.now)
		case ofEvent && moment.Ahead(given, s.now) && !e.Stored.IsZero() && !moment.Read(e.Stored, s.now).Wrong(s.now):
			return moment.Heard(given, e.Stored) // The log's leader had a better clock.
		case known:
			return old
		default:
			return moment.Read(given, s.now)
		}
	}
	if _, began := e.story(); x.seq == 0 || x.beginning.Given.Equal(began) {
		x.beginning = date(x.beginning, began, e.step() == 1)
	}
	if e.ends() && (e.step() > x.steps || x.end.Given.Equal(e.decided())) {
		x.end = date(x.end, e.decided(), true)
	}
	s.placeStory(x)
}

// placeStory sets when a story began and ended, by this mailer's clock.
func (s *State) placeStory(x *story) {
	x.began, x.ended = x.beginning.At(s.now), x.end.At(s.now)
	if t := x.topic; t.isCheck() {
		s.book.Redate(t.check, x.id, x.began, x.ended, x.beginning.Unknown(s.now))
	}
}

// isLive reports whether an event that is being committed was decided just now. It wasn't if its arbiter has waited for a majority, or if
// the news has lain in a pause.
func (s *State) isLive(e Event) bool {
	id, _ := e.story()
	if t := s.topics[e.key()]; t != nil && t.story(id) != nil && !t.story(id).announced.IsZero() {
		return !moment.Ahead(s.now, e.decided()) // Then only a date that is ahead shows a wrong clock.
	}
	return !s.now.Before(s.piledUp)
}

// whenDecided returns when one of a story's events was decided, by this mailer's clock.
func (s *State) whenDecided(x *story, e Event) time.Time {
	switch given := e.decided(); {
	case given.Equal(x.end.Given):
		return x.ended
	case given.Equal(x.beginning.Given):
		return x.began
	default:
		return moment.Past(given, s.now)
	}
}

// endedLongAgo reports whether the end of a story is too old for a message. Suppose the clocks are set forward while an end waits for a
// majority: its date is old then, but the arbiters have only just announced it.
func (s *State) endedLongAgo(x *story) bool {
	justAnnounced := !x.proposedEnd.IsZero() && s.now.Sub(x.announced) <= s.Timing.GiveUp
	return !justAnnounced && s.now.Sub(x.ended) > s.Timing.GiveUp
}

// redated returns an event of an outage with the times of this mailer's clock.
func (s *State) redated(x *story, e Event) events.Outage {
	o := *e.Outage
	o.Time = s.whenDecided(x, e)
	if o.Opened.Equal(x.beginning.Given) {
		o.Opened = x.began
	}
	return o
}

// storedSince returns from when on the logs have what is about a story; the zero time: that isn't known. They go by their leaders' clocks.
func (s *State) storedSince(x *story) time.Time {
	if x.beginning.Unknown(s.now) {
		return time.Time{}
	}
	return moment.Earlier(x.began, x.beginning.Given)
}

// eventsSince returns from when on a Find has to read the log for the events of a story. It is never the zero time, which reads none.
func (s *State) eventsSince(x *story) time.Time {
	return moment.Later(s.storedSince(x).Add(-time.Hour), time.Unix(1, 0))
}

// dateDelivery returns the date of a delivery. One that is heard may be stored late, so only a time that is ahead shows a wrong clock.
func (s *State) dateDelivery(r *row, given time.Time, read bool) moment.Date {
	switch {
	case sameDate(r.date.Given, given) && r.date.Wrong(s.now):
		return r.date
	case read || moment.Ahead(s.now, given):
		return moment.Read(given, s.now)
	default:
		return moment.Heard(given, s.now)
	}
}

// sameDate reports whether two times may be the same one, before and after it was stored.
func sameDate(a, b time.Time) bool { return !a.IsZero() && a.Sub(b).Abs() < time.Millisecond }

// cameAfter reports whether the sender of a row knew of an earlier row's message when it began. That order needs no clock.
func (r *row) cameAfter(earlier *row) bool { return sameDate(r.after, earlier.date.Given) }

// asWritten returns a record with the times of this mailer's clock, if its writer's clock was ahead.
func (s *State) asWritten(w events.Waiting) events.Waiting {
	waited := *w.Notice.Waited
	w.Notice.Waited = &waited
	if ahead := w.Tried.Sub(s.now); ahead > skew {
		w.Tried = s.now
		w.Due = w.Due.Add(-ahead)
	}
	waited.Since = moment.Past(waited.Since, s.now)
	return w
}
