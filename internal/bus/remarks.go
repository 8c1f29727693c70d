package bus

import (
	"context"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Remarks and silences record what people and mailers did about notifications. They have a log of their own, because they don't
// change whether a check is down.

// PutRemark stores a remark, and tries as PutNotice does. One with the same id is stored once in 24 h.
func (b *Bus) PutRemark(ctx context.Context, r events.Remark) error {
	if err := b.putOnce(ctx, &r, r.ID); err != nil {
		return fmt.Errorf("write that %s was %s: %w", r.Check, r.Kind, err)
	}
	return nil
}

// Remarks calls handle for each remark since a time (the zero time: all), oldest first, up to now. If handle returns an error,
// Remarks stops and returns it.
func (b *Bus) Remarks(ctx context.Context, since time.Time, handle func(events.Remark) error) error {
	return readMessages(ctx, b, events.StreamRemarks, events.AllRemarks, since, handle)
}

// RemarksOf is Remarks for one check. To find all that is about one outage, pass the zero time: a wrong clock may have dated a remark
// before its outage.
func (b *Bus) RemarksOf(ctx context.Context, c events.Check, since time.Time, handle func(events.Remark) error) error {
	return readMessages(ctx, b, events.StreamRemarks, events.RemarkFilter(c), since, handle)
}

// PutSilence stores a silence, in place of its earlier version.
func (b *Bus) PutSilence(ctx context.Context, s events.Silence) error {
	data, err := events.Encode(&s)
	if err != nil {
		return err
	}
	if _, err := b.store(ctx, &nats.Msg{Subject: s.Subject(), Data: data}); err != nil {
		return fmt.Errorf("write the silence %s: %w", s.ID, err)
	}
	return nil
}

// Silences returns the latest version of all silences that the log has, expired ones included, in the order in which they were
// written. Any member that has a copy answers.
func (b *Bus) Silences(ctx context.Context) ([]events.Silence, error) {
	all, err := b.silences.read(ctx, b, reading[events.Silence]{
		stream: events.StreamRemarks, pattern: events.AllSilences,
		add: func(all []events.Silence, more []stored) []events.Silence { return addSilences(b, all, more) },
		whole: func(handle func(stored) error) error {
			return b.readSince(ctx, events.StreamRemarks, events.AllSilences, time.Time{}, handle)
		},
	})
	if err != nil {
		return nil, err
	}
	return append([]events.Silence{}, all...), nil
}

func addSilences(b *Bus, all []events.Silence, more []stored) []events.Silence {
	var news []events.Silence
	add := decoded(b, func(s events.Silence, _ time.Time) error { news = append(news, s); return nil })
	for _, m := range more {
		_ = add(m) // It logs what it can't read.
	}
	return replacing(all, news, func(s events.Silence) string { return s.ID })
}

// SubscribeRemarks calls handle for each remark after it was stored, like SubscribeOutages.
func (b *Bus) SubscribeRemarks(handle func(events.Remark)) (*Subscription, error) {
	return subscribeStored(b, events.AllStoredRemarks, handle)
}

// SubscribeSilences does the same for each silence that is new or was removed.
func (b *Bus) SubscribeSilences(handle func(events.Silence)) (*Subscription, error) {
	return subscribeStored(b, events.AllStoredSilences, handle)
}

// subscribeStored is Subscribe for messages that a stream republishes. handle gets them as they were stored, with their
// original subject.
func subscribeStored[T any, P interface {
	*T
	events.Message
}](b *Bus, pattern string, handle func(T),
) (*Subscription, error) {
	return b.subscribe(pattern, func(msg *nats.Msg) error {
		m, err := events.Decode[T, P](msg.Header.Get(jetstream.SubjectHeader), msg.Data)
		if err == nil {
			handle(m)
		}
		return err
	})
}

// readMessages passes the messages of one type that match a pattern to handle, from a time on, oldest first. It logs those that
// it can't read, and skips them.
func readMessages[T any, P interface {
	*T
	events.Message
}](ctx context.Context, b *Bus, stream, pattern string, since time.Time, handle func(T) error,
) error {
	return b.readSince(ctx, stream, pattern, since, decoded[T, P](b, func(m T, _ time.Time) error { return handle(m) }))
}

// decoded returns a function that decodes a stored message, and calls handle with it and the time at which it was stored.
func decoded[T any, P interface {
	*T
	events.Message
}](b *Bus, handle func(T, time.Time) error,
) func(stored) error {
	return func(m stored) error {
		var got T
		data, err := m.body()
		if err == nil {
			got, err = events.Decode[T, P](m.subject, data)
		}
		if err != nil {
			return b.passOver(m, err)
		}
		return handle(got, m.time)
	}
}
