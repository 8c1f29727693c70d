package view

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	mostReadAlone = 64 // for more checks, one pass through the whole logs takes fewer round trips
	readsAtOnce   = 32
)

// ToAcknowledge lists the outages that an order with a pattern is about: the open ones, and the latest of each check that is up between
// two crashes. A check that has failed only once counts as such if nothing is down, or for undoing.
func ToAcknowledge(ctx context.Context, b *bus.Bus, pattern string, order events.Order, now time.Time) ([]Outage, error) {
	undo := order.Kind == events.OrderUnacknowledge
	open, err := Outages(ctx, b, OutageFilter{Pattern: pattern, State: OutageOpen})
	if err != nil {
		return nil, err
	}
	ended, err := justEnded(ctx, b, pattern, open, now)
	if err != nil || len(ended) == 0 && !undo {
		return open, err
	}
	inSeries := ended
	if undo {
		inSeries = slices.Concat(open, ended)
	}
	ends, answers, err := readSeries(ctx, b, inSeries, now.Add(-series.Memory))
	if err != nil {
		return nil, err
	}
	if len(open) > 0 && !undo {
		ended = slices.DeleteFunc(ended, func(o Outage) bool { return len(ends[o.Check]) < 2 })
	}
	all := slices.Concat(open, ended)
	for i, o := range all {
		for _, by := range ends.Acknowledgements(o.Check, o.ID, answers[o.Check], now) {
			if undo || by.Outage == o.ID { // Those of earlier outages are undone, too.
				all[i].Acknowledged = by
			}
		}
	}
	return all, nil
}

// readSeries returns the latest series of these outages' checks, and their acknowledgements and their undoing.
func readSeries(ctx context.Context, b *bus.Bus, of []Outage, since time.Time) (series.Ends, map[events.Check][]events.Remark, error) {
	var mu sync.Mutex
	ends := series.Ends{}
	addEvent := func(o bus.Committed) error {
		mu.Lock()
		defer mu.Unlock()
		ends.Add(o.Outage)
		return nil
	}
	answers := map[events.Check][]events.Remark{}
	addRemark := func(r events.Remark) error {
		mu.Lock()
		defer mu.Unlock()
		if r.Kind == events.Acknowledged || r.Kind == events.Unacknowledged {
			answers[r.Check] = append(answers[r.Check], r)
		}
		return nil
	}
	reads, ctx := errgroup.WithContext(ctx)
	reads.SetLimit(readsAtOnce)
	if len(of) > mostReadAlone {
		reads.Go(func() error { return b.Outages(ctx, since, addEvent) })
		reads.Go(func() error { return b.Remarks(ctx, since, addRemark) })
	} else {
		for i := range of {
			reads.Go(func() error { return b.OutagesOf(ctx, of[i].Check, since, addEvent) })
			reads.Go(func() error { return b.RemarksOf(ctx, of[i].Check, since, addRemark) })
		}
	}
	if err := reads.Wait(); err != nil {
		return nil, nil, fmt.Errorf("read the earlier outages and their acknowledgements: %w", err)
	}
	return ends, answers, nil
}

// justEnded lists the latest outages of the checks that match a pattern, and were in a pause when the open outages were read.
func justEnded(ctx context.Context, b *bus.Bus, pattern string, open []Outage, now time.Time) ([]Outage, error) {
	matches, err := Matcher(ctx, b, pattern)
	if err != nil {
		return nil, err
	}
	last, err := b.OpenOrJustEnded(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the outages: %w", err)
	}
	for _, o := range open {
		delete(last, o.Check)
	}
	var log []bus.Committed
	for c, o := range last {
		if matches(c) && series.GoesOn(&o.Outage, now) {
			log = append(log, o)
		}
	}
	return OutagesIn(log), nil
}
