package view

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// WaitingRow is a check in a list, with the wait of its outage.
type WaitingRow struct {
	CheckRow
	WaitsUntil time.Time `json:"waits_until,omitzero"` // nobody is notified before, because of `for`
}

// WithWaits adds to some checks until when their outages wait. It leaves that out if it can't read it, since the states don't depend on it.
func WithWaits(ctx context.Context, b *bus.Bus, rows []CheckRow) []WaitingRow {
	until := map[events.Check]time.Time{}
	if slices.ContainsFunc(rows, func(r CheckRow) bool { return r.State == events.StateDown }) {
		ctx, cancel := context.WithTimeout(ctx, Patience)
		defer cancel()
		open, _ := Outages(ctx, b, OutageFilter{State: OutageOpen})
		for _, o := range open {
			until[o.Check] = o.WaitsUntil
		}
	}
	all := make([]WaitingRow, len(rows))
	for i, r := range rows {
		all[i] = WaitingRow{r, until[r.Check]}
	}
	return all
}

// WaitAfter returns until when an outage goes on waiting after an acknowledgement has ended; the zero time if it doesn't, or if that
// can't be read.
func WaitAfter(ctx context.Context, b *bus.Bus, acknowledgement *events.Remark) time.Time {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	var remarks []events.Remark
	err := b.RemarksOf(ctx, acknowledgement.Check, acknowledgement.Time.Add(-events.MaxFor), func(r events.Remark) error {
		remarks = append(remarks, r)
		return nil
	})
	wait := cover.UnendedWait(acknowledgement.Outage, remarks)
	if err != nil || wait == nil || !wait.Until.After(acknowledgement.Ends) {
		return time.Time{}
	}
	return wait.Until
}
