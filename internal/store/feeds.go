package store

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const feedRecord events.RecordKind = "feed"

// Feeds has the secret of each person's calendar feed. The caller encrypts them: operators can read the stream.
type Feeds struct{ raw bus.Raw }

// NewFeeds returns the store on a bus.
func NewFeeds(b *bus.Bus) Feeds { return Feeds{bus.RawOf(b)} }

// Get returns the newest record of a person; its sequence is 0 if there is none. It needs a majority.
func (s Feeds) Get(ctx context.Context, person string) (bus.Entry, error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, events.RecordSubject(feedRecord, person))
	if err != nil {
		return e, fmt.Errorf("read the address of a calendar feed: %w", err)
	}
	return e, nil
}

// Put replaces the record that has the sequence last, and keeps the new one for life. It returns bus.ErrConflict if another request was first.
func (s Feeds) Put(ctx context.Context, person, sealed string, last uint64, life time.Duration) error {
	if err := s.raw.Append(ctx, events.RecordSubject(feedRecord, person), []byte(sealed), last, life); err != nil {
		return fmt.Errorf("store the address of a calendar feed: %w", err)
	}
	return nil
}
