package store

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// StoredPage is the record of a status page, and its sequence in the stream.
type StoredPage struct {
	Name   string
	Record *customer.Record
	Seq    uint64
}

// Pages returns the records that were stored after a sequence, the oldest first. It needs no majority.
func (s Incidents) Pages(ctx context.Context, after uint64) (all []StoredPage, err error) {
	_, err = pageKind.each(ctx, s.bus, selection{after: after}, func(p Stored[customer.Record]) {
		all = append(all, StoredPage{p.Name, &p.Value, p.Seq})
	})
	return all, err
}

// Page returns the newest record of a page; without a Record if there is none. It needs a majority.
func (s Incidents) Page(ctx context.Context, name string) (StoredPage, error) {
	r, seq, err := pageKind.at(s.bus, name).Get(ctx)
	if err != nil || seq == 0 {
		return StoredPage{Name: name}, err
	}
	return StoredPage{name, &r, seq}, nil
}

// CatchUp waits until this node's copies of the logs have all that a record is made of. It needs a majority.
func (s Incidents) CatchUp(ctx context.Context) error {
	var group errgroup.Group
	for pattern, stream := range map[string]string{
		events.AllPropose: events.StreamOutages, events.AllSilences: events.StreamRemarks,
		updateKind.subject("*"): events.StreamRecords, maintenanceKind.subject("*"): events.StreamRecords,
	} {
		group.Go(func() error { return s.catchUp(ctx, stream, pattern) })
	}
	return group.Wait()
}

// CatchUpSummaries is CatchUp for the availability.
func (s Incidents) CatchUpSummaries(ctx context.Context) error {
	return s.catchUp(ctx, events.StreamHistory, events.AllSummaries)
}

func (s Incidents) catchUp(ctx context.Context, stream, pattern string) error {
	const again = 50 * time.Millisecond
	for {
		newest, err := s.bus.Newest(ctx, stream, pattern)
		has := newest.Seq == 0
		if err == nil && !has {
			err = s.bus.Entries(ctx, stream, pattern, newest.Seq-1, time.Time{}, func(bus.Entry) { has = true })
		}
		if err != nil || has {
			return err
		}
		if !sleep.For(ctx, again) {
			return fmt.Errorf("this node's copy of the stream %s is behind", stream)
		}
	}
}

// PutPage replaces the record that has the sequence p.Seq, and notifies the nodes. It returns bus.ErrConflict if another node was first.
func (s Incidents) PutPage(ctx context.Context, p StoredPage) (seq uint64, err error) {
	seq, err = pageKind.at(s.bus, p.Name).about("the record of the status page "+p.Name).swap(ctx, *p.Record, p.Seq)
	if err != nil {
		return 0, err
	}
	_ = s.bus.Send(events.SubjectUpdated, nil) // Nodes that miss it read the record a little later.
	return seq, nil
}
