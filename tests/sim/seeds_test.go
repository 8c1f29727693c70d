package sim

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

var (
	seeds   = flag.Int("seeds", 20, "how many stories are played")
	first   = flag.Uint64("first", 1, "the first one")
	oldOnes = flag.Bool("failed-once", false, "also play the hundreds of stories and pasts that failed once")
	cpuTime = flag.Duration("cpu-time", 0, "begin no more stories after about this much processor time; 0: play all")
)

// leastSeeds are played even if the time is over. With fewer, what must happen in a search could be missing by chance.
const leastSeeds = 900

// A search is a test that plays more stories if it gets more seeds.
type search struct {
	every   int // It plays one story for so many seeds.
	percent int // Its share of -cpu-time. The shares of all searches add up to 100.
}

// count returns how many stories -seeds asks for.
func (s search) count() int { return *seeds / s.every }

// isWide reports whether so many stories stand for 300 seeds or more.
func (s search) isWide(played int) bool { return played*s.every >= gateSeeds }

// run plays the stories of a search until its time is over, and returns how many it has played. seedOf returns the seed of the i-th story.
func (s search) run(t *testing.T, count int, seedOf func(i uint64) uint64, play func(seed uint64)) (played int) {
	t.Helper()
	return s.runUntil(t, count, seedOf, play, func() bool { return false })
}

// runUntil is run, but it also ends as soon as isDone says so.
func (s search) runUntil(t *testing.T, count int, seedOf func(i uint64) uint64, play func(seed uint64), isDone func() bool) (played int) {
	t.Helper()
	end := processorTime() + *cpuTime*time.Duration(s.percent)/100
	isLate := func(played int) bool { return *cpuTime > 0 && played*s.every >= leastSeeds && processorTime() > end }
	played = onAllCores(count, func(i int) { play(seedOf(uint64(i))) }, func(played int) bool { return isDone() || isLate(played) })
	if played > 0 {
		fmt.Fprintf(os.Stderr, "%s has played %d of %d seeds; the last one was %d\n", t.Name(), played, count, seedOf(uint64(played-1)))
	}
	return played
}

// fromFirst returns the i-th seed of this run.
func fromFirst(i uint64) uint64 { return *first + i }

// fromBase is fromFirst for the stories of a kind whose seeds begin at base.
func fromBase(base uint64) func(uint64) uint64 {
	return func(i uint64) uint64 { return base + fromFirst(i)%crews }
}

// playEach plays all given seeds.
func playEach(all []uint64, play func(seed uint64)) {
	onAllCores(len(all), func(i int) { play(all[i]) }, func(int) bool { return false })
}

// onAllCores calls play with 0, 1 and so on below count, until isOver says so. It returns how many calls there were.
func onAllCores(count int, play func(i int), isOver func(begun int) bool) (begun int) {
	var mu sync.Mutex
	take := func() (int, bool) {
		mu.Lock()
		defer mu.Unlock()
		if begun >= count || isOver(begun) {
			return 0, false
		}
		begun++
		return begun - 1, true
	}
	var playing sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		playing.Go(func() {
			for i, ok := take(); ok; i, ok = take() {
				play(i)
			}
		})
	}
	playing.Wait()
	return begun
}

// processorTime returns what this process has used so far. The clock would not do, because the long run plays at idle priority.
func processorTime() time.Duration {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used) // It fails only for a wrong argument.
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// total adds up the counts of stories that are played side by side.
type total struct {
	mu  sync.Mutex
	sum Stats
}

func newTotal() *total { return &total{sum: Stats{}} }

func (all *total) add(stats Stats) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for what, n := range stats {
		all.sum[what] += n
	}
}

// of returns only the named counts. Call it when all stories have ended.
func (all *total) of(names ...string) Stats {
	some := Stats{}
	for _, what := range names {
		some[what] = all.sum[what]
	}
	return some
}

// playInto returns a function that plays the story of a seed, reports its failures, and adds its counts to a total.
func playInto(t *testing.T, all *total) func(seed uint64) {
	t.Helper()
	return func(s uint64) {
		w := New(s)
		for _, f := range w.Run() {
			t.Errorf("seed %d: %s (make sim SEED=%d shows the story)", s, f, s)
		}
		all.add(w.Stats)
	}
}

// Without a time, a search plays every seed once. When its time is over, it ends, but not before leastSeeds.
func TestSearchEndsAfterItsTime(t *testing.T) {
	given := *cpuTime
	t.Cleanup(func() { *cpuTime = given })
	const count = 2 * leastSeeds
	for limit, want := range map[time.Duration]int{0: count, time.Hour: count, time.Nanosecond: leastSeeds / 3} {
		*cpuTime = limit
		var sum atomic.Uint64
		played := search{every: 3, percent: 100}.run(t, count, func(i uint64) uint64 { return i + 1 }, func(seed uint64) {
			sum.Add(seed)
			for began := processorTime(); seed%10 == 0 && processorTime() == began; {
				runtime.Gosched() // The kernel counts processor time in steps.
			}
		})
		if played != want || sum.Load() != uint64(played*(played+1)/2) {
			t.Errorf("with %v, it played %d stories whose seeds add up to %d; want the first %d", limit, played, sum.Load(), want)
		}
	}
}
