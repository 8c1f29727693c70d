package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/base/machine"
)

const (
	// memoryPercent is how much of the memory Go may use. The rest is for the program's code and for the plugins.
	memoryPercent = 70
	// leastGCPercent is how much the heap may grow before a garbage collection, however short the memory is.
	leastGCPercent = 20
)

// memoryLimitFor returns Go's limit for a process that may use so much memory, has a live heap of this size, and needs the overhead beside
// it. Suppose the live heap alone reaches the limit: Go would collect without a pause, and free nothing. So the limit stays above it.
func memoryLimitFor(memory, live, overhead uint64) uint64 {
	needed := overhead + live + max(live/100*leastGCPercent, minGarbage)
	return max(memory/100*memoryPercent, needed)
}

// limitMemory tells Go how much memory this process may use, unless GOMEMLIMIT does, or the system doesn't say.
func limitMemory() {
	_, memory := machine.Share(os.DirFS("/"), 1, child.MachineMemory())
	if os.Getenv("GOMEMLIMIT") == "" && memory > 0 {
		followHeap(memory)
	}
}

// followHeap sets the limit now, and again after each garbage collection.
func followHeap(memory uint64) {
	all := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(all)
	live, overhead := all[0].Value.Uint64(), all[1].Value.Uint64()
	for _, heap := range all[2:] {
		overhead -= heap.Value.Uint64()
	}
	debug.SetMemoryLimit(int64(memoryLimitFor(memory, live, overhead))) //nolint:gosec // no machine has 2^63 bytes

	// Nothing points to this object, so the next collection frees it.
	runtime.AddCleanup(new(*byte), followHeap, memory)
}
