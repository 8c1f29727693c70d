package chance

import (
	"runtime/debug"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(1000) // The heap is tiny, so the collector would run all the time.
	m.Run()
}

func TestEverySecondRequestIsAnOutage(t *testing.T) {
	t.Parallel()
	for _, c := range clusters {
		for name, failing := range map[string]option{"quick": refusing, "timeouts": hanging} {
			for first := range 2 {
				requests := first
				everySecond := func() bool { requests++; return requests%2 == 0 }
				w := newWorld(c, everySecond, failing).pass(10)
				if len(w.outages) == 0 {
					t.Errorf("%s, %s: no outage within ten intervals", c.name, name)
					continue
				}
				t.Logf("%s, %s: an outage after %v", c.name, name, w.outages[0])
			}
		}
	}
}

func TestOneInTenIsAWarning(t *testing.T) {
	t.Parallel()
	const stories = 200
	for _, c := range clusters {
		for name, failing := range map[string]option{"quick": refusing, "timeouts": hanging} {
			warned := 0
			for seed := range uint64(stories) {
				w := newWorld(c, oneIn(10, seed), failing)
				for w.warnings == 0 && w.now < 2*time.Hour {
					w.pass(10)
				}
				warned += w.warnings
			}
			t.Logf("%s, %s: %d of %d stories have the warning within two hours", c.name, name, warned, stories)
			if warned*3 < stories*2 {
				t.Error("want two of three")
			}
		}
	}
}

// A check that is up, or has long been down, makes one request in a run. A blocked node causes no confirmations either.
func TestOneRequestInARun(t *testing.T) {
	t.Parallel()
	const intervals = 100
	for _, c := range clusters {
		for name, w := range map[string]*world{"up": newWorld(c, healthy), "refusing": newWorld(c, dead), "hanging": newWorld(c, dead, hanging)} {
			before := w.pass(3).requests
			if got := w.pass(intervals).requests - before; got != intervals*c.nodes {
				t.Errorf("%s, %s: %d requests in %d intervals", c.name, name, got, intervals)
			}
		}
	}
}

func TestBlockedNodeStaysVisible(t *testing.T) {
	t.Parallel()
	if w := newWorld(blocked, healthy).pass(10_000); w.book.Count(events.FindingPartial) != 1 {
		t.Error("after a week without rounds, the check isn't down for one node only")
	}
}
