// Package wallclock corrects the wall reading of a time, and leaves its monotonic reading alone. Package time moves only both together,
// so after Add a time-out would be wrong by as much as the correction has changed meanwhile.
package wallclock

import (
	"time"
	"unsafe"
)

// layout is how package time stores a time that has a monotonic reading. TestMoved fails if that changes.
type layout struct {
	_         uint64
	monotonic int64
	_         *time.Location
}

// Moved returns what time.Now would have returned instead of now, if the wall clock had been set forward by d.
func Moved(now time.Time, d time.Duration) time.Time {
	moved := now.Add(d)
	if moved == moved.Round(0) { //nolint:staticcheck // Only == shows that there is no monotonic reading.
		return moved
	}
	(*layout)(unsafe.Pointer(&moved)).monotonic -= int64(d) //nolint:gosec // It changes one number, of a copy.
	return moved
}
