package bus

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An eventLog is a stream of events, each of which has a key: a check, or what a trouble is about. At most one event follows each
// event of a key. The stream republishes the events that it has stored, so nobody receives a proposal that lost. C is a committed
// event.
type eventLog[K comparable, C any] struct {
	stream    string
	committed string         // pattern of the subjects on which they are republished
	of        func(K) string // pattern of the proposals with one key

	// parse returns the key in a subject. known is false if only newer versions know such events.
	parse func(subject string) (key K, known bool, err error)
	read  func(*Bus, stored) (C, error)
	seq   func(*C) *uint64 // the sequence in a committed event
}

// An event is a message that can be proposed.
type event interface {
	events.Message
	Headers() map[string]string
}

// propose stores an event if the last one with its key has the sequence last, and returns the sequence of the event. If the reply
// to an earlier attempt was lost, the log refuses the event because it has it already. Then that isn't a conflict.
func (l *eventLog[K, C]) propose(ctx context.Context, b *Bus, e event, key K, last uint64) (uint64, error) {
	data, err := events.Encode(e)
	if err != nil {
		return 0, err
	}
	msg := &nats.Msg{Subject: e.Subject(), Data: data, Header: nats.Header{}}
	for k, v := range e.Headers() {
		msg.Header[k] = []string{v}
	}
	seq, err := b.store(ctx, msg, jetstream.WithExpectLastSequenceForSubject(last, l.of(key)))
	if errors.Is(err, ErrConflict) {
		if m, err := b.lastFromLeader(ctx, l.stream, l.of(key)); err == nil && m.seq > last && bytes.Equal(m.data, data) {
			return m.seq, nil
		}
	}
	return seq, err
}

// decode returns an event. known is false if only newer versions know such events.
func (l *eventLog[K, C]) decode(b *Bus, m stored) (c C, known bool, err error) {
	if _, known, err = l.parse(m.subject); err != nil || !known {
		return c, false, err
	}
	c, err = l.read(b, m)
	return c, err == nil, err
}

// last returns the last event of each key that this version can read, and the sequence of each key's newest event. Each event has
// that sequence, too, because the next proposal is compared with it.
func (l *eventLog[K, C]) last(ctx context.Context, b *Bus, pattern string) (last map[K]C, newest map[K]uint64, err error) {
	return l.lastOf(b, func(handle func(stored) error) error { return b.readLast(ctx, l.stream, pattern, handle) })
}

// lastOf is last for the messages that read passes on, oldest first.
func (l *eventLog[K, C]) lastOf(b *Bus, read func(handle func(stored) error) error) (last map[K]C, newest map[K]uint64, err error) {
	last, newest = map[K]C{}, map[K]uint64{}
	err = read(func(m stored) error {
		key, _, err := l.parse(m.subject)
		if err != nil {
			return b.passOver(m, err)
		}
		newest[key] = m.seq
		c, known, err := l.decode(b, m)
		if err != nil {
			return b.passOver(m, err)
		}
		if known {
			last[key] = c
		}
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	for key, c := range last {
		*l.seq(&c) = newest[key]
		last[key] = c
	}
	return last, newest, nil
}

// since reads the events that match a pattern, from a time on, oldest first. It logs those that it can't read, and ignores those
// that only newer versions know.
func (l *eventLog[K, C]) since(ctx context.Context, b *Bus, pattern string, from time.Time, handle func(C, []byte) error) error {
	return b.readSince(ctx, l.stream, pattern, from, func(m stored) error {
		c, known, err := l.decode(b, m)
		switch {
		case err != nil:
			return b.passOver(m, err)
		case !known:
			return nil
		}
		return handle(c, m.data)
	})
}

// subscribe calls handle for each event that is committed from now on.
func (l *eventLog[K, C]) subscribe(b *Bus, handle func(C)) (*Subscription, error) {
	return b.subscribe(l.committed, func(msg *nats.Msg) error {
		m, err := fromDirect(msg) // The stream adds the same headers.
		if err != nil {
			return err
		}
		if l.stream == events.StreamOutages {
			b.recentOutages.add(m)
		}
		c, known, err := l.decode(b, m)
		if err == nil && known {
			handle(c)
		}
		return err
	})
}

// consume calls handle for each event in one of all processes that call it. An event comes again if handle returns an
// error, and if only a newer version can read it: until a member of that version gets it.
func (l *eventLog[K, C]) consume(ctx context.Context, b *Bus, slow func(C) bool, handle func(context.Context, C) error) error {
	isSlow := func(msg jetstream.Msg, meta *jetstream.MsgMetadata) bool {
		c, known, err := l.decode(b, stored{subject: msg.Subject(), data: msg.Data(), seq: meta.Sequence.Stream})
		return err == nil && known && slow(c)
	}
	return b.consume(ctx, consumerOf(l.stream, events.ConsumerFanOut), isSlow, func(ctx context.Context, msg jetstream.Msg, meta *jetstream.MsgMetadata, _ *ownership) {
		m := stored{subject: msg.Subject(), data: msg.Data(), seq: meta.Sequence.Stream, time: meta.Timestamp}
		c, known, err := l.decode(b, m)
		switch {
		case err == nil && !known:
			b.leaveToNewer(ctx, msg, meta, events.ErrEvent)
		case fromNewerVersion(err):
			b.leaveToNewer(ctx, msg, meta, err)
		case err != nil:
			_ = b.passOver(m, err)
			_ = msg.Term() // if this is lost it comes again, and is passed over again
		default:
			b.finish(ctx, l.stream, msg, meta, handle(ctx, c))
		}
	})
}

// finish acknowledges an event that was handled without an error, and gives back any other.
func (b *Bus) finish(ctx context.Context, stream string, msg jetstream.Msg, meta *jetstream.MsgMetadata, err error) {
	if err != nil {
		if ctx.Err() == nil {
			b.log.Warn().Err(err).Str("event", msg.Headers().Get(events.HeaderID)).Msg("event not handled; it comes again")
		}
		_ = msg.NakWithDelay(laterBy(ctx, meta.NumDelivered)) // if this is lost it comes again after ackWait
		return
	}
	if err := acknowledge(ctx, b.lines.of(stream, acks), msg); err != nil {
		b.log.Debug().Err(err).Msg("event handled, but not acknowledged; it may come again")
	}
}
