package plugins

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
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

	// While thousands of checks wait, the heap is large. Garbage may then add maxGarbage bytes, or leastPercent if that is more.
	maxGarbage   = 16 << 20
	leastPercent = 20
)

// percentAfter returns the setting for a worker whose last two collections were so far apart, with the setting percent.
func percentAfter(apart time.Duration, percent int) int {
	staysBusy := percent == busyPercent && apart < staysBusyWithin
	if apart < busyWithin || staysBusy {
		return busyPercent
	}
	return calmPercent
}

// setCollector applies a setting, as far as the size of the heap allows.
func setCollector(percent int) int {
	return debug.SetGCPercent(min(percent, mostPercent(liveMemory())))
}

// mostPercent returns the highest setting for a worker that has so many bytes in use.
func mostPercent(live uint64) int {
	return int(max(100*maxGarbage/max(live, 1), leastPercent)) //nolint:gosec // It fits in 31 bits.
}

// liveMemory returns the bytes of heap and stacks that the last collection found in use.
func liveMemory() uint64 {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64() + samples[1].Value.Uint64()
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
