package prober

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// oneJobIn is how many intervals apart the checks of a storm run. With more, their results would be stale.
	oneJobIn = 3
	// inStormFor is how long after its latest failure a check belongs to the storm.
	inStormFor = 30 * time.Minute
)

// givesWay reports whether a job is left out while notifications are behind. Suppose 20,000 checks have failed: to ask them all again each
// minute takes the CPU that their notifications need, and any news of them would wait behind those. All nodes leave out the same jobs.
func givesWay(j *events.Job, sinceFailure time.Duration) bool {
	interval := j.Interval.Duration()
	if interval > time.Minute || sinceFailure > inStormFor {
		return false
	}
	turn := uint64(j.Due.UnixNano()/int64(interval)) + j.Check.Hash()%oneJobIn //nolint:gosec // It is after 1970.
	return turn%oneJobIn != 0
}
