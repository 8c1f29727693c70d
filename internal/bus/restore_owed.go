package bus

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nobody gets old notifications after a restore. Mailers work out from the logs what they owe, so it isn't enough to empty the queue:
// each notice gets a delivery, which makes it final.

// droppedCode is the code by which mailers know a notice that needs neither a retry nor a substitute.
const droppedCode = "needless"

const droppedAnswer = "not sent separately: dropped when a backup was restored"

// endsOwedFor is longer than mailers notify of an end that somebody has missed.
const endsOwedFor = 2 * noticesMemory

// dropOwed makes all notifications final that were owed when the backup was made, and returns their number.
func dropOwed(ctx context.Context, b *Bus) (int, error) {
	var all []events.Delivery
	final := map[string]bool{}
	err := b.Deliveries(ctx, time.Time{}, func(d events.Delivery) error {
		all, final[d.Notice] = append(all, d), true
		return nil
	})
	before := len(all)
	drop := func(d events.Delivery) {
		if !final[d.Notice] {
			d.Outcome, d.Time, d.Answer, d.By = events.Sent, time.Now(), droppedAnswer, "restore"
			d.Code = droppedCode
			all, final[d.Notice] = append(all, d), true
		}
	}
	queued, queueErr := b.queuedNotices(ctx, maxInHands)
	for i := range queued {
		drop(deliveryOf(&queued[i]))
	}
	waitErr := b.Waiting(ctx, func(w events.Waiting) error {
		drop(deliveryOf(&w.Notice))
		return nil
	})
	err = errors.Join(err, queueErr, waitErr, endsOwed(ctx, b, all, drop))
	for i := before; err == nil && i < len(all); i++ {
		err = b.PutDelivery(ctx, all[i])
	}
	if err == nil {
		err = errors.Join(purge(ctx, b, events.StreamNotices, events.AllNotices), purge(ctx, b, events.StreamRecords, events.AllWaiting), skipEvents(ctx, b))
	}
	if err != nil {
		return 0, fmt.Errorf("drop the notifications that weren't sent: %w", err)
	}
	return len(all) - before, nil
}

// excuseOpen stores the open outages as heard. Their notifications are dropped, so they would otherwise be a problem of dmonitor itself.
func excuseOpen(ctx context.Context, b *Bus) error {
	last, err := b.LastOutages(ctx)
	if err != nil {
		return fmt.Errorf("read which outages are open: %w", err)
	}
	for _, o := range last {
		if o.Event != events.Opened || o.Format == 0 { // A backup that has no formats may have no stream for records either.
			continue
		}
		if err := b.Store(ctx, events.RecordSubject(events.RecordHeard, o.Outage.Outage), []byte("restored")); err != nil {
			return fmt.Errorf("store that the outage of %s is from before the restore: %w", o.Check, err)
		}
	}
	return nil
}

// recordRotas is the kind of the record that says which rotas people know.
const recordRotas events.RecordKind = "rotas"

// forgetRotas replaces that record by one that mailers can't read. The nodes' files may be newer than the backup, and people have been
// notified of those edits before.
func forgetRotas(ctx context.Context, b *Bus) error {
	_, err := b.js.Stream(ctx, events.StreamRecords)
	if errors.Is(err, jetstream.ErrStreamNotFound) { // The backup is of an older version.
		return nil
	}
	if err == nil {
		err = b.Store(ctx, events.RecordSubject(recordRotas, "known"), []byte("restored"))
	}
	if err != nil {
		return fmt.Errorf("store that the rotas are from before the restore: %w", err)
	}
	return nil
}

// deliveryOf returns a delivery that says only what a notice is about.
func deliveryOf(n *events.Notice) events.Delivery {
	d := events.Delivery{Notice: n.ID, Recipient: n.Recipient, Corrects: n.Corrects}
	switch {
	case n.Bulletin != nil:
		d.Bulletin = n.Bulletin.Key
	case n.Trouble != nil:
		d.Trouble = n.Trouble.ID
	default:
		d.Outage, d.Event, d.Check = n.Outage.Outage, n.Outage.Event, n.Outage.Check
	}
	if n.Remark != nil {
		d.Remark = n.Remark.ID
	}
	return d
}

// endsOwed calls owed with the end of each outage and trouble that is over, for everybody who has a delivery about it.
func endsOwed(ctx context.Context, b *Bus, deliveries []events.Delivery, owed func(events.Delivery)) error {
	since := time.Now().Add(-endsOwedFor)
	outages, troubles := map[string]events.Event{}, map[string]string{}
	err := b.Outages(ctx, since, func(o Committed) error {
		if o.Event.Ends() {
			outages[o.Outage.Outage] = o.Event
		}
		return nil
	})
	err = errors.Join(err, b.readSince(ctx, events.StreamTroubles, events.AllProposeTrouble, since, func(m stored) error {
		if t, err := decodeReply[events.Trouble](m.data); err == nil && t.Event == events.Ended { // Mailers can't read the others either.
			troubles[t.Trouble] = t.ID
		}
		return nil
	}))
	for _, d := range deliveries {
		if end, ok := outages[d.Outage]; ok {
			owed(events.Delivery{Notice: events.NoticeID(d.Outage, end, d.Recipient), Recipient: d.Recipient, Outage: d.Outage, Event: end, Check: d.Check})
		}
		if end, ok := troubles[d.Trouble[:max(strings.LastIndex(d.Trouble, "-"), 0)]]; ok {
			owed(events.Delivery{Notice: events.TroubleNoticeID(end, d.Recipient), Recipient: d.Recipient, Trouble: end})
		}
	}
	return err
}

func purge(ctx context.Context, b *Bus, stream, pattern string) error {
	s, err := b.js.Stream(ctx, stream)
	if err != nil {
		return fmt.Errorf("stream %s: %w", stream, err)
	}
	return s.Purge(ctx, jetstream.WithPurgeSubject(pattern))
}

// skipEvents replaces the mailers' consumers of events by ones that begin after the last event.
func skipEvents(ctx context.Context, b *Bus) error {
	for _, c := range consumers() {
		if c.stream == events.StreamNotices {
			continue
		}
		s, err := b.js.Stream(ctx, c.stream)
		if errors.Is(err, jetstream.ErrStreamNotFound) { // The backup is of an older version.
			continue
		}
		if err == nil {
			err = s.DeleteConsumer(ctx, c.Durable)
		}
		if err == nil || errors.Is(err, jetstream.ErrConsumerNotFound) {
			c.DeliverPolicy, c.OptStartSeq = jetstream.DeliverByStartSequencePolicy, s.CachedInfo().State.LastSeq+1
			_, err = s.CreateConsumer(ctx, c.ConsumerConfig)
		}
		if err != nil {
			return fmt.Errorf("consumer %s of stream %s: %w", c.Durable, c.stream, err)
		}
	}
	return b.deleteSecondConsumers(ctx)
}
