package bus

import (
	"context"
	"iter"
	"time"

	"github.com/nats-io/nats.go"
)

// Send publishes a plain message.
func (b *Bus) Send(subject string, data []byte) error { return b.nc.Publish(subject, data) }

// Handle calls handle for each message on a subject, one at a time. reply is nil if the sender wants no answer. An error counts the
// message as refused.
func (b *Bus) Handle(subject string, handle func(data []byte, reply func([]byte) error) error) (*Subscription, error) {
	return b.subscribe(subject, func(msg *nats.Msg) error {
		if msg.Reply == "" {
			return handle(msg.Data, nil)
		}
		return handle(msg.Data, msg.Respond)
	})
}

// Ask returns the answers to a question as they arrive, until ctx ends or it is clear that nobody answers.
func (b *Bus) Ask(ctx context.Context, subject string, question []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for msg, err := range b.ask(ctx, subject, question) {
			if err != nil || !yield(msg.Data) {
				return
			}
		}
	}
}

// Store makes one attempt to add a message to the stream of its subject.
func (b *Bus) Store(ctx context.Context, subject string, data []byte) error {
	_, err := b.store(ctx, &nats.Msg{Subject: subject, Data: data})
	return err
}

// Read calls handle for each stored message that matches a pattern, oldest first. It needs no majority.
func (b *Bus) Read(ctx context.Context, stream, pattern string, handle func(data []byte)) error {
	return b.readSince(ctx, stream, pattern, time.Time{}, func(m stored) error { handle(m.data); return nil })
}
