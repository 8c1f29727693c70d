// Package momenttest makes the times that time.Now returns on a machine whose wall clock is set while its monotonic clock goes on.
package momenttest

import (
	"time"
	"unsafe"
)

// origin is any time with a monotonic reading.
var origin = time.Now()

// layout is how package time stores a time with a monotonic reading. It has no function that changes only one of the two readings.
type layout struct {
	_         uint64
	monotonic int64
	_         *time.Location
}

// Reading returns what time.Now returns when the wall clock says wall, and the monotonic clock has run for so long. wall is between the
// years 1886 and 2156.
func Reading(wall time.Time, running time.Duration) time.Time {
	t := origin.Add(wall.Round(0).Sub(origin))
	(*layout)(unsafe.Pointer(&t)).monotonic = int64(running) //nolint:gosec // The tests of package moment fail if the layout changes.
	return t
}
