package alert_test

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An arbiter must not drop a firing, and waits for no other arbiter. If it has missed the one report that gives a firing another meaning,
// it begins a warning that a perfect node wouldn't. The simulator accepts these two situations, and no other warning too many.

// turn is a report with all its tries and copies, and what the referee has made of it.
type turn struct {
	told
	from, to time.Time
	level    string
	isOver   bool // its firing was resolved before
}

func (s *sender) note(t turn, now time.Time) {
	t.to = now
	t.level = s.level
	t.isOver = t.firing > 0 && t.firing <= s.resolved
	s.turns = append(s.turns, t)
}

// firingAt returns the turn of the firing that was received at a time, or the zero value.
func (s *sender) firingAt(at time.Time) turn {
	for _, t := range s.turns {
		if t.Action == alert.Fire && at.After(t.from) && !at.After(t.to) {
			return t
		}
	}
	return turn{}
}

// repeatsMissedOutage reports whether a warning only repeats an outage, whose firing its arbiter has missed.
func (w *world) repeatsMissedOutage(s *sender, f events.Finding) bool {
	t := s.firingAt(f.Since)
	var calm time.Time // when the alert last was no outage
	for _, earlier := range s.turns {
		if earlier.level != "down" && earlier.to.Before(f.Since) {
			calm = earlier.to
		}
	}
	hasMissed := slices.ContainsFunc(w.missed[f.By], func(r alert.Report) bool {
		isOutage := r.Key == s.key && r.Action == alert.Fire && !r.Warning
		return isOutage && r.Received.After(calm) && r.Received.Before(f.Since)
	})
	return t.Warning && t.level == "down" && hasMissed
}

// resumesAfterLateCopy reports whether a warning goes on that a late copy of an outage has interrupted, whose resolve the arbiter had missed.
func (w *world) resumesAfterLateCopy(s *sender, before, f events.Finding) bool {
	t := s.firingAt(before.Ended)
	hasMissed := slices.ContainsFunc(w.missed[before.By], func(r alert.Report) bool {
		return r.Key == s.key && r.Action == alert.Resolve && r.Ends.After(t.Starts) && r.Received.Before(before.Ended)
	})
	isLateCopy := t.isOver && !t.Warning && t.level == "warning"
	return isLateCopy && hasMissed && f.Since.Sub(before.Ended) < alert.Tick
}
