package mailer

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/letter"
)

// isFresh reports whether a notice goes out straight after its event.
func isFresh(i *letter.Item, now time.Time) bool {
	return i.Remark == nil && i.Waited == nil && i.Attempt <= 1 && !i.Correction && i.Instead == "" && !i.Due.After(i.Outage.Time) &&
		!letter.IsLate(i.Notice, now)
}

// withNewestWhere returns the items with what the arbiters have found out since their events. A message of fresh notices reads nothing, so
// the first notification never waits. If the diagnoses can't be read in time, the events' sentences stay.
func (m *Mailer) withNewestWhere(ctx context.Context, items []letter.Item, now time.Time) []letter.Item {
	if !slices.ContainsFunc(items, func(i letter.Item) bool { return i.Outage.Event == events.Opened && !isFresh(&i, now) }) {
		return items
	}
	items = slices.Clone(items)
	all := make([]*events.Outage, len(items))
	for i := range items {
		all[i] = &items[i].Outage
	}
	ctx, cancel := context.WithTimeout(ctx, m.timing.diagnosis)
	defer cancel()
	if err := store.NewDiagnoses(m.bus).Refresh(ctx, all); err != nil {
		m.log.Debug().Err(err).Msgf("the notification to %s says only what was known when its outages began", items[0].Recipient)
	}
	return items
}
