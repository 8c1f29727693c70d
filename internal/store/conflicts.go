package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const conflictsRecord events.RecordKind = "conflicts"

// Conflicts has the one record of when each conflict between sources began. The files can't say that: a copy may keep an old date.
type Conflicts struct {
	raw     bus.Raw
	subject string
}

// NewConflicts returns the store on a bus.
func NewConflicts(b *bus.Bus) Conflicts {
	return Conflicts{bus.RawOf(b), events.RecordSubject(conflictsRecord, "all")}
}

// Get returns the times by the keys of their conflicts, and the record's sequence. A record that can't be read is empty. It needs a majority.
func (s Conflicts) Get(ctx context.Context) (since map[string]time.Time, seq uint64, _ error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, s.subject)
	if err != nil {
		return nil, 0, fmt.Errorf("read when the conflicts began: %w", err)
	}
	if readable := json.Unmarshal(e.Data, &since) == nil; !readable {
		since = nil
	}
	return since, e.Seq, nil
}

// Put replaces the record that has the sequence last. It returns bus.ErrConflict if another node was first.
func (s Conflicts) Put(ctx context.Context, since map[string]time.Time, last uint64) error {
	data, err := json.Marshal(since)
	if err == nil {
		err = s.raw.Append(ctx, s.subject, data, last, 0)
	}
	if err != nil {
		return fmt.Errorf("store when the conflicts began: %w", err)
	}
	return nil
}
