package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/phone"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const callsRecord events.RecordKind = "calls"

// Calls has the recent calls to each recipient. It has no phone numbers.
type Calls struct {
	raw     bus.Raw
	bundles bus.Bundles
}

// NewCalls returns the store on a bus.
func NewCalls(b *bus.Bus) Calls { return Calls{bus.RawOf(b), b.Bundles()} }

func callsSubject(recipient string) string {
	sum := sha256.Sum256([]byte(strings.ToLower(recipient)))
	return events.RecordSubject(callsRecord, hex.EncodeToString(sum[:8]))
}

// Get returns a recipient's log and its sequence, which is 0 if there is none. It needs a majority. A record that can't be read counts as
// empty, because the phone must ring.
func (s Calls) Get(ctx context.Context, recipient string) (phone.Log, uint64, error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, callsSubject(recipient))
	if err != nil {
		return phone.Log{}, 0, fmt.Errorf("read the calls to %s: %w", recipient, err)
	}
	if l, err := decode[phone.Log](e.Data); err == nil {
		return l, e.Seq, nil
	}
	return phone.Log{}, e.Seq, nil
}

// Put replaces the log that has the sequence last. It returns bus.ErrConflict if another node was first.
func (s Calls) Put(ctx context.Context, recipient string, l phone.Log, last uint64) error {
	data, err := json.Marshal(l)
	if err == nil {
		err = s.raw.Append(ctx, callsSubject(recipient), data, last, phone.RepliesFor)
	}
	if err != nil {
		return fmt.Errorf("store the calls to %s: %w", recipient, err)
	}
	return nil
}

// Acknowledge acknowledges the first n outages of a call, and returns how many of them are open, and how many of those are acknowledged.
// The answer counts as given when the call was dialed. So to repeat it changes nothing after somebody has undone the acknowledgement.
func (s Calls) Acknowledge(ctx context.Context, c *phone.Call, n int, by, because string) (open, acknowledged int, err error) {
	bundle := c.Bundle(n)
	if len(bundle.Outages) == 0 {
		return 0, 0, nil
	}
	if err := s.bundles.Put(ctx, bundle); err != nil {
		return 0, 0, err
	}
	all, err := s.bundles.Answer(ctx, bus.Answer{Outage: bundle.Name(), By: by, Because: because, Time: c.Dialed})
	open, acknowledged = bus.CountAnswered(all)
	return open, acknowledged, err
}

// BundlesSince returns the names of the bundles that were stored since a time.
func (s Calls) BundlesSince(ctx context.Context, since time.Time) (names []string, err error) {
	prefix := events.RecordSubject(events.RecordBundle, "")
	err = s.raw.Entries(ctx, events.StreamRecords, prefix+"*", 0, since, func(e bus.Entry) { names = append(names, strings.TrimPrefix(e.Subject, prefix)) })
	return names, err
}
