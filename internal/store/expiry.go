package store

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const expiryRecord events.RecordKind = "expiry"

// Expiry has the one record of what will run out.
type Expiry struct {
	raw     bus.Raw
	subject string
}

// NewExpiry returns the store on a bus.
func NewExpiry(b *bus.Bus) Expiry {
	return Expiry{bus.RawOf(b), events.RecordSubject(expiryRecord, "all")}
}

// Get returns the record and its sequence. One that can't be read is empty, and fills again with each use. It needs a majority.
func (s Expiry) Get(ctx context.Context) (expiry.Record, uint64, error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, s.subject)
	if err != nil {
		return expiry.Record{}, 0, fmt.Errorf("read which credentials are in use: %w", err)
	}
	r, err := decode[expiry.Record](e.Data)
	if err != nil {
		r = expiry.Record{}
	}
	return r, e.Seq, nil
}

// Put replaces the record that has the sequence last. It returns bus.ErrConflict if another node was first.
func (s Expiry) Put(ctx context.Context, r expiry.Record, last uint64) error {
	data, err := json.Marshal(r)
	if err == nil {
		err = s.raw.Append(ctx, s.subject, data, last, 0)
	}
	if err != nil {
		return fmt.Errorf("store which credentials are in use: %w", err)
	}
	return nil
}

// Listen calls changed whenever a node tries to replace the record.
func (s Expiry) Listen(changed func()) (*bus.Subscription, error) {
	return s.raw.Handle(s.subject, func([]byte, func([]byte) error) error { changed(); return nil })
}

// Fill returns how full the stream RECORDS is. It needs a majority.
func (s Expiry) Fill(ctx context.Context) (expiry.Fill, error) {
	used, limit, err := s.raw.Size(ctx, events.StreamRecords)
	if err != nil {
		return expiry.Fill{}, fmt.Errorf("ask how full the stream RECORDS is: %w", err)
	}
	return expiry.Fill{Used: used, Limit: limit}, nil
}
