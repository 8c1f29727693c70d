package main

import (
	"bytes"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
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
	p := pastOf(events.Check{Host: "www.example.com", Test: "ssh"}, []events.Summary{
		hour(0, events.Summary{Up: minutes(60), Nodes: []events.NodeSummary{fra}}),
		hour(1, events.Summary{Up: minutes(59.999), Down: minutes(0.001), Nodes: []events.NodeSummary{fra, {Node: "nyc", Down: 1}}}),
		hour(2, events.Summary{Up: minutes(15), Down: minutes(15), Silenced: minutes(10), Blind: minutes(12)}),
		hour(3, events.Summary{Blind: minutes(60)}),
		hour(4, events.Summary{Up: minutes(5)}),
	})
	var out bytes.Buffer
	printPast(&out, p, ten.Add(4*time.Hour+5*time.Minute))
	want := `www.example.com/ssh: 90.32 % available; response times of each node in ms: minimum, median, 95th percentile, maximum

FROM              AVAILABLE  DOWN           NOT COUNTED                                  fra                   nyc
2026-12-17 14:00  100.00 %   -              -                                            -                     -
2026-12-17 13:00  -          -              1 h blind                                    -                     -
2026-12-17 12:00  50.00 %    15 min         10 min silenced, 12 min blind, 8 min unseen  -                     -
2026-12-17 11:00  99.99 %    less than 1 s  -                                            1.23 12.0 99.0 12345  -
2026-12-17 10:00  100.00 %   -              -                                            1.23 12.0 99.0 12345  -
`
	if out.String() != want {
		t.Errorf("printed\n%swant\n%s", &out, want)
	}
}

// The command and the page show the same figures, also for days without a summary.
func TestSameAsThePage(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 17, 0, 20, 0, 0, time.UTC) // yesterday has ended, but has no summary yet
	c := events.Check{Host: "www.example.com", Test: "ssh"}
	sum := func(p events.Period, from time.Time, up, down time.Duration) events.Summary {
		return events.Summary{Check: c, Period: p, From: from, Up: events.Millis(up), Down: events.Millis(down)}
	}
	day := now.Truncate(events.Day.Length())
	past := board.Past{Days: []events.Summary{sum(events.Day, day.AddDate(0, 0, -2), 20*time.Hour, time.Hour)}}
	for back := 30; back >= 0; back-- {
		past.Hours = append(past.Hours, sum(events.Hour, now.Truncate(time.Hour).Add(-time.Duration(back)*time.Hour), 50*time.Minute, time.Duration(back)*time.Second))
	}
	for name, of := range map[string]struct {
		all   []events.Summary
		strip board.Strip
	}{
		"24 hours": {past.Hours[len(past.Hours)-pastHours:], past.Strip("", events.Hour, pastHours, now)},
		"90 days":  {withHours(c, past.Days, past.Hours), past.Strip("", events.Day, pastDays, now)},
	} {
		if p := pastOf(c, of.all); p.Available == nil || of.strip.Available == nil || *p.Available != *of.strip.Available {
			t.Errorf("%s: history says %s, the page %s", name, percent(p.Available), percent(of.strip.Available))
		}
	}
	if days := withHours(c, past.Days, past.Hours); len(days) != 3 || days[1].Down != past.Strip("", events.Day, 2, now).Slots[0].Down {
		t.Errorf("%d days: %+v", len(days), days)
	}
}
