package summary_test

import (
	"maps"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The other arbiter has seen the whole hour, and is a second ahead. The hour must not get longer by that.
func TestAnAdoptedHourIsNoLongerThanAnHour(t *testing.T) {
	c, from := events.Check{Host: "www", Test: "http"}, time.Date(2026, 11, 5, 2, 0, 0, 0, time.UTC)
	down := maps.All(map[events.Check]summary.Standing{c: summary.Down})
	end := from.Add(time.Hour)
	book := summary.NewHour(end.Add(-8 * time.Second))
	book.Pass(end.Add(-5*time.Second), down)
	other := events.Summary{Period: events.Hour, Check: c, From: from, Down: events.Millis(time.Hour - 4*time.Second)}
	other.Downtimes = []events.Downtime{{From: from, Until: end.Add(-4 * time.Second), Down: other.Down}}
	if !book.Adopt(other) {
		t.Fatal("the other's figures aren't adopted")
	}
	if book.Adopt(events.Summary{Period: events.Hour, Check: c, From: from, Up: events.Millis(time.Minute)}) {
		t.Error("the figures of an arbiter that has seen less are adopted")
	}
	book.Pass(end, down)
	if s, _ := book.Summary(c, ""); s.Down.Duration() != time.Hour || s.Up != 0 || s.Validate() != nil {
		t.Errorf("%+v: %v", s, s.Validate())
	}
}
