// Package monthly reads from the bus what the logs say about a month, for package report, and stores the totals of months that are over. It
// reads only what operators may read.
package monthly

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	day      = 24 * time.Hour
	daysKept = 91 * day // a day less than the log keeps daily summaries
	hourWait = 3 * time.Second
	settled  = time.Hour // the last hour is stored some minutes after its end
)

// Logs is the part of the bus that is needed for a month.
type Logs interface {
	Month(ctx context.Context, month string, handle func(events.Month) error) error
	PutMonth(ctx context.Context, m events.Month) error
	Summaries(ctx context.Context, p events.Period, since time.Time, handle func(events.Summaries) error) error
	HoursNow(ctx context.Context, checks []events.Check, handle func(events.Summary)) error
	Outages(ctx context.Context, since time.Time, handle func(bus.Committed) error) error
	OpenOutages(ctx context.Context) (map[events.Check]bus.Committed, error)
	Silences(ctx context.Context) ([]events.Silence, error)
	Remarks(ctx context.Context, since time.Time, handle func(events.Remark) error) error
	Memberships(ctx context.Context) (membership.History, error)
}

// On returns the logs of a bus.
func On(b *bus.Bus) Logs { return busLogs{b} }

type busLogs struct{ *bus.Bus }

func (b busLogs) Memberships(ctx context.Context) (membership.History, error) {
	return store.ReadMemberships(ctx, b.Bus)
}

// errEnough ends reading early.
var errEnough = errors.New("enough")

// Read reads a month, such as 2026-11: for a month that is over its totals, if they are stored, or else the summaries of days and hours; and
// all outages. cat is the merged configuration.
func Read(ctx context.Context, b Logs, cat events.Catalog, month string, now time.Time) (*report.Ledger, error) {
	l, err := report.NewLedger(month, now)
	if err != nil {
		return nil, err
	}
	groups, err := b.Memberships(ctx)
	if err != nil {
		return nil, err
	}
	groups, _ = groups.With(cat.Groups, now) // The latest change may not be recorded yet; or nothing is, because all nodes are older.
	l.SetGroups(groups)
	r := reader{b, l, now}
	if err := r.outages(ctx); err != nil {
		return nil, err
	}
	stored, err := r.totals(ctx)
	if !stored {
		err = errors.Join(r.summaries(ctx, cat), ifNothing(l, err))
	}
	if err != nil {
		return nil, err
	}
	return l, r.planned(ctx)
}

// planned reads what the log knows about silences and maintenance windows.
func (r *reader) planned(ctx context.Context) error {
	silences, err := r.Silences(ctx)
	if err != nil {
		return err
	}
	r.ledger.AddSilences(silences)
	return r.Remarks(ctx, r.ledger.From(), func(remark events.Remark) error {
		r.ledger.AddRemark(remark)
		return nil
	})
}

// ifNothing returns the error only if nothing else is known about the month.
func ifNothing(l *report.Ledger, err error) error {
	if len(l.Checks()) > 0 {
		return nil
	}
	return err
}

type reader struct {
	Logs
	ledger *report.Ledger
	now    time.Time
}

// totals reads the stored totals, and reports whether they are complete.
func (r *reader) totals(ctx context.Context) (bool, error) {
	if !r.ledger.Over() {
		return false, nil
	}
	var parts []events.Month
	err := r.Month(ctx, events.MonthOf(r.ledger.From()), func(m events.Month) error {
		parts = append(parts, m)
		return nil
	})
	return err == nil && r.ledger.AddTotals(parts), err
}

// summaries reads the days of the month, the hours of those days that have no summary, and the hours that aren't stored yet.
func (r *reader) summaries(ctx context.Context, cat events.Catalog) error {
	from, until := r.ledger.From(), r.ledger.Until()
	add := func(s events.Summaries) error {
		if s.From.Before(until) { // A later one is no reason to stop: a clock that was ahead may have dated it.
			r.ledger.AddSummaries(s)
		}
		return nil
	}
	if err := r.Summaries(ctx, events.Day, from, add); err != nil {
		return err
	}
	if kept := r.now.Add(-daysKept); from.Before(kept) {
		r.ledger.AddNote(fmt.Sprintf("the days before %s: the history no longer has them", kept.UTC().Format(time.DateOnly)))
	}
	if gap := r.ledger.Gap(past.HoursSince(r.now)); gap.Before(until) {
		if err := r.Summaries(ctx, events.Hour, gap, add); err != nil {
			return err
		}
	}
	if r.now.Sub(until) > settled {
		return nil
	}
	ctx, stop := context.WithTimeout(ctx, hourWait)
	defer stop()
	switch err := r.HoursNow(ctx, r.ledger.Current(cat), r.ledger.AddHour); {
	case err != nil:
		r.ledger.AddNote("the current hour: " + err.Error())
	case ctx.Err() != nil:
		r.ledger.AddNote("the current hour of some checks: the arbiters were too slow to answer")
	}
	return nil
}

// outages reads the events since the beginning of the month, the outages that were open before and still are, and the openings of those that
// ended since.
func (r *reader) outages(ctx context.Context) error {
	open, err := r.OpenOutages(ctx)
	if err != nil {
		return err
	}
	for _, o := range open {
		r.ledger.AddOutage(o.Outage)
	}
	from := r.ledger.From()
	err = r.Outages(ctx, from, func(o bus.Committed) error {
		r.ledger.AddOutage(o.Outage)
		return nil
	})
	if err != nil {
		return err
	}
	first := r.ledger.Unproven()
	if first.IsZero() {
		return nil
	}
	err = r.Outages(ctx, first.Add(-time.Minute), func(o bus.Committed) error {
		if o.Stored.After(from) {
			return errEnough
		}
		r.ledger.AddOpening(o.Outage)
		return nil
	})
	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}

// Store stores the totals of a month that is over, unless they are stored. It reports whether they are there now. They aren't if the
// month's last day has no summaries yet, if the log has forgotten its first day, or if nothing is known about it.
//
// caughtUp says that the arbiters have had time to store the hours that they had saved. After a pause of a week, the month is long over,
// but its last figures are still on their disks.
func Store(ctx context.Context, b Logs, cat events.Catalog, month, by string, now time.Time, caughtUp bool) (bool, error) {
	l, err := report.NewLedger(month, now)
	if err != nil || !l.Over() {
		return false, err
	}
	if stored, err := (&reader{b, l, now}).totals(ctx); stored || err != nil || l.From().Before(now.Add(-daysKept)) {
		return stored, err
	}
	if l, err = Read(ctx, b, cat, month, now); err != nil {
		return false, err
	}
	lacksLastDay := l.Gap(l.Until().Add(-day)).Before(l.Until())
	moreMayCome := now.Sub(l.Until()) < day || !caughtUp
	if len(l.Checks()) == 0 || lacksLastDay && moreMayCome {
		return false, nil
	}
	for _, part := range l.Totals(cat, by) {
		if err := b.PutMonth(ctx, part); err != nil {
			return false, err
		}
	}
	return true, nil
}
