package view

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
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
	page := board.Past{}
	page.Add(sum(events.Day, day.AddDate(0, 0, -2), 20*time.Hour, time.Hour))
	for back := 30; back >= 0; back-- {
		page.Hours = append(page.Hours, sum(events.Hour, now.Truncate(time.Hour).Add(-time.Duration(back)*time.Hour), 50*time.Minute, time.Duration(back)*time.Second))
	}
	for name, of := range map[string]struct {
		all   []events.Summary
		strip board.Strip
	}{
		"24 hours": {page.Hours[len(page.Hours)-pastHours:], page.Strip("", events.Hour, pastHours, now)},
		"90 days":  {page.AllDays(), page.Strip("", events.Day, pastDays, now)},
	} {
		if p := PastOf(c, of.all); p.Available == nil || of.strip.Available == nil || *p.Available != *of.strip.Available {
			t.Errorf("%s: history says %+v, the page %+v", name, p, of.strip)
		}
	}
	if days := page.AllDays(); len(days) != 3 || days[1].Down != page.Strip("", events.Day, 2, now).Slots[0].Down {
		t.Errorf("%d days: %+v", len(days), days)
	}
}

// The history rounds as the reports do: an exact percentage isn't rounded down.
func TestExactPercent(t *testing.T) {
	t.Parallel()
	const step = events.Millis(777_599 * time.Millisecond)
	if p := PastOf(events.Check{}, []events.Summary{{Up: 9985 * step, Down: 15 * step}}); *p.Available != 99.85 {
		t.Errorf("%v %%, want 99.85", *p.Available)
	}
}

// Each hour counts once in the availability, wherever it comes from, and only if it lies in the last 30 days. The hours of a day without
// a summary count, also if a later day has one.
func TestTotals(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, c := faketime.Member(t).Bus(0), events.Check{Host: "www.example.com", Test: "ssh"}
		today := time.Now().UTC().Truncate(events.Day.Length())
		one := func(of events.Period, hours int, up, down time.Duration) events.Summary {
			return events.Summary{Period: of, Check: c, From: today.Add(time.Duration(hours) * time.Hour), Up: events.Millis(up), Down: events.Millis(down)}
		}
		for _, s := range []events.Summary{
			one(events.Day, -30*24, 0, 24*time.Hour), // too old
			one(events.Day, -24, 21*time.Hour, 0),
			one(events.Hour, -3*24, time.Hour, 0),
			one(events.Hour, -3, 0, time.Hour), // its day is there
			one(events.Hour, 0, time.Hour, 0), one(events.Hour, 1, 0, time.Hour),
		} {
			if err := b.PutSummaries(t.Context(), events.Summaries{Period: s.Period, From: s.From, Part: events.SummaryPart(c), Checks: []events.Summary{s}}); err != nil {
				t.Fatal(err)
			}
		}
		all, err := ReadTotals(t.Context(), b, 30, today.Add(150*time.Minute))
		if err != nil {
			t.Fatal(err)
		}
		hours := Unstored{c: {one(events.Hour, 1, 0, time.Hour), one(events.Hour, 2, time.Hour, 0)}}
		if got := all.Of(c, hours); got.Up.Duration() != 24*time.Hour || got.Down.Duration() != time.Hour || *got.Percent() != 96 {
			t.Errorf("24 of 25 hours are %+v", got)
		}
		if got := all.Of(events.Check{Host: "mail", Test: "smtp"}, hours).Percent(); got != nil {
			t.Errorf("a check without a history has %v", *got)
		}
		// The log is read by the time of storing. Four days later, only the search for a day without a summary finds these hours.
		later := one(events.Day, 3*24, time.Hour, 0)
		if err := b.PutSummaries(t.Context(), events.Summaries{Period: later.Period, From: later.From, Part: events.SummaryPart(c), Checks: []events.Summary{later}}); err != nil {
			t.Fatal(err)
		}
		if all, err = ReadTotals(t.Context(), b, 30, today.AddDate(0, 0, 4)); err != nil {
			t.Fatal(err)
		}
		if got := all.Of(c, nil); got.Up.Duration() != 24*time.Hour || got.Down.Duration() != time.Hour {
			t.Errorf("four days later, 24 of 25 hours are %+v", got)
		}
		days, err := Days(t.Context(), b, c, today)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := DaysAgain(t.Context(), b, c, days, today); err != nil || len(days.AllDays()) != 5 || len(again.AllDays()) != 5 {
			t.Errorf("the check has %d days, then %d, want 5 (%v)", len(days.AllDays()), len(again.AllDays()), err)
		}
	})
}
