package main

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/proc"
)

const (
	// gcPercent is how much the heap may grow before a garbage collection. A node with 2,000 checks takes 67 MiB at 50 (Go's default
	// is 100), 65 at 35 and 64 at 25, each measured once, without a measurable difference in CPU time.
	gcPercent = 35
	// backlogPercent is that while notifications are behind. With 20,000 outages, collections take 45 % of the CPU time at 35.
	backlogPercent = 100
	// minGarbage is how much it may grow in any case. Otherwise a node with few checks would collect every second.
	minGarbage = 4 << 20

	// A node mostly wakes up, does little, and sleeps again. Each time, Go's scheduler looks for work on all processors, which takes
	// more time than the work. So a calm node uses one: that saves a tenth of the time of an http check, and delays no mail.
	calm = 0.2 // of a core: a node that takes less is calm,
	busy = 0.5 // until it takes more than this
	// smallHeap is what some thousand checks take. A node with more needs all processors at once when its configuration changes.
	smallHeap = 32 << 20
	// calmAfter is how long after the start of a program a node may use one processor: while a program starts, its processor does nothing
	// else.
	calmAfter = 10 * time.Second

	tuneEvery = time.Second
)

// gcPercentFor returns the setting for a heap with so many bytes in use.
func gcPercentFor(live uint64, hasBacklog bool) int {
	var least uint64 = gcPercent
	if hasBacklog {
		least = backlogPercent
	}
	return int(min(max(least, 100*minGarbage/max(live, 1)), 400))
}

// usesOne reports whether a process should use one processor, if it takes this share of a core, has so many bytes in use, and started
// its last program so long ago. one: it does so now.
func usesOne(one bool, share float64, live uint64, alone time.Duration) bool {
	return live <= smallHeap && alone >= calmAfter && (share < calm || one && share <= busy)
}

// backlogWatch knows whether this process has reported a backlog.
type backlogWatch struct{ problems atomic.Pointer[proc.Problems] }

// beside returns a builder that also shows the watch the process's problems.
func (w *backlogWatch) beside(build proc.Builder) proc.Builder {
	return func(p *proc.Process) (proc.Part, error) {
		w.problems.Store(p.Problems)
		return build(p)
	}
}

func (w *backlogWatch) lasts() bool {
	all := w.problems.Load()
	return all != nil && all.HasBacklog()
}

// tuneRuntime adapts Go's runtime to what the process has to do, until ctx ends. GOGC and GOMAXPROCS in the environment override it.
func tuneRuntime(ctx context.Context, hasBacklog func() bool) {
	collects, schedules := os.Getenv("GOGC") == "", os.Getenv("GOMAXPROCS") == "" && runtime.NumCPU() > 1
	if collects {
		debug.SetGCPercent(gcPercent)
	}
	tick := proc.NewTicker(tuneEvery)
	defer tick.Stop()
	live, percent := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, gcPercent
	at, used := time.Now(), processorTime()
	started, starts := at, child.Starts()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		metrics.Read(live)
		if live[0].Value.Kind() != metrics.KindUint64 {
			continue
		}
		heap := live[0].Value.Uint64()
		next := gcPercentFor(heap, hasBacklog())
		if collects && (next < percent || next > percent+percent/4) {
			percent = next
			debug.SetGCPercent(percent)
		}
		now, all := time.Now(), processorTime()
		share := float64(all-used) / float64(now.Sub(at))
		at, used = now, all
		if n := child.Starts(); n != starts {
			started, starts = now, n
		}
		one := runtime.GOMAXPROCS(0) == 1
		if next := usesOne(one, share, heap, now.Sub(started)); schedules && next != one {
			if next {
				runtime.GOMAXPROCS(1)
			} else {
				runtime.SetDefaultGOMAXPROCS()
			}
		}
	}
}

// stopProfiling ends the samples of allocations, unless GODEBUG asks for them. Go takes them because NATS links the profiler, and never
// frees their table.
func stopProfiling() {
	if !strings.Contains(os.Getenv("GODEBUG"), "memprofilerate=") {
		runtime.MemProfileRate = 0
	}
}

// processorTime returns what this process has taken so far.
func processorTime() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
