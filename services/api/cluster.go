package api

import (
	"context"
	"slices"
	"sync"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// followCluster keeps the book up to date about nodes, outages and silences, until ctx ends.
func (k *Keeper) followCluster(ctx context.Context) error {
	presence, err := bus.Subscribe(k.o.Bus, events.AllPresence, func(p events.Presence) {
		if (events.Run{Plugin: events.BeatPlugin}).Lacks(p.Plugins) == "" {
			k.locked(func() { k.book.Heard(p.Node, k.now()) })
		}
	})
	if err != nil {
		return err
	}
	defer presence.Stop()
	newer := map[events.Check]bool{} // than the read that is under way
	set := func(o *events.Outage) {
		k.excuses.Outage(o)
		k.book.Follow(o, k.now())
	}
	outages, err := k.o.Bus.SubscribeOutages(func(o bus.Committed) {
		if o.Alert == nil {
			k.locked(func() { newer[o.Check] = true; set(&o.Outage) })
		}
	})
	if err != nil {
		return err
	}
	defer outages.Stop()
	silence := func(s events.Silence) { k.locked(func() { k.excuses.Silence(s) }) }
	silences, err := k.o.Bus.SubscribeSilences(silence)
	if err != nil {
		return err
	}
	defer silences.Stop()
	again, ready := make(chan struct{}, 1), sync.OnceFunc(func() { close(k.ready) })
	k.o.Bus.OnReconnect(func() { signal(again) })
	for {
		k.locked(func() { clear(newer) })
		last, err := k.o.Bus.LastOutages(ctx)
		k.locked(func() {
			k.outages = k.outages || err == nil
			for c, o := range last {
				if !newer[c] && o.Alert == nil { // An alert is no job, and no parent.
					set(&o.Outage)
				}
			}
		})
		if err == nil { // Otherwise the bus can't be read, and verdicts shall not wait for it twice.
			var all []events.Silence
			all, err = k.o.Bus.Silences(ctx)
			for _, s := range all {
				silence(s)
			}
		}
		ready()
		if !await(ctx, again, err != nil) {
			return nil
		}
	}
}

// longestSkip is how many turns of retryAfter followForgotten skips at most.
const longestSkip = 7

// followForgotten finds out which of the missing nodes are gone for good, until ctx ends. It asks less often while the same nodes are missing.
func (k *Keeper) followForgotten(ctx context.Context) {
	var before []string
	asked, skip := 0, 0
	for await(ctx, nil, true) {
		var missing []string
		k.locked(func() { missing = k.book.Missing(k.now()) })
		if !slices.Equal(missing, before) {
			before, asked, skip = missing, 0, 0
		}
		skip--
		if len(missing) == 0 || skip >= 0 {
			continue
		}
		asked, skip = asked+1, min(asked/2, longestSkip)
		asking, stop := context.WithTimeout(ctx, answerWait)
		forgotten := store.Forgotten(asking, k.o.Bus, missing)
		stop()
		for node, at := range forgotten {
			k.locked(func() { k.book.Forget(node, at) })
		}
	}
}
