package view

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Totals has the stored times of all checks in the last days.
type Totals struct {
	parts  past.Parts
	checks map[events.Check]past.Times
}

// errEnough ends reading early.
var errEnough = errors.New("enough")

// ReadTotals reads some days, today included, and the hours of those that have no summary.
func ReadTotals(ctx context.Context, b *bus.Bus, days int, now time.Time) (*Totals, error) {
	const day = 24 * time.Hour
	t, first := &Totals{past.Parts{}, map[events.Check]past.Times{}}, past.First(events.Day, days, now)
	last := first // The last day with summaries may lack some parts yet, so its hours are read, too.
	read := func(of events.Period, since, until time.Time) error {
		err := b.Summaries(ctx, of, since, func(all events.Summaries) error {
			if all.From.After(now) { // A clock that was ahead has dated it.
				return nil
			}
			if !until.IsZero() && all.From.After(until) {
				return errEnough
			}
			if !all.From.Before(first) && t.parts.Take(&all) {
				last = moment.Later(last, all.From)
				for i := range all.Checks {
					s := &all.Checks[i]
					t.checks[s.Check] = t.checks[s.Check].Plus(past.Of(s))
				}
			}
			return nil
		})
		if errors.Is(err, errEnough) {
			return nil
		}
		return err
	}
	err := read(events.Day, first, time.Time{})
	rest := last
	for gap := t.parts.Gap(past.HoursSince(now)); err == nil && gap.Before(rest); gap = t.parts.Gap(gap.Add(day)) {
		err = read(events.Hour, gap, gap.Add(day))
	}
	if err != nil {
		return nil, err
	}
	return t, read(events.Hour, rest, time.Time{})
}

// Unstored has the hours of some checks that only the arbiters know.
type Unstored map[events.Check][]events.Summary

// ReadUnstored asks the arbiters.
func ReadUnstored(ctx context.Context, b *bus.Bus, checks []events.Check) (Unstored, error) {
	all := Unstored{}
	return all, b.HoursNow(ctx, checks, func(s events.Summary) { all[s.Check] = append(all[s.Check], s) })
}

// Of returns the times of a check.
func (t *Totals) Of(c events.Check, hours Unstored) past.Times {
	sum := t.checks[c]
	for _, h := range hours[c] {
		if t.parts.Lacks(&h) {
			sum = sum.Plus(past.Of(&h))
		}
	}
	return sum
}
