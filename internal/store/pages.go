package store

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	pageRecord events.RecordKind = "page"   // a customer.Record, packed; kept for good, so that no wrong clock can end it
	mostPage                     = 64 << 20 // bytes of one, unpacked
)

// StoredPage is the record of a status page, and its sequence in the stream.
type StoredPage struct {
	Name   string
	Record *customer.Record
	Seq    uint64
}

// Pages returns the records that were stored after a sequence, the oldest first. It needs no majority.
func (s Incidents) Pages(ctx context.Context, after uint64) (all []StoredPage, err error) {
	err = s.raw.Entries(ctx, events.StreamRecords, events.RecordSubject(pageRecord, "*"), after, time.Time{}, func(e bus.Entry) {
		all = append(all, unpackPage(strings.TrimPrefix(e.Subject, events.RecordSubject(pageRecord, "")), e))
	})
	return all, err
}

// Page returns the newest record of a page; without a Record if there is none. It needs a majority.
func (s Incidents) Page(ctx context.Context, name string) (StoredPage, error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, events.RecordSubject(pageRecord, name))
	if err != nil || e.Seq == 0 {
		return StoredPage{Name: name}, err
	}
	return unpackPage(name, e), nil
}

// unpackPage returns an empty Record for one that it can't decode, so that the other pages go on. Facts.Unreadable reports it.
func unpackPage(name string, e bus.Entry) StoredPage {
	var r customer.Record
	if in, err := gzip.NewReader(bytes.NewReader(e.Data)); err != nil || json.NewDecoder(io.LimitReader(in, mostPage)).Decode(&r) != nil {
		r = customer.Record{}
	}
	return StoredPage{name, &r, e.Seq}
}

// CatchUp waits until this node's copies of the logs have all that a record is made of. It needs a majority.
func (s Incidents) CatchUp(ctx context.Context) error {
	var group errgroup.Group
	for pattern, stream := range map[string]string{
		events.AllPropose: events.StreamOutages, events.AllSilences: events.StreamRemarks,
		events.RecordSubject(events.RecordUpdate, "*"): events.StreamRecords, events.RecordSubject(events.RecordMaintenance, "*"): events.StreamRecords,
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
		newest, err := s.raw.Newest(ctx, stream, pattern)
		has := newest.Seq == 0
		if err == nil && !has {
			err = s.raw.Entries(ctx, stream, pattern, newest.Seq-1, time.Time{}, func(bus.Entry) { has = true })
		}
		if err != nil || has {
			return err
		}
		select {
		case <-time.After(again):
		case <-ctx.Done():
			return fmt.Errorf("this node's copy of the stream %s is behind", stream)
		}
	}
}

// PutPage replaces the record that has the sequence p.Seq, and notifies the nodes. It returns bus.ErrConflict if another node was first.
func (s Incidents) PutPage(ctx context.Context, p StoredPage) (seq uint64, err error) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(p.Record.Encode()) // Writing to memory never fails.
	_ = w.Close()
	if seq, err = s.raw.Swap(ctx, events.RecordSubject(pageRecord, p.Name), packed.Bytes(), p.Seq, 0); err != nil {
		return 0, fmt.Errorf("store the record of the status page %s: %w", p.Name, err)
	}
	_ = s.raw.Send(events.SubjectUpdated, nil) // Nodes that miss it read the record a little later.
	return seq, nil
}
