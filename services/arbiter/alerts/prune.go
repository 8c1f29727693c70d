package alerts

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/alert"
	"github.com/dmonitor/dmonitor/internal/store"
)

// Pruning reads three whole streams. So it happens once a day, the first time an hour after the start. During a flood it happens more often.
const (
	pruneEvery     = 24 * time.Hour
	pruneFirst     = time.Hour
	pruneInFlood   = 20 * time.Minute
	pruneReminders = 4 * time.Hour // while there are manyAlerts
	manyAlerts     = 1000          // events since the last time, or open alerts
	pruneWait      = 15 * time.Minute
)

// pruneHistory keeps alerts within their shares of the streams, until ctx ends.
func (k *Keeper) pruneHistory(ctx context.Context) {
	last, pause, more := time.Now(), pruneFirst, false
	for await(ctx, k.prune) {
		wait := pause
		if k.open.Load() >= manyAlerts {
			wait = min(wait, pruneReminders)
		}
		if more || k.written.Load() >= manyAlerts {
			wait = pruneInFlood
		}
		if time.Since(last) < wait || !k.majority.Load() {
			continue
		}
		k.written.Store(0)
		try, stop := context.WithTimeout(ctx, pruneWait)
		n, left, err := store.PruneAlerts(try, k.o.Bus, alert.DefaultShares, k.o.Clock.Now())
		stop()
		if err != nil && ctx.Err() == nil {
			k.o.Log.Warn().Err(err).Msg("can't remove old alerts from the history; trying again later")
		}
		if n > 0 {
			k.o.Log.Info().Int("messages", n).Msg("removed the oldest alerts from the history, to leave room for the checks")
		}
		last, pause, more = time.Now(), pruneEvery, left || err != nil
	}
}
