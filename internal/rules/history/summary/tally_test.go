package summary_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// drawTime draws a run time. A millisecond is as likely as a minute.
func drawTime(t *rapid.T) time.Duration {
	return time.Duration(math.Pow(10, rapid.Float64Range(4, 11.7).Draw(t, "log10 of the ns"))).Round(time.Microsecond)
}

// mustFit fails unless the run times of a node are within the limits that the package guarantees.
func mustFit(t interface {
	Helper()
	Fatalf(string, ...any)
}, n events.NodeSummary, times []time.Duration,
) {
	t.Helper()
	slices.Sort(times)
	rank := func(p float64) time.Duration { return times[int(math.Ceil(p*float64(len(times))))-1] }
	if n.Up != len(times) || n.Min.Duration() != times[0] || n.Max.Duration() != times[len(times)-1] {
		t.Fatalf("%+v of %v", n, times)
	}
	for _, c := range []struct{ got, want time.Duration }{{n.P50.Duration(), rank(0.5)}, {n.P95.Duration(), rank(0.95)}} {
		if off := (c.got - c.want).Abs(); off > c.want*3/100 && off > time.Millisecond/2 {
			t.Fatalf("%v, want %v within 3 %%, of %v", c.got, c.want, times)
		}
	}
}

// TestPercentiles compares the percentiles with those of a sorted list.
func TestPercentiles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := summary.NewHour(ten)
		b.Pass(ten, all(standings{www: summary.Up}))
		var times []time.Duration
		for range rapid.IntRange(1, 200).Draw(t, "results") {
			times = append(times, drawTime(t))
			b.AddResult(result("fra", events.OK, times[len(times)-1]))
			b.AddResult(result("fra", events.Timeout, time.Hour)) // the run time of a timeout doesn't count
		}
		mustFit(t, only(t, b).Nodes[0], times)
	})
}

// TestOddTimes: run times that no clock should measure do no harm.
func TestOddTimes(t *testing.T) {
	b := summary.NewHour(ten)
	b.Pass(ten, all(standings{www: summary.Up}))
	for _, d := range []time.Duration{0, -time.Second, 90 * 365 * 24 * time.Hour, 30 * time.Minute} {
		b.AddResult(result("fra", events.OK, d))
	}
	if n := only(t, b).Nodes[0]; n.Up != 4 || n.Min != 0 || n.P50.Duration() > time.Millisecond || n.P95.Duration() < 20*time.Minute {
		t.Errorf("%+v", n)
	}
	s := only(t, b)
	s.Nodes[0].Slots, s.Nodes[0].Counts = []int{-1, 3, 1000}, []int{1, 2, 3} // from a version with other slots
	again := summary.NewHour(ten)
	again.Add(s)
	if n := only(t, again).Nodes[0]; n.Up != 2 {
		t.Errorf("%+v", n)
	}
}
