package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/natstext"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Records are stored until they are due. They have a stream of their own, with one record per subject; a full stream refuses new
// ones. A notice that waits is either a record or a message in the queue. For a moment it may be both, because the new one is
// always stored before the old one is deleted.

// PutWaiting stores the record of a notice that has to wait, in place of an earlier one. It tries as PutNotice does. The stream
// accepts each round of a notice once in an hour.
func (b *Bus) PutWaiting(ctx context.Context, w events.Waiting) error {
	if err := b.putOnce(ctx, &w, w.Notice.QueueID()); err != nil {
		return fmt.Errorf("store that notification %s to %s waits: %w", w.Notice.ID, w.Notice.Recipient, err)
	}
	return nil
}

// ReplaceWaiting stores the record of a notice if its last record has this sequence (0: there is none), and returns the new sequence.
// ErrConflict means that another mailer was first. It uses no message id, because a duplicate would count as success.
func (b *Bus) ReplaceWaiting(ctx context.Context, w events.Waiting, last uint64) (uint64, error) {
	seq, err := b.replaceRecord(ctx, &w, last)
	if err != nil {
		return 0, fmt.Errorf("replace the record of notification %s to %s: %w", w.Notice.ID, w.Notice.Recipient, err)
	}
	return seq, nil
}

// Waiting calls handle for each notice that waits as a record, in the order in which they were stored. If handle returns an
// error, Waiting stops and returns it. If the stream does not exist yet, there are none.
func (b *Bus) Waiting(ctx context.Context, handle func(events.Waiting) error) error {
	err := readMessages(ctx, b, events.StreamRecords, events.AllWaiting, time.Time{}, handle)
	if b.noRecords(ctx, err) {
		return nil
	}
	return err
}

// noRecords reports whether reading failed because the stream of records does not exist yet. Operators may not ask that.
func (b *Bus) noRecords(ctx context.Context, err error) bool {
	if b.kind == events.CredentialOperator || !errors.Is(err, nats.ErrNoResponders) && !errors.Is(err, jetstream.ErrNoStreamResponse) {
		return false
	}
	_, missing := b.js.Stream(ctx, events.StreamRecords)
	return errors.Is(missing, jetstream.ErrStreamNotFound)
}

// WaitingRecord is a notice that waits, with the sequence of its record.
type WaitingRecord struct {
	events.Waiting
	Seq uint64
}

// WaitingNotice returns the record of a notice, from the leader. It returns ErrNotFound if there is none.
func (b *Bus) WaitingNotice(ctx context.Context, notice string) (WaitingRecord, error) {
	m, err := b.lastFromLeader(ctx, events.StreamRecords, events.RecordSubject(events.RecordWaiting, notice))
	if err != nil {
		return WaitingRecord{}, err
	}
	w, err := events.Decode[events.Waiting](m.subject, m.data)
	return WaitingRecord{w, m.seq}, err
}

// DeleteRecord deletes the record with this sequence, if it still exists. If the record was replaced, the new one stays.
func (b *Bus) DeleteRecord(ctx context.Context, seq uint64) error {
	if err := b.Delete(ctx, events.StreamRecords, seq); err != nil {
		return fmt.Errorf("delete a record: %w", err)
	}
	return nil
}

// Delete deletes the message with this sequence from a stream, if it still exists.
func (b *Bus) Delete(ctx context.Context, stream string, seq uint64) error {
	message := map[string]any{"seq": seq, "no_erase": true}
	if err := b.callInLine(ctx, b.lines.of(stream, deletes), callWait, b.api()+"STREAM.MSG.DELETE."+stream, message, nil); !isGone(err) {
		return err
	}
	return nil
}

// isGone reports whether a message could not be deleted because it does not exist: the server has two codes for that, and the
// second one also stands for other failures.
func isGone(err error) bool {
	const sequenceNotFound, deleteFailed jetstream.ErrorCode = 10043, 10057
	code, why := serverRefusal(err)
	return code == sequenceNotFound || code == deleteFailed && natstext.NoMessage.In(why)
}

// WaitingNews has a function for each change of the notices that wait. Each is called from a goroutine of its own.
type WaitingNews struct {
	Stored    func(events.Waiting)  // a record was published
	Queued    func(events.Notice)   // a notice was queued, for the first time or again
	Delivered func(events.Delivery) // the sending of a notice ended
}

// HearWaiting subscribes to all messages that change the notices that wait. The stream may still refuse such a message, so check
// it before you act on it. stop ends the subscriptions.
func (b *Bus) HearWaiting(n WaitingNews) (stop func(), err error) {
	return subscribeAll(
		func() (*Subscription, error) { return Subscribe(b, events.AllWaiting, n.Stored) },
		func() (*Subscription, error) { return Subscribe(b, events.AllNotices, n.Queued) },
		func() (*Subscription, error) { return Subscribe(b, events.AllDeliveries, n.Delivered) },
	)
}

// Found is where a notice is.
type Found struct {
	Waits     int    // the round of its record; 0: it has none
	Queued    uint64 // its place in the send queue; 0: it is not there
	Delivered *events.Delivery
	Record    *WaitingRecord // nil: it has none
	// Notice is the notice itself, if it waits or is queued. It is nil, too, if a newer version queued what this one can't read.
	Notice *events.Notice
}

// FindNotice searches the queue, the records and the deliveries for a notice. That is its way, so it can't slip through.
func (b *Bus) FindNotice(ctx context.Context, notice string) (f Found, err error) {
	switch m, err := b.lastFromLeader(ctx, events.StreamNotices, events.NoticeSubject(notice)); {
	case err == nil:
		f.Queued = m.seq
		if n, err := events.Decode[events.Notice](m.subject, m.data); err == nil {
			f.Notice = &n
		}
	case !errors.Is(err, ErrNotFound):
		return f, err
	}
	switch w, err := b.WaitingNotice(ctx, notice); {
	case err == nil:
		f.Waits, f.Notice, f.Record = w.Notice.Waited.Round, cmp.Or(f.Notice, &w.Notice), &w
	case !errors.Is(err, ErrNotFound):
		return f, err
	}
	f.Delivered, err = b.FindDelivery(ctx, notice)
	return f, err
}

// FindDelivery returns how the sending of a notice ended; nil if it has not.
func (b *Bus) FindDelivery(ctx context.Context, notice string) (*events.Delivery, error) {
	m, err := b.lastFromLeader(ctx, events.StreamDeliveries, events.DeliveryFilter(notice))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	d, err := events.Decode[events.Delivery](m.subject, m.data)
	if err != nil {
		return nil, err
	}
	return &d, nil
}

// CountWaiting counts the notices that wait as records. Any member that has a copy answers.
func (b *Bus) CountWaiting(ctx context.Context) (uint64, error) {
	n, _, err := b.firstWaiting(ctx)
	return n, err
}

// headerPending is the header with the number of further messages that match a direct read.
const headerPending = "Nats-Num-Pending"

// firstWaiting counts the notices that wait as records, and returns the one that was stored first. A stream that does not exist
// holds none.
func (b *Bus) firstWaiting(ctx context.Context) (n uint64, first events.Waiting, err error) {
	req := directReq{Seq: 1, Next: events.AllWaiting, Batch: 1}
	ctx, stop := context.WithTimeout(ctx, pageWait)
	defer stop()
	_, _, err = b.readPage(ctx, events.StreamRecords, &req, func(m stored) error {
		more, err := strconv.ParseUint(m.header.Get(headerPending), 10, 64)
		if err != nil {
			return err
		}
		n = more + 1
		first, err = events.Decode[events.Waiting](m.subject, m.data)
		if fromNewerVersion(err) {
			return nil
		}
		return err
	})
	if errors.Is(err, nats.ErrNoResponders) || errors.Is(err, jetstream.ErrNoStreamResponse) {
		return n, first, nil
	}
	if err != nil {
		return 0, first, fmt.Errorf("count the notifications that wait: %w", err)
	}
	return n, first, nil
}
