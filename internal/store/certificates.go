package store

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const certificateRecord events.RecordKind = "certificate"

// Certificates has the records of https: auto, one for each name and account. The caller encrypts them: operators can read the stream.
type Certificates struct{ raw bus.Raw }

// NewCertificates returns the store on a bus.
func NewCertificates(b *bus.Bus) Certificates { return Certificates{bus.RawOf(b)} }

// Get returns the newest record and its sequence, which is 0 if there is none. It needs a majority.
func (s Certificates) Get(ctx context.Context, id string) (sealed string, seq uint64, err error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, events.RecordSubject(certificateRecord, id))
	if err != nil {
		return "", 0, fmt.Errorf("read the record of a certificate: %w", err)
	}
	return string(e.Data), e.Seq, nil
}

// Put replaces the record that has the sequence last, and keeps the new one for life; 0 is for ever. It returns bus.ErrConflict if another
// node was first.
func (s Certificates) Put(ctx context.Context, id, sealed string, last uint64, life time.Duration) error {
	if err := s.raw.Append(ctx, events.RecordSubject(certificateRecord, id), []byte(sealed), last, life); err != nil {
		return fmt.Errorf("store the record of a certificate: %w", err)
	}
	return nil
}
