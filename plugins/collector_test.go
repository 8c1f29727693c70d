package plugins

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// TestCollectorFollowsTheWork: a worker begins with a small heap, gets a large one while it collects often, and a small one afterwards.
func TestCollectorFollowsTheWork(t *testing.T) {
	t.Parallel()
	var first, latest atomic.Int64
	tuneCollector(func(percent int) int {
		first.CompareAndSwap(0, int64(percent))
		return int(latest.Swap(int64(percent)))
	}, time.Time{}, calmPercent)
	if got := first.Load(); got != calmPercent {
		t.Errorf("at the start: %d %%", got)
	}
	for end := time.Now().Add(testrun.Patience()); latest.Load() != busyPercent; runtime.GC() {
		if time.Now().After(end) {
			t.Fatal("a worker that collects without a pause keeps the small heap")
		}
	}
	if got := percentAfter(time.Minute, busyPercent); got != calmPercent {
		t.Errorf("after a calm minute: %d %%", got)
	}
}

// TestSteadyWorkKeepsItsHeap: a worker that changed its heap at each collection would return pages to the kernel, and ask for them again.
func TestSteadyWorkKeepsItsHeap(t *testing.T) {
	t.Parallel()
	for _, percent := range []int{calmPercent, busyPercent} {
		if got := percentAfter(3*time.Second, percent); got != percent {
			t.Errorf("%d %% became %d %%", percent, got)
		}
	}
}

func TestALargeHeapHasLittleGarbage(t *testing.T) {
	t.Parallel()
	if small, large := mostPercent(4<<20), mostPercent(200<<20); small < busyPercent || large != leastPercent {
		t.Errorf("%d %% of a small heap, %d %% of a large one", small, large)
	}
}
