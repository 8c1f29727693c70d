package bus

import (
	"context"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Entry is a message in a stream.
type Entry struct {
	Subject string
	Data    []byte
	Seq     uint64
	Time    time.Time // when it was stored
}

// Entries calls handle for each stored message that matches a pattern, oldest first: those after a sequence or, if that is 0, since a
// time. It needs no majority.
func (b *Bus) Entries(ctx context.Context, stream, pattern string, after uint64, since time.Time, handle func(Entry)) error {
	pass := func(m stored) error { handle(m.entry()); return nil }
	if after == 0 {
		return b.readSince(ctx, stream, pattern, since, pass)
	}
	return b.readDirect(ctx, stream, directReq{Next: pattern, Seq: after + 1}, pass)
}

// Append makes one attempt to store a message after the one with the sequence last on its subject; 0 means as the first one. It returns
// ErrConflict if another message was first. A life above 0 is how long the stream keeps the message.
func (b *Bus) Append(ctx context.Context, subject string, data []byte, last uint64, life time.Duration) error {
	_, err := b.Swap(ctx, subject, data, last, life)
	return err
}

// Swap is Append, and returns the sequence of the message.
func (b *Bus) Swap(ctx context.Context, subject string, data []byte, last uint64, life time.Duration) (uint64, error) {
	opts := []jetstream.PublishOpt{jetstream.WithExpectLastSequencePerSubject(last)}
	if life > 0 {
		opts = append(opts, jetstream.WithMsgTTL(life.Truncate(time.Second)+time.Second))
	}
	return b.store(ctx, &nats.Msg{Subject: subject, Data: data}, opts...)
}
