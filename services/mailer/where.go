package mailer

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// freshFor is how long after its event an outage has no diagnosis that is worth reading: the arbiters let their news settle first.
const freshFor = 2 * time.Second

// isFirst reports whether a notice is the first word about its event, and in time.
func isFirst(i *letter.Item, now time.Time) bool {
	return i.Remark == nil && i.Waited == nil && i.Attempt <= 1 && !i.Correction && i.Instead == "" && !i.Due.After(i.Outage.Time) &&
		!letter.IsLate(i.Notice, now)
}

// hasFresh reports whether a message is the first word about an outage that has just begun.
func hasFresh(items []letter.Item, now time.Time) bool {
	return slices.ContainsFunc(items, func(i letter.Item) bool {
		return i.Outage.Event == events.Opened && isFirst(&i, now) && now.Sub(i.Outage.Time) < freshFor
	})
}

// withNewestWhere returns the items with what the arbiters have found out since their events. A message with the fresh notice of an outage
// reads nothing, so that notification never waits. If the diagnoses aren't read, only first notices keep their events' sentences: a later
// one could repeat what has been refuted.
func (m *Mailer) withNewestWhere(ctx context.Context, items []letter.Item, now time.Time) []letter.Item {
	refreshed := slices.Clone(items)
	var opened []*events.Outage
	for n := range refreshed {
		if i := &refreshed[n]; i.Outage.Event == events.Opened {
			opened = append(opened, &i.Outage)
		}
	}
	if len(opened) > 0 && !hasFresh(items, now) {
		ctx, cancel := context.WithTimeout(ctx, m.timing.diagnosis)
		defer cancel()
		err := store.NewDiagnoses(m.bus).Refresh(ctx, opened)
		if err == nil {
			return refreshed
		}
		m.log.Debug().Err(err).Msgf("the notification to %s may not say where its checks break", items[0].Recipient)
	}
	for n := range refreshed {
		if i := &refreshed[n]; !isFirst(i, now) && i.Outage.Where == items[n].Outage.Where {
			i.Outage.Where = nil
		}
	}
	return refreshed
}
