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
	// staysBusyWithin is the same for a worker that has the large heap, which the same work takes longer to fill.
	staysBusyWithin = 10 * time.Second
)

// percentAfter returns the setting for a worker whose last two collections were so far apart, with the setting percent.
func percentAfter(apart time.Duration, percent int) int {
	staysBusy := percent == busyPercent && apart < staysBusyWithin
	if apart < busyWithin || staysBusy {
		return busyPercent
	}
	return calmPercent
}

// tuneCollector calls set now, and after each collection. It needs no timer, so it wakes nothing up. last is the time of the call before,
// and percent what it has set.
func tuneCollector(set func(percent int) int, last time.Time, percent int) {
	now := time.Now()
	percent = percentAfter(now.Sub(last), percent)
	set(percent)
	if last.IsZero() { // The first collection comes at once, with the garbage of the start. It is no sign of work.
		now = now.Add(-busyWithin)
	}
	runtime.AddCleanup(new(*byte), func(last time.Time) { tuneCollector(set, last, percent) }, now)
}
