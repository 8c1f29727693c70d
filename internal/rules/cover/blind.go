package cover

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MayBeBlind reports whether an event about blind checks lists a check, or its sorted list was cut off before that check.
func MayBeBlind(t *events.Trouble, c events.Check) bool {
	place, listed := slices.BinarySearchFunc(t.Checks, c, func(b events.BlindCheck, c events.Check) int { return b.Compare(c) })
	return listed || place == len(t.Checks) && t.Total > len(t.Checks)
}

// blindAtMost is for how long of the parents' outage a check counts as blind. While one check stays blind, no event says that the others
// run again. Without this limit, their hosts would be cut off for as long as the parents are down.
const blindAtMost = time.Hour

// BlindDuring returns the part of a check's blindness that counts in an outage of its parents. If the event lists only that
// check, its end will be known.
func BlindDuring(t *events.Trouble, blind, parents Down) Down {
	if t.Total > 1 {
		blind.Until = moment.Sooner(blind.Until, parents.From.Add(blindAtMost))
	}
	return blind
}
