package retention

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// atOnce is how close to the moment of storing a silence begins if nobody has planned it.
	atOnce = time.Minute
	// harmlessDelay is how late a silence may go on without surprising anybody.
	harmlessDelay = 10 * time.Minute
	// imminent is more than the time between two sweeps.
	imminent = 2 * time.Hour
)

// MayBeMisdated reports whether a silence begins so much later that Misdated needs to know when it was stored.
func MayBeMisdated(s events.Silence, now time.Time) bool {
	return s.Planned(now) && s.From.Sub(now) > harmlessDelay
}

// Misdated reports whether a silence must be removed, because a fast clock has dated it. Suppose Ann silences a host for two hours while
// the clock is a week ahead, and then sets the clock right. A week later, that silence would hide an outage.
//
// The same is seen if the clock is behind now. So unless the clock is trusted (see Counter), the silence stays until it is about to begin.
func Misdated(s events.Silence, stored, now time.Time, trusted bool) bool {
	wasPlanned := s.From.Sub(stored).Abs() > atOnce
	if wasPlanned || !MayBeMisdated(s, now) {
		return false
	}
	return trusted || s.From.Sub(now) < imminent
}
