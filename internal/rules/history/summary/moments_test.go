package summary_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The downtimes of an hour and of its day add up to the times down and silenced. As long as there are few, each second lies in a
// downtime of its own kind.
func TestDowntimes(t *testing.T) {
	c, from := events.Check{Host: "www.example.com", Test: "http"}, time.Date(2026, 11, 5, 2, 10, 0, 0, time.UTC)
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.SampledFrom([]int{20, 600}).Draw(t, "seconds")
		states := rapid.SliceOfN(rapid.SampledFrom([]summary.Standing{summary.Up, summary.Down, summary.Silenced, summary.Blind}), n, n).Draw(t, "states")
		hour, day := summary.NewHour(from), summary.NewDay(from)
		for i, s := range states {
			if now := from.Add(time.Duration(i+1) * time.Second); i == 0 || s != states[i-1] || !hour.Wait(now) {
				hour.Pass(now, maps.All(map[events.Check]summary.Standing{c: s}))
			}
		}
		ofHour, _ := hour.Clone().Summary(c, "fra")
		day.Add(ofHour)
		ofDay, _ := day.Summary(c, "fra")
		for _, s := range []events.Summary{ofHour, ofDay} {
			if err := s.Validate(); err != nil || !slices.Equal(s.AllDowntimes(), s.Downtimes) {
				t.Fatalf("%v; the downtimes don't add up: %+v", err, s)
			}
			if s.First.Before(from) || s.Period == events.Hour && !s.First.Equal(from) {
				t.Fatalf("the %s counts from %v, want %v", s.Period, s.First, from)
			}
			for i := 0; n < events.MaxDowntimes && i < n; i++ {
				at, got := from.Add(time.Duration(i)*time.Second), summary.Up
				for _, d := range s.Downtimes {
					if !at.Before(d.From) && at.Before(d.Until) {
						got = map[bool]summary.Standing{true: summary.Down, false: summary.Silenced}[d.Down > 0]
					}
				}
				if got != states[i] && (got != summary.Up || states[i] != summary.Blind) {
					t.Fatalf("second %d is %v, want %v: %+v", i, got, states[i], s.Downtimes)
				}
			}
		}
	})
}
