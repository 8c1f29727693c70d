package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	callsRecord   events.RecordKind = "calls"   // a phone.Log
	repliesRecord events.RecordKind = "replies" // phone.Replies
)

// Calls has the recent calls to each recipient. It has no phone numbers.
type Calls struct {
	raw     bus.Raw
	bundles bus.Bundles
}

// NewCalls returns the store on a bus.
func NewCalls(b *bus.Bus) Calls { return Calls{bus.RawOf(b), b.Bundles()} }

func callsSubject(recipient string) string { return phoneSubject(callsRecord, recipient) }

func phoneSubject(kind events.RecordKind, recipient string) string {
	sum := sha256.Sum256([]byte(strings.ToLower(recipient)))
	return events.RecordSubject(kind, hex.EncodeToString(sum[:8]))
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
	all, err := s.Answer(ctx, c.Bundle(n), bus.Answer{By: by, Because: because, Time: c.Dialed})
	open, acknowledged = bus.CountAnswered(all)
	return open, acknowledged, err
}

// Answer stores a bundle, and gives an answer for each of its outages.
func (s Calls) Answer(ctx context.Context, bundle events.Bundle, a bus.Answer) ([]bus.Answered, error) {
	if len(bundle.Outages) == 0 {
		return nil, nil
	}
	if err := s.bundles.Put(ctx, bundle); err != nil {
		return nil, err
	}
	a.Outage = bundle.Name()
	return s.bundles.Answer(ctx, a)
}

// Replies returns what has become of a recipient's replies, and the record's sequence. A record that is missing or can't be read counts as
// empty.
func (s Calls) Replies(ctx context.Context, recipient string) (phone.Replies, uint64, error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, phoneSubject(repliesRecord, recipient))
	if err != nil {
		return phone.Replies{}, 0, fmt.Errorf("read the replies of %s: %w", recipient, err)
	}
	if r, err := decode[phone.Replies](e.Data); err == nil {
		return r, e.Seq, nil
	}
	return phone.Replies{}, e.Seq, nil
}

// PutReplies replaces the record that has the sequence last.
func (s Calls) PutReplies(ctx context.Context, recipient string, r phone.Replies, last uint64) error {
	data, err := json.Marshal(r)
	if err == nil {
		err = s.raw.Append(ctx, phoneSubject(repliesRecord, recipient), data, last, 2*phone.RepliesFor)
	}
	if err != nil {
		return fmt.Errorf("store the replies of %s: %w", recipient, err)
	}
	return nil
}

// BundlesSince returns the names of the bundles that were stored since a time.
func (s Calls) BundlesSince(ctx context.Context, since time.Time) (names []string, err error) {
	prefix := events.RecordSubject(events.RecordBundle, "")
	err = s.raw.Entries(ctx, events.StreamRecords, prefix+"*", 0, since, func(e bus.Entry) { names = append(names, strings.TrimPrefix(e.Subject, prefix)) })
	return names, err
}
