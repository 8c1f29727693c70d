package monthly

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// onCallMonths is how many months that are over the history can still say who was notified.
const onCallMonths = 2

// OnCall returns who was on call in a month: the stored report, or else what the records and the logs say. It reads no configuration.
func OnCall(ctx context.Context, b *bus.Bus, month string, now time.Time) (shifts.Report, error) {
	r, _, err := onCall(ctx, b, month, now)
	return r, err
}

func onCall(ctx context.Context, b *bus.Bus, month string, now time.Time) (r shifts.Report, stored bool, err error) {
	records, err := store.NewShifts(b).Records(ctx)
	if err != nil {
		return r, false, err
	}
	t, err := shifts.NewTally(month, records, now)
	if err != nil {
		return r, false, err
	}
	switch final, err := store.NewShifts(b).Month(ctx, month); {
	case err != nil:
		return r, false, err
	case final != nil:
		return *final, true, nil
	case !t.Recorded():
		return t.Report(), false, nil
	}
	if err := count(ctx, b, t); err != nil {
		return r, false, err
	}
	pruned, err := store.NewShifts(b).Pruned(ctx) // after the logs, so that it has what is removed from them meanwhile
	if err != nil {
		return r, false, err
	}
	return withPruned(t, pruned), false, nil
}

// withPruned returns the report, after adding the alerts that the logs no longer have.
func withPruned(t *shifts.Tally, pruned []store.Pruned) shifts.Report {
	var lost []string
	for _, p := range pruned {
		for i := range p.Deliveries {
			t.AddDelivery(&p.Deliveries[i])
		}
		for i := range p.Remarks {
			t.AddRemark(&p.Remarks[i])
		}
		lost = append(lost, p.Lost...)
	}
	r := t.Report()
	if slices.Contains(lost, r.Month) {
		r.Notes = append(r.Notes, "some alerts, because there were too many to keep; the counts are incomplete")
	}
	return r
}

func count(ctx context.Context, b *bus.Bus, t *shifts.Tally) error {
	open, err := b.OpenOutages(ctx)
	if err != nil {
		return err
	}
	for _, o := range open {
		t.AddOutage(&o.Outage)
	}
	since := t.From().Add(-events.MaxFor) // The time of an outage just before the month may add up with that of the first one in it.
	if err := b.Outages(ctx, since, func(o bus.Committed) error { t.AddOutage(&o.Outage); return nil }); err != nil {
		return err
	}
	if err := b.Deliveries(ctx, t.Earliest().Add(-time.Minute), func(d events.Delivery) error { t.AddDelivery(&d); return nil }); err != nil { // Clocks differ.
		return err
	}
	return b.Remarks(ctx, t.From(), func(r events.Remark) error { t.AddRemark(&r); return nil })
}

// StoreOnCall stores the reports about the last months that are final, before the history forgets who was notified. It returns when the
// next one is final.
func StoreOnCall(ctx context.Context, b *bus.Bus, now time.Time) (next time.Time, err error) {
	settled := now.Add(-shifts.Settled)
	for _, month := range report.LastMonths(settled, onCallMonths) {
		r, stored, failed := onCall(ctx, b, month, now)
		if failed == nil && !stored && len(r.People) > 0 {
			failed = store.NewShifts(b).PutMonth(ctx, r)
		}
		err = errors.Join(err, failed)
	}
	_, until, _ := events.MonthBounds(events.MonthOf(settled)) // It is valid.
	return until.Add(shifts.Settled), err
}
