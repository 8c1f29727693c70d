package source

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Loss is what changes if a source is dropped.
type Loss struct {
	change.Changes
	Damage []guard.Damage // why that needs --yes
}

// Without returns what changes without a source that is in force. Its revocations stay. Reported is the result of Reported.
func (all Inventory) Without(e Entry, reported guard.Reported, now time.Time) Loss {
	before := events.Merge(all.Published())
	after := events.Merge(append(all.Published(e.Name), events.Contribution{Revoked: e.Published.Revoked}))
	return Loss{change.Between(before, after, now), guard.Judge(guard.Change{Before: before, After: after, Reported: reported, Now: now})}
}

// Reported returns the senders and jobs that have reported, for the guard of dropping a source.
func Reported(ctx context.Context, b *bus.Bus, dropped *events.Contribution) (r guard.Reported, err error) {
	jobs := guard.JobsAtRisk(events.Merge([]events.Contribution{*dropped}), events.Catalog{})
	if r.Jobs, err = store.NewBeats(b).Reported(ctx, jobs); err != nil {
		return r, err
	}
	r.Senders, err = ReportedSenders(ctx, b, dropped)
	return r, err
}

// ReportedSenders returns the senders that have reported, for the guard of a change to a source. It asks nobody if that source has no senders.
// The outages count, too, because the node that has heard a sender may be down, or replaced.
func ReportedSenders(ctx context.Context, b *bus.Bus, changed *events.Contribution) ([]string, error) {
	if changed == nil || len(changed.Inbound) == 0 {
		return nil, nil
	}
	outages, err := b.LastOutages(ctx)
	if err != nil {
		return nil, err
	}
	senders := store.LastAccepted(ctx, b)
	for _, o := range outages {
		if o.Alert != nil && !o.Alert.Manual {
			senders[o.ReportedBy] = o.Time
		}
	}
	return slices.Collect(maps.Keys(senders)), nil
}
