package main

import (
	"bytes"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Blind and planned time doesn't reduce the availability, but even a short outage makes it less than 100 %.
func TestPrintPast(t *testing.T) {
	t.Parallel()
	ten, ms := time.Date(2026, 12, 17, 10, 0, 0, 0, time.UTC), events.Millis(time.Millisecond)
	minutes := func(n float64) events.Millis { return events.Millis(n * float64(time.Minute)) }
	hour := func(after int, s events.Summary) events.Summary {
		s.Period, s.From = events.Hour, ten.Add(time.Duration(after)*time.Hour)
		return s
	}
	fra := events.NodeSummary{Node: "fra", Up: 60, Min: 1234 * ms / 1000, P50: 12 * ms, P95: 99 * ms, Max: 12345 * ms}
	p := view.PastOf(events.Check{Host: "www.example.com", Test: "ssh"}, []events.Summary{
		hour(0, events.Summary{Up: minutes(60), Nodes: []events.NodeSummary{fra}}),
		hour(1, events.Summary{Up: minutes(59.999), Down: minutes(0.001), Nodes: []events.NodeSummary{fra, {Node: "nyc", Down: 1}}}),
		hour(2, events.Summary{Up: minutes(15), Down: minutes(15), Silenced: minutes(10), Blind: minutes(12)}),
		hour(3, events.Summary{Blind: minutes(60)}),
		hour(4, events.Summary{Up: minutes(5)}),
	})
	var out bytes.Buffer
	printPast(&out, p, ten.Add(4*time.Hour+5*time.Minute))
	want := `www.example.com/ssh: 90.32 % available; response times of each node in ms: minimum, median, 95th percentile, maximum

FROM              AVAILABLE  DOWN           NOT COUNTED                                         fra                   nyc
2026-12-17 14:00  100.00 %   -              -                                                   -                     -
2026-12-17 13:00  -          -              1 h blind                                           -                     -
2026-12-17 12:00  50.00 %    15 min         10 min silenced, 12 min blind, 8 min not monitored  -                     -
2026-12-17 11:00  99.99 %    less than 1 s  -                                                   1.23 12.0 99.0 12345  -
2026-12-17 10:00  100.00 %   -              -                                                   1.23 12.0 99.0 12345  -
`
	if out.String() != want {
		t.Errorf("printed\n%swant\n%s", &out, want)
	}
}
