package confdir

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// splitShifts notes the lines whose hand-over lies within their hours, so that a night or a weekend changes hands half way.
func (d *doubts) splitShifts(rota *events.Rota) {
	for i := range rota.Turns {
		t := &rota.Turns[i]
		takesTurns := slices.ContainsFunc(t.People, func(p string) bool { return !events.SameRecipient(p, t.People[0]) })
		splitIsMeant := t.Hours > 0
		if len(t.Only) == 0 || !takesTurns || splitIsMeant {
			continue
		}
		if message := firstSplit(t); message != "" {
			d.note(rotaFile(rota.Name), t.Line, message, "if one person is to have all of it, let the first turn begin when these hours begin")
		}
	}
}

// firstSplit describes the first hand-over that splits a stretch of a line's hours; empty if none does. A stretch that is longer than a
// turn has to be split, so it doesn't count.
func firstSplit(t *events.Turn) string {
	const daysInWeek = 7
	loc := (&events.Rota{Zone: t.Zone}).Location()
	first, _ := time.Parse(time.DateOnly+" 15:04", t.First+" "+t.At) // The line is valid.
	longest := time.Duration(min(t.Days, daysInWeek)) * 24 * time.Hour
	for n := 1; n <= daysInWeek; n++ { // Then the hand-overs have been on all their days of the week.
		handOver := events.ClockTime(first.Year(), first.Month(), first.Day()+n*t.Days, first.Hour(), first.Minute(), loc)
		s := stretchAt(t.Only, handOver, longest)
		fitsInATurn := !s.Until.IsZero() && s.Until.Sub(s.Since) <= longest
		if len(s.People) > 0 && s.Since.Before(handOver) && fitsInATurn {
			return fmt.Sprintf("the hand-over on %s splits the shift from %s to %s between two people",
				oncall.Moment(handOver, loc), oncall.Moment(s.Since, loc), oncall.Moment(s.Until, loc))
		}
	}
	return ""
}

// stretchAt returns the time around a moment that some hours cover without a break, or the break, which has no people. It looks back only
// so far.
func stretchAt(hours []events.Window, at time.Time, back time.Duration) events.Shift {
	var covered events.Rota
	for _, w := range hours {
		covered.Turns = append(covered.Turns, events.Turn{Window: w, People: []string{"anybody"}})
	}
	s := covered.Shifts(at.Add(-back), 1)[0]
	for !s.Until.IsZero() && !s.Until.After(at) {
		s = covered.Shifts(s.Until, 1)[0]
	}
	return s
}
