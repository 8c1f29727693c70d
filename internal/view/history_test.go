package view

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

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
		if p := PastOf(c, of.all); p.Available == nil || of.strip.Available == nil || *p.Available != *of.strip.Available {
			t.Errorf("%s: history says %+v, the page %+v", name, p, of.strip)
		}
	}
	if days := withHours(c, past.Days, past.Hours); len(days) != 3 || days[1].Down != past.Strip("", events.Day, 2, now).Slots[0].Down {
		t.Errorf("%d days: %+v", len(days), days)
	}
}
