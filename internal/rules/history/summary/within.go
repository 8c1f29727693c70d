package summary

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Within returns a summary with only the times that lay between two moments.
//
// A summary says when a check was down, but not when it was up or blind. That time is taken to follow the first moment that counted, without a
// pause. So a check that was removed at noon has no share in the afternoon.
func Within(s events.Summary, from, until time.Time) events.Summary {
	all := s.AllDowntimes()
	first := moment.Later(s.From, s.First)
	last := first.Add((s.Up + s.Down + s.Silenced + s.Blind).Duration())
	for _, d := range all {
		last = moment.Later(last, d.Until)
	}
	last = moment.Earlier(last, s.From.Add(s.Period.Length()))
	rest := last.Sub(first) - (s.Down + s.Silenced).Duration()
	restInside := moment.Earlier(last, until).Sub(moment.Later(first, from))

	s.Downtimes = DowntimesWithin(all, from, until)
	s.Down = 0
	s.Silenced = 0
	for _, d := range s.Downtimes {
		s.Down += d.Down
		s.Silenced += d.Silenced
	}
	restInside -= (s.Down + s.Silenced).Duration()
	s.Up = share(s.Up, restInside, rest)
	s.Blind = share(s.Blind, restInside, rest)
	return s
}

// DowntimesWithin returns the parts of some downtimes that lay between two moments.
func DowntimesWithin(all []events.Downtime, from, until time.Time) (parts []events.Downtime) {
	for _, d := range all {
		part := events.Downtime{From: moment.Later(d.From, from), Until: moment.Earlier(d.Until, until)}
		inside := part.Until.Sub(part.From)
		if inside > 0 {
			part.Down = share(d.Down, inside, d.Until.Sub(d.From))
			part.Silenced = share(d.Silenced, inside, d.Until.Sub(d.From))
			parts = append(parts, part)
		}
	}
	return parts
}

// share returns as much of a time as part is of whole.
func share(of events.Millis, part, whole time.Duration) events.Millis {
	fraction := min(float64(max(part, 0))/float64(max(whole, 1)), 1)
	return events.Millis(time.Duration(float64(of) * fraction).Round(time.Millisecond))
}

// Adopt replaces what the book of an hour has of a check with what another arbiter has counted, if that is more. It reports whether it did.
func (b *Book) Adopt(s events.Summary) bool {
	if s.Period != b.period || !s.From.Equal(b.from) {
		return false
	}
	b.settleAll()
	s = Within(s, b.from, b.at) // The other arbiter may be a second ahead, and this book will count that second itself.
	s.Unseen = 0
	p := b.page(s.Check)
	own := time.Duration(p.times[Up]+p.times[Down]+p.times[Silenced]) * time.Millisecond
	if (s.Up + s.Down + s.Silenced).Duration() <= own {
		return false
	}
	*p = page{standing: p.standing, pass: p.pass}
	b.Add(s)
	return true
}
