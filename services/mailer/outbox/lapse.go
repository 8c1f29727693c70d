package outbox

import (
	"cmp"
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lapse is a time in which a recipient can't be reached, or nobody can by mail. All mailers know the same lapses, because they follow from
// the records and the deliveries.
type lapse struct {
	since time.Time
	last  time.Time // the latest failed attempt
	final bool      // a notification was given up
}

// lapseKey returns who can't be reached if a row waits after a failure.
func lapseKey(r *row) string {
	if r.waits.server != "" {
		return events.EverybodyByMail
	}
	return r.key
}

// learnLapse records that an attempt has failed.
func (s *State) learnLapse(r *row) {
	l := s.lapses[lapseKey(r)]
	l.since, l.last = cmp.Or(l.since, r.since), s.now
	s.lapses[lapseKey(r)] = l
}

// learnReach records how the sending of a notice ended.
func (s *State) learnReach(r *row) {
	switch {
	case r.state == failed:
		s.lapses[r.key] = lapse{since: r.at, final: true}
	case r.arrived():
		s.reached[r.key] = moment.Later(s.reached[r.key], moment.Sooner(r.at, s.now))
		delete(s.lapses, r.key)
		if !isChannel(r.key) {
			delete(s.lapses, events.EverybodyByMail)
		}
	}
}

// forgetLapses drops the lapses that no notice has confirmed for a day: the next failure may be a short one.
func (s *State) forgetLapses() {
	maps.DeleteFunc(s.lapses, func(_ string, l lapse) bool { return s.now.Sub(moment.Later(l.since, l.last)) > keep })
	maps.DeleteFunc(s.reached, func(_ string, at time.Time) bool { return s.now.Sub(at) > s.Timing.Longest })
}

// lastsAt returns when a lapse is more than a short failure; the zero time: there is none.
func (s *State) lastsAt(key string) time.Time {
	l := s.lapses[key]
	if l.final || l.since.IsZero() {
		return l.since
	}
	return l.since.Add(s.Timing.Unreached)
}

// unreachableAt returns from when on others are notified instead of a row's recipient; the zero time: no attempt has failed.
func (s *State) unreachableAt(r *row) time.Time {
	switch {
	case r.state == failed:
		return s.now
	case r.final() || r.tried.IsZero():
		return time.Time{}
	default:
		return moment.Sooner(r.since.Add(s.Timing.Unreached), s.lastsAt(lapseKey(r)))
	}
}

// mailIsDown reports whether a row can't be sent because no mail can.
func (s *State) mailIsDown(r *row) bool {
	if r.state != failed {
		return lapseKey(r) == events.EverybodyByMail
	}
	at := s.lastsAt(events.EverybodyByMail)
	return !isChannel(r.key) && !at.IsZero() && !at.After(s.now)
}
