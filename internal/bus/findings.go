package bus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// endedFor is how long the record of a finding that has ended is kept: a digest may come after a long weekend.
const endedFor = 7 * 24 * time.Hour

// StoredFinding is a finding with the sequence of its record.
type StoredFinding struct {
	events.Finding
	Seq uint64
}

// PutFinding stores a finding in place of the record with the sequence last (0: there is none), and returns the new sequence. It returns
// ErrConflict if another process was first: then LastFinding has its record.
func (b *Bus) PutFinding(ctx context.Context, f events.Finding, last uint64) (uint64, error) {
	var opts []jetstream.PublishOpt
	if !f.Ended.IsZero() {
		opts = append(opts, jetstream.WithMsgTTL(endedFor))
	}
	seq, err := b.replaceRecord(ctx, &f, last, opts...)
	if err != nil {
		return 0, fmt.Errorf("store the %s of %s: %w", f.Kind, f.Check, err)
	}
	return seq, nil
}

// replaceRecord stores a record by compare-and-swap.
func (b *Bus) replaceRecord(ctx context.Context, m events.Message, last uint64, opts ...jetstream.PublishOpt) (uint64, error) {
	data, err := events.Encode(m)
	if err != nil {
		return 0, err
	}
	opts = append(opts, jetstream.WithExpectLastSequenceForSubject(last, m.Subject()))
	return b.store(ctx, &nats.Msg{Subject: m.Subject(), Data: data}, opts...)
}

// LastFinding returns the record of a finding, from its leader. It returns ErrNotFound if there is none.
func (b *Bus) LastFinding(ctx context.Context, k events.FindingKind, c events.Check) (StoredFinding, error) {
	m, err := b.lastFromLeader(ctx, events.StreamRecords, events.RecordSubject(events.RecordFinding, events.FindingName(k, c)))
	if err != nil {
		return StoredFinding{}, err
	}
	f, err := events.Decode[events.Finding](m.subject, m.data)
	return StoredFinding{f, m.seq}, err
}

// Findings returns all findings, also those that have ended lately, in the order in which they were stored.
func (b *Bus) Findings(ctx context.Context) (all []StoredFinding, err error) {
	err = b.readSince(ctx, events.StreamRecords, events.AllFindings, time.Time{}, func(m stored) error {
		f, err := events.Decode[events.Finding](m.subject, m.data)
		if err != nil {
			return b.passOver(m, err)
		}
		all = append(all, StoredFinding{f, m.seq})
		return nil
	})
	if b.noRecords(ctx, err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the warnings: %w", err)
	}
	return all, nil
}

// PutDigest records up to when a recipient was notified, as PutFinding does.
func (b *Bus) PutDigest(ctx context.Context, d events.Digest, last uint64) (uint64, error) {
	seq, err := b.replaceRecord(ctx, &d, last)
	if err != nil {
		return 0, fmt.Errorf("store up to when %s was notified of warnings: %w", d.Recipient, err)
	}
	return seq, nil
}

// LastDigest returns up to when a recipient was notified, and the sequence of that record. Without one, both are zero.
func (b *Bus) LastDigest(ctx context.Context, recipient string) (events.Digest, uint64, error) {
	m, err := b.lastFromLeader(ctx, events.StreamRecords, events.RecordSubject(events.RecordDigest, events.DigestName(recipient)))
	if errors.Is(err, ErrNotFound) {
		return events.Digest{}, 0, nil
	}
	if err != nil {
		return events.Digest{}, 0, err
	}
	d, err := events.Decode[events.Digest](m.subject, m.data)
	return d, m.seq, err
}

// FollowFindings calls handle for each finding that is published from now on. The log may refuse it, because another arbiter published the
// same. stop ends the subscription.
func (b *Bus) FollowFindings(handle func(events.Finding)) (stop func(), err error) {
	return subscribeAll(func() (*Subscription, error) { return Subscribe(b, events.AllFindings, handle) })
}
