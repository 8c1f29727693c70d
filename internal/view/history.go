package view

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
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
		var s past.Series
		s, err = Days(ctx, b, c, now)
		all = s.AllDays()
	} else {
		all, err = Summaries(ctx, b, c, events.Hour, past.First(events.Hour, pastHours, now))
	}
	if err != nil {
		return Past{}, fmt.Errorf("read the history: %w", err)
	}
	return PastOf(c, all), nil
}

// historiesAtOnce is how many checks Histories reads at the same time. Each may wait for a far arbiter's current hour.
const historiesAtOnce = 8

// Histories is History for several checks. It leaves out those of which nothing is known.
func Histories(ctx context.Context, b *bus.Bus, checks []events.Check, of events.Period, now time.Time) ([]Past, error) {
	all := make([]Past, len(checks))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(historiesAtOnce)
	for i, c := range checks {
		group.Go(func() (err error) {
			all[i], err = History(ctx, b, c, of, now)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(p Past) bool { return len(p.Periods) == 0 }), nil
}

// Summaries returns the hours or days of a check since a time.
func Summaries(ctx context.Context, b *bus.Bus, c events.Check, p events.Period, since time.Time) (all []events.Summary, err error) {
	err = b.SummariesOf(ctx, c, p, since, func(s events.Summary) error {
		all = append(all, s)
		return nil
	})
	return all, err
}

// Days returns the last 90 days of a check, and its hours from the first day without a summary on.
func Days(ctx context.Context, b *bus.Bus, c events.Check, now time.Time) (s past.Series, err error) {
	if s.Days, err = Summaries(ctx, b, c, events.Day, past.First(events.Day, pastDays, now)); err == nil {
		s.Hours, err = Summaries(ctx, b, c, events.Hour, s.Gap(past.HoursSince(now)))
	}
	return s, err
}

// DaysAgain brings an answer of Days up to date that is less than a day old. It reads only the hours since yesterday.
func DaysAgain(ctx context.Context, b *bus.Bus, c events.Check, old past.Series, now time.Time) (past.Series, error) {
	hours, err := Summaries(ctx, b, c, events.Hour, past.First(events.Day, 2, now))
	s := past.Series{Hours: hours, Days: old.Days}
	for _, h := range old.Hours {
		s.Add(h)
	}
	return s, err
}

// PastOf returns the history with these periods.
func PastOf(c events.Check, all []events.Summary) Past {
	p := Past{Check: c}
	var sum past.Times
	for _, s := range all {
		sum = sum.Plus(past.Of(&s))
		p.Periods = append(p.Periods, Interval{s, past.Of(&s).Percent()})
	}
	p.Available = sum.Percent()
	return p
}
