package outbox

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// lapse is a time in which a recipient can't be reached, or nobody can by mail. All mailers know the same lapses, because they follow from
// the records and the deliveries.
type lapse struct {
	since time.Time
	final bool // a notification was given up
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
	if _, known := s.lapses[lapseKey(r)]; !known {
		s.lapses[lapseKey(r)] = lapse{since: r.since}
	}
}

// learnReach records how the sending of a notice ended.
func (s *State) learnReach(r *row) {
	switch {
	case r.state == failed:
		s.lapses[r.key] = lapse{since: r.at, final: true}
	case r.arrived():
		if delete(s.lapses, r.key); !isChannel(r.key) {
			delete(s.lapses, events.EverybodyByMail)
		}
	}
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
		return sooner(r.since.Add(s.Timing.Unreached), s.lastsAt(lapseKey(r)))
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
