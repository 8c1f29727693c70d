// Package momenttest makes the times that time.Now returns on a machine whose wall clock is set while its monotonic clock goes on.
package momenttest

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment/wallclock"
)

// origin is any time with a monotonic reading.
var origin = time.Now()

// Reading returns what time.Now returns when the wall clock says wall, and the monotonic clock has run for so long. wall is between the
// years 1886 and 2156.
func Reading(wall time.Time, running time.Duration) time.Time {
	now := origin.Add(running)
	return wallclock.Moved(now, wall.Round(0).Sub(now))
}
