package alerts

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
)

const (
	lookEvery = time.Minute // at the levels of the streams, while the book knows alerts
	pruneWait = 15 * time.Minute
)

// pruneHistory keeps alerts within their shares of the streams, until ctx ends.
func (k *Keeper) pruneHistory(ctx context.Context) {
	var last alert.Pruning
	for await(ctx, k.prune) {
		if k.majority.Load() {
			last = k.pruneIfDue(ctx, last)
			await(ctx, time.After(lookEvery))
		}
	}
}

func (k *Keeper) pruneIfDue(ctx context.Context, last alert.Pruning) alert.Pruning {
	try, stop := context.WithTimeout(ctx, pruneWait)
	defer stop()
	ask, stopAsking := context.WithTimeout(ctx, askWait)
	defer stopAsking()
	levels, err := store.StreamLevels(ask, k.o.Bus, k.o.Shares)
	if err != nil || !last.Due(levels, k.o.Shares, time.Now()) {
		return last
	}
	n, full, err := store.PruneAlerts(try, k.o.Bus, k.o.Shares, k.o.Clock.Now())
	if err == nil {
		k.locked(func(time.Time) { k.book.Pruned(full) })
	} else if ctx.Err() == nil {
		k.o.Log.Warn().Err(err).Msg("can't remove old alerts from the history; trying again later")
	}
	if n > 0 {
		k.o.Log.Info().Int("messages", n).Msg("removed the oldest alerts from the history, to leave room for the checks")
	}
	if len(full) > 0 {
		k.o.Log.Warn().Strs("senders", full).Msg("these senders' alerts fill their share of the history, so they may open only a few more")
	}
	return alert.Pruning{At: time.Now(), Levels: levels, Left: len(full) > 0 || err != nil}
}
