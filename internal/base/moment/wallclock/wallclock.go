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

// Moved returns what time.Now would have returned instead of now, if the wall clock had been set forward by d. If package time has
// another layout one day, Moved returns now.Add(d), which measures time-outs right as long as d stays the same.
func Moved(now time.Time, d time.Duration) time.Time {
	return movedWith(unsafe.Offsetof(layout{}.monotonic), now, d)
}

// movedWith is Moved for a monotonic reading at some offset. It changes that number only if Add has moved it by d.
func movedWith(offset uintptr, now time.Time, d time.Duration) time.Time {
	added := now.Add(d)
	hasMonotonic := added != added.Round(0) // Only == shows that there is no monotonic reading.
	if !hasMonotonic || unsafe.Sizeof(now) != unsafe.Sizeof(layout{}) {
		return added
	}
	moved := added
	before, after := numberAt(&now, offset), numberAt(&moved, offset)
	if *after-*before != int64(d) {
		return added
	}
	*after = *before
	if moved.Sub(now) != 0 || !moved.Round(0).Equal(added.Round(0)) {
		return added
	}
	return moved
}

func numberAt(t *time.Time, offset uintptr) *int64 {
	return (*int64)(unsafe.Add(unsafe.Pointer(t), offset)) //nolint:gosec // The offset is within the time, which is a copy.
}
