package sim

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"testing"
)

var (
	seed  = flag.Uint64("seed", 0, "play this story alone, and print it")
	seeds = flag.Int("seeds", 20, "how many stories are played")
	first = flag.Uint64("first", 1, "the first one")
)

func TestMain(m *testing.M) {
	// Stories make much garbage and keep little. With a heap of constant size, it is seldom collected, and no memory goes back and forth.
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(128 << 20)
	os.Exit(m.Run())
}

// failedOnce has every seed whose story has ever broken a rule. Add each new one, with the fault that it found.
var failedOnce = []uint64{
	31,   // An arbiter that had been frozen took results from half a minute for votes of one moment.
	566,  // People were notified of an outage without a majority, and never of its end.
	1546, // An arbiter took an OK from before a pause for newer than the votes in the log, and closed the outage.
}

// The stories that once broke a rule break none.
func TestStoriesThatFailedOnce(t *testing.T) {
	if *seed != 0 {
		return // TestStories plays that story alone.
	}
	for _, s := range failedOnce {
		for _, f := range New(s).Run() {
			t.Errorf("seed %d: %s (make sim SEED=%d shows the story)", s, f, s)
		}
	}
}

// No story breaks a rule.
func TestStories(t *testing.T) {
	if *seed != 0 {
		w := New(*seed)
		failures := w.Run()
		fmt.Print(w.Trace())
		for _, f := range failures {
			t.Error(f)
		}
		return
	}
	var (
		mu   sync.Mutex
		sum  Stats
		next = *first
		all  sync.WaitGroup
	)
	take := func() (uint64, bool) {
		mu.Lock()
		defer mu.Unlock()
		if next >= *first+uint64(*seeds) || t.Failed() {
			return 0, false
		}
		next++
		return next - 1, true
	}
	for range runtime.GOMAXPROCS(0) {
		all.Go(func() {
			for s, ok := take(); ok; s, ok = take() {
				w := New(s)
				failures := w.Run()
				mu.Lock()
				sum.add(w.Stats)
				for _, f := range failures {
					t.Errorf("seed %d: %s (make sim SEED=%d shows the story)", s, f, s)
				}
				mu.Unlock()
			}
		})
	}
	all.Wait()
	fmt.Fprintf(os.Stderr, "%d stories: %+v\n", next-*first, sum)
	if sum.Opened == 0 || sum.Closed == 0 || sum.Dismissed == 0 || sum.Mails == 0 || sum.Window == 0 || sum.Crashes == 0 ||
		sum.Freezes == 0 || sum.Groups == 0 || sum.Mentions == 0 || sum.Cuts == 0 || sum.Refused == 0 || sum.Unsure == 0 ||
		sum.Replayed == 0 || sum.Disks == 0 || sum.Removed == 0 || sum.Standby == 0 || sum.Steps == 0 ||
		sum.Refusals == 0 || sum.Postponed == 0 || sum.Merged == 0 || sum.Reported == 0 {
		t.Errorf("something never happened: %+v", sum)
	}
}

// One seed always gives the same story.
func TestSameSeedSameStory(t *testing.T) {
	a, b := New(7), New(7)
	a.Run()
	b.Run()
	if a.Trace() != b.Trace() || len(a.Trace()) < 1000 {
		t.Error("two stories of one seed differ, or there is none")
	}
}
