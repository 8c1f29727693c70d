package bus

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// If a service crashes every minute, the outage in a notification is over before anybody answers. So an answer still acknowledges its own
// outage while the series goes on. It never acknowledges a newer one.

// findEarlier returns an outage that isn't the latest of its check, if its series goes on. last has the last event of each check.
func (b *Bus) findEarlier(ctx context.Context, id string, last map[events.Check]Committed) (Answered, error) {
	var check events.Check
	err := b.Outages(ctx, b.seriesSince(), func(o Committed) error {
		if o.Outage.Outage == id {
			check = o.Check
			return errFound
		}
		return nil
	})
	if err != nil && !errors.Is(err, errFound) {
		return Answered{}, err
	}
	return b.findInSeries(ctx, id, last[check])
}

// errFound ends reading early.
var errFound = errors.New("found")

// findInSeries is findEarlier for the check with this last event.
func (b *Bus) findInSeries(ctx context.Context, id string, last Committed) (Answered, error) {
	if !series.GoesOn(&last.Outage, b.o.Clock.Now()) {
		return Answered{}, ErrNotFound
	}
	var end Committed
	ends := series.Ends{}
	err := b.OutagesOf(ctx, last.Check, b.seriesSince(), func(o Committed) error {
		ends.Add(o.Outage)
		if o.Outage.Outage == id {
			end = o
		}
		return nil
	})
	if err != nil {
		return Answered{}, err
	}
	if !ends.Has(last.Check, id) {
		return Answered{}, ErrNotFound
	}
	is, err := b.withRemarks(ctx, end)
	is.InSeries = true
	return is, err
}

func (b *Bus) seriesSince() time.Time { return b.o.Clock.Now().Add(-series.Memory) }

// undoInSeries undoes the acknowledgements of a check's latest outage and of the others in its series: each keeps delays from adding up.
// undoing names that outage, and all has the check's remarks.
func (b *Bus) undoInSeries(ctx context.Context, undoing events.Remark, all []events.Remark) (Done, error) {
	ends := series.Ends{}
	err := b.OutagesOf(ctx, undoing.Check, b.seriesSince(), func(o Committed) error {
		ends.Add(o.Outage)
		return nil
	})
	if err != nil {
		return Done{}, err
	}
	answers := ends.Acknowledgements(undoing.Check, undoing.Outage, all, undoing.Time)
	if len(answers) == 0 {
		return Done{}, ErrNotFound
	}
	undoing.Kind = events.Unacknowledged
	for _, by := range answers {
		undoing.Outage = by.Outage
		undoing.Step = by.Step
		undoing.ID = events.RemarkID(by.Outage, undoing.Kind, by.Step)
		if err := b.PutRemark(ctx, undoing); err != nil {
			return Done{}, err
		}
	}
	return Done{Remark: &undoing}, nil
}
