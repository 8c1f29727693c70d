package bus

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ChangeKnown stores what change makes of the known nodes, unless they stay the same. It needs a majority, and may call change again.
func (b *Bus) ChangeKnown(ctx context.Context, change func([]events.KnownNode) []events.KnownNode) error {
	return b.changeKept(ctx, func(kept *events.Contribution) bool {
		before := kept.Known
		kept.Known = change(slices.Clone(before))
		return !slices.Equal(kept.Known, before)
	})
}

// changeKept updates the contribution events.RevokedName. Change reports whether there is something to store.
func (b *Bus) changeKept(ctx context.Context, change func(*events.Contribution) bool) error {
	for {
		kept := events.Contribution{Node: events.RevokedName}
		last, err := b.lastFromLeader(ctx, kvStream+events.BucketConfig, rootMessage(events.RevokedName, nil).Subject)
		if err == nil && !last.deleted() {
			kept, err = events.Decode[events.Contribution](events.RevokedName, last.data)
		}
		if err != nil && !errors.Is(err, ErrNotFound) {
			return err
		}
		if !change(&kept) {
			return nil
		}
		kept.Time = time.Now()
		data, err := events.Encode(&kept)
		if err == nil {
			_, err = b.store(ctx, rootMessage(events.RevokedName, data), jetstream.WithExpectLastSequencePerSubject(last.seq))
		}
		if !errors.Is(err, ErrConflict) {
			return err
		}
	}
}

// forgetKnown takes a node out of the known ones, and reports whether it was among them.
func (b *Bus) forgetKnown(ctx context.Context, node string) (was bool, err error) {
	err = b.ChangeKnown(ctx, func(all []events.KnownNode) []events.KnownNode {
		rest := slices.DeleteFunc(all, func(n events.KnownNode) bool { return n.Node == node })
		was = was || len(rest) < len(all)
		return rest
	})
	return was, err
}

// withUnheard adds a site to the remembered configuration of a member that isn't alone. Suppose a single node gets a nodes.txt, and waits for
// the others. What it remembers says that there is one site, and without a majority nobody can correct that.
func (b *Bus) withUnheard(remembered []events.Contribution) []events.Contribution {
	hasKnown := func(c events.Contribution) bool { return len(c.Known) > 0 }
	if i := slices.IndexFunc(remembered, hasKnown); i >= 0 && !b.membership.alone() {
		remembered[i].Known = append(remembered[i].Known, events.KnownNode{}) // No node or site has its empty name.
	}
	return remembered
}
