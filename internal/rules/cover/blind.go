package cover

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// MayBeBlind reports whether an event about blind checks lists a check, or its sorted list was cut off before that check.
func MayBeBlind(t *events.Trouble, c events.Check) bool {
	place, listed := slices.BinarySearchFunc(t.Checks, c, func(b events.BlindCheck, c events.Check) int { return b.Compare(c) })
	return listed || place == len(t.Checks) && t.Total > len(t.Checks)
}
