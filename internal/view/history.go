package view

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/summary"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The number of periods to show, including the present one.
const (
	pastHours = 24
	pastDays  = 90
)

// Past is the history of a check.
type Past struct {
	events.Check
	Available *float64   `json:"available_percent"` // null: there is no time that counts
	Periods   []Interval `json:"periods"`           // the oldest first
}

// Interval is an hour or a day, with the availability in it.
type Interval struct {
	events.Summary
	Available *float64 `json:"available_percent"`
}

// History returns the last 24 hours or 90 days of a check. It has no periods if nothing is known.
func History(ctx context.Context, b *bus.Bus, c events.Check, of events.Period, now time.Time) (Past, error) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	var all []events.Summary
	var err error
	if of == events.Day {
		all, err = readDays(ctx, b, c, now)
	} else {
		all, err = Summaries(ctx, b, c, events.Hour, now.Truncate(time.Hour).Add(-(pastHours-1)*time.Hour))
	}
	if err != nil {
		return Past{}, fmt.Errorf("read the history: %w", err)
	}
	return PastOf(c, all), nil
}

// Summaries returns the hours or days of a check since a time.
func Summaries(ctx context.Context, b *bus.Bus, c events.Check, p events.Period, since time.Time) (all []events.Summary, err error) {
	err = b.SummariesOf(ctx, c, p, since, func(s events.Summary) error {
		all = append(all, s)
		return nil
	})
	return all, err
}

// readDays reads the daily summaries. A day without a summary, such as today, is the sum of its hours.
func readDays(ctx context.Context, b *bus.Bus, c events.Check, now time.Time) ([]events.Summary, error) {
	today := now.UTC().Truncate(events.Day.Length())
	days, err := Summaries(ctx, b, c, events.Day, today.AddDate(0, 0, 1-pastDays))
	if err != nil {
		return nil, err
	}
	hours, err := Summaries(ctx, b, c, events.Hour, today.AddDate(0, 0, -7))
	return withHours(c, days, hours), err
}

// withHours adds the days for which there are only hourly summaries.
func withHours(c events.Check, days, hours []events.Summary) []events.Summary {
	known := map[time.Time]bool{}
	for _, d := range days {
		known[d.From.UTC()] = true
	}
	sums := map[time.Time]*summary.Book{}
	for _, h := range hours {
		day := h.From.UTC().Truncate(events.Day.Length())
		if known[day] {
			continue
		}
		if sums[day] == nil {
			sums[day] = summary.NewDay(day)
		}
		sums[day].Add(h)
	}
	for _, day := range sums {
		if s, ok := day.Summary(c, ""); ok {
			days = append(days, s)
		}
	}
	slices.SortFunc(days, func(a, b events.Summary) int { return a.From.Compare(b.From) })
	return days
}

// PastOf returns the history with these periods.
func PastOf(c events.Check, all []events.Summary) Past {
	p := Past{Check: c}
	var up, down events.Millis
	for _, s := range all {
		up, down = up+s.Up, down+s.Down
		p.Periods = append(p.Periods, Interval{s, available(s.Up, s.Down)})
	}
	p.Available = available(up, down)
	return p
}

// available returns events.Available for JSON: nil if no time counts.
func available(up, down events.Millis) *float64 {
	percent, ok := events.Available(up, down)
	if !ok {
		return nil
	}
	return &percent
}
