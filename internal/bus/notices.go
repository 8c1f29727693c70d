package bus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// doneWait is how long Task.Done tries if its context has no deadline: long enough for an election.
const doneWait = 30 * time.Second

// PutNotice queues a notice. It tries until ctx ends, or for 5 s if ctx has no deadline. The queue accepts a QueueID once in 24
// h, so it is safe to try again after an error.
func (b *Bus) PutNotice(ctx context.Context, n events.Notice) error {
	if err := b.putOnce(ctx, &n, n.QueueID()); err != nil {
		return fmt.Errorf("queue notification %s to %s: %w", n.ID, n.Recipient, err)
	}
	return nil
}

// PendingNotices returns the number of notices that are not sent yet: those in the queue, and those that wait as records.
func (b *Bus) PendingNotices(ctx context.Context) (uint64, error) {
	n, _, err := b.NoticesSince(ctx)
	return n, err
}

// mostPlanned is up to how many records are read to leave out bulletins that aren't due. With more, there is a problem anyway.
const mostPlanned = 1000

// planned reports whether a record is a bulletin that was written ahead of its time, such as a digest for somebody's office hours. It is
// no sign that something can't be sent.
func planned(w events.Waiting) bool {
	return w.Notice.Bulletin != nil && w.Tried.IsZero() && w.Due.After(time.Now())
}

// NoticesSince returns the number of notices that are not sent yet, and when the oldest was queued, by the clock of the queue's
// leader; the zero time if there is none. Of those that wait as records it considers only the age of the first. Bulletins that aren't due yet
// don't count.
func (b *Bus) NoticesSince(ctx context.Context) (waiting uint64, oldest time.Time, err error) {
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	s, err := b.js.Stream(ctx, events.StreamNotices)
	if err != nil {
		return 0, time.Time{}, fmt.Errorf("count the notifications: %w", err)
	}
	records, first, err := b.firstWaiting(ctx)
	if err != nil {
		return 0, time.Time{}, err
	}
	if planned(first) && records <= mostPlanned {
		records, first = 0, events.Waiting{}
		err := b.Waiting(ctx, func(w events.Waiting) error {
			if planned(w) {
				return nil
			}
			records++
			if records == 1 {
				first = w
			}
			return nil
		})
		if err != nil {
			return 0, time.Time{}, fmt.Errorf("count the notifications that wait: %w", err)
		}
	}
	if first.Notice.Waited != nil {
		oldest = first.Notice.Waited.Since
	}
	state := s.CachedInfo().State
	if state.Msgs > 0 && (oldest.IsZero() || state.FirstTime.Before(oldest)) {
		oldest = state.FirstTime
	}
	return state.Msgs + records, oldest, nil
}

// UntakenNotices returns the number of queued notices that no mailer has taken yet. A notice that a mailer has put back doesn't
// count.
func (b *Bus) UntakenNotices(ctx context.Context) (uint64, error) {
	ctx, end := b.lines.of(events.StreamNotices, counts).Begin(ctx, askWait)
	c, err := b.findConsumer(ctx, events.StreamNotices, events.ConsumerSend)
	end(err == nil)
	// One mailer may send all notices of a storm. Then the others have only their counts to tell a slow queue from one that is down.
	hasAnswered := b.lines.answers(events.StreamNotices, acks) || b.lines.answers(events.StreamNotices, counts)
	if isTimeout(err) && hasAnswered {
		err = b.membership.excuse(err)
	}
	if err != nil {
		return 0, fmt.Errorf("count the notifications that nobody has taken: %w", err)
	}
	return c.CachedInfo().NumPending, nil
}

// WaitingNotices returns notices that are not sent yet, up to a number: first those in the queue, then those that wait as
// records, each with the oldest first. It leaves out bulletins that aren't due yet.
func (b *Bus) WaitingNotices(ctx context.Context, most int) ([]events.Notice, error) {
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	out, err := b.queuedNotices(ctx, most)
	if err != nil || len(out) >= most {
		return out, err
	}
	errEnough := errors.New("enough")
	err = b.Waiting(ctx, func(w events.Waiting) error {
		if !planned(w) {
			out = append(out, w.Notice)
		}
		if len(out) >= most {
			return errEnough
		}
		return nil
	})
	if errors.Is(err, errEnough) {
		err = nil
	}
	return out, err
}

// queuedNotices returns the notices in the queue. It asks the queue's leader for each.
func (b *Bus) queuedNotices(ctx context.Context, most int) ([]events.Notice, error) {
	s, err := b.js.Stream(ctx, events.StreamNotices)
	if err != nil {
		return nil, fmt.Errorf("read the notifications: %w", err)
	}
	var out []events.Notice
	for seq := max(1, s.CachedInfo().State.FirstSeq); len(out) < most; seq++ {
		msg, err := s.GetMsg(ctx, seq, jetstream.WithGetMsgSubject(events.AllNotices)) // that one, or the next there is
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			return out, nil
		}
		if err != nil {
			return out, fmt.Errorf("read the notifications: %w", err)
		}
		seq = msg.Sequence
		if n, err := events.Decode[events.Notice](msg.Subject, msg.Data); err == nil { // else only counted: a newer version
			out = append(out, n)
		}
	}
	return out, nil
}

// PutDelivery records how the sending of a notice ended. It tries as PutNotice does.
func (b *Bus) PutDelivery(ctx context.Context, d events.Delivery) error {
	if err := b.putOnce(ctx, &d, d.Subject()); err != nil {
		return fmt.Errorf("record the delivery of notification %s: %w", d.Notice, err)
	}
	return nil
}

// Deliveries calls handle for each delivery since a time (the zero time: all), oldest first, up to now. If handle returns an
// error, Deliveries stops and returns it.
func (b *Bus) Deliveries(ctx context.Context, since time.Time, handle func(events.Delivery) error) error {
	return readMessages(ctx, b, events.StreamDeliveries, events.AllDeliveries, since, handle)
}
