package plugins

import (
	"runtime"
	"time"
)

// Most of a worker's memory is garbage that waits for the next collection. These are the settings of Go's collector.
const (
	calmPercent = 50  // a heap of 2 MB
	busyPercent = 200 // of 8 MB, which takes less time for each check
	// busyWithin is the time between two collections below which a worker is busy.
	busyWithin = time.Second
)

// percentAfter returns the setting for a worker whose last two collections were so far apart.
func percentAfter(apart time.Duration) int {
	if apart < busyWithin {
		return busyPercent
	}
	return calmPercent
}

// tuneCollector calls set now, and after each collection. It needs no timer, so it wakes nothing up. last is the time of the call before.
func tuneCollector(set func(percent int) int, last time.Time) {
	now := time.Now()
	set(percentAfter(now.Sub(last)))
	if last.IsZero() { // The first collection comes at once, with the garbage of the start. It is no sign of work.
		now = now.Add(-busyWithin)
	}
	runtime.AddCleanup(new(*byte), func(last time.Time) { tuneCollector(set, last) }, now)
}
