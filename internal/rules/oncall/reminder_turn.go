package oncall

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// shiftsInTurn is how many shifts turnFrom follows. Two weeks of hourly hand-overs have fewer.
const shiftsInTurn = 400

// wholeTurn is somebody's shifts with short breaks between them.
type wholeTurn struct {
	ends   time.Time // zero: never
	breaks int
	after  events.Shift
	goesOn bool // no long break is in sight, so the other fields are about the first shift
}

// turnFrom returns the turn of a person that begins with a shift.
func turnFrom(r *events.Rota, first events.Shift, person string) wholeTurn {
	turn := wholeTurn{ends: first.Until}
	if turn.ends.IsZero() {
		return turn
	}
	shifts := r.Shifts(first.Until, shiftsInTurn)
	for _, later := range shifts {
		switch {
		case later.Since.Sub(turn.ends) >= restarts:
			return turn
		case has(later.People, person):
			turn.ends = later.Until
			turn.breaks++
		case later.Since.Equal(turn.ends):
			turn.after = later
		}
	}
	if len(shifts) < shiftsInTurn { // The last shift has no end.
		return turn
	}
	return wholeTurn{ends: first.Until, after: shifts[0], goesOn: true}
}
