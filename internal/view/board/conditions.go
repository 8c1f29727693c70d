package board

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Conditions returns a function that returns the state of a check, and why people aren't notified of it now; nil: they are.
func (b *Board) Conditions(now time.Time) func(events.Check) (events.CheckState, *Quiet) {
	state := b.states(now)
	return func(c events.Check) (events.CheckState, *Quiet) { return state(c), b.quiet(c, now) }
}
