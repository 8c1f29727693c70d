package bus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// readLast passes at least the last message of each subject that matches a pattern to handle, in the order of their sequences,
// for any number of subjects. It needs no leader and no majority: any copy of the stream will do.
func (b *Bus) readLast(ctx context.Context, stream, pattern string, handle func(stored) error) error {
	// Each page is a read of its own, because later pages of one read end where the first one did. For each subject with a later message,
	// the server would search its store, and block it meanwhile: for minutes, if the first page came from a copy that was being filled.
	req := directReq{MultiLast: []string{pattern}}
	for {
		left := pageMsgs
		err := b.readDirect(ctx, stream, req, func(m stored) error {
			req.Seq = m.seq + 1
			left--
			if err := handle(m); err != nil || left > 0 {
				return err
			}
			return errPageFull
		})
		if errors.Is(err, errTooMany) {
			return b.readLastOfMany(ctx, stream, pattern, handle)
		}
		if !errors.Is(err, errPageFull) {
			return err
		}
	}
}

// errPageFull ends a read after one page.
var errPageFull = errors.New("the page is full")

// readLastOfMany is readLast for more subjects than the server finds in one direct read. A consumer selects the last messages,
// but it needs a leader. Without one, readLastOfMany reads all messages, from where the consumer broke off. Operators always
// read all messages. They may not create consumers, because the creator chooses the subject on which a consumer delivers, and
// permissions don't apply to that.
func (b *Bus) readLastOfMany(ctx context.Context, stream, pattern string, handle func(stored) error) error {
	var last uint64
	if b.kind != events.CredentialOperator {
		err := b.readLastByConsumer(ctx, stream, pattern, func(m stored) error {
			last = m.seq
			return handle(m)
		})
		var refused *handleError
		switch {
		case errors.As(err, &refused):
			return refused.err
		case err == nil || ctx.Err() != nil:
			return err
		}
	}
	return b.readDirect(ctx, stream, directReq{Next: pattern, Seq: last + 1}, handle)
}

// readLastByConsumer passes the last message of each subject that matches a pattern to handle, in the order of their sequences,
// for any number of subjects. Unlike readLast it needs a majority, and it returns an error if the member that serves it dies,
// or a message is lost.
func (b *Bus) readLastByConsumer(ctx context.Context, stream, pattern string, handle func(stored) error) error {
	create, stop := context.WithTimeout(ctx, askWait)
	defer stop()
	cons, err := b.js.CreateConsumer(create, stream, jetstream.ConsumerConfig{
		FilterSubject: pattern, DeliverPolicy: jetstream.DeliverLastPerSubjectPolicy, AckPolicy: jetstream.AckNonePolicy,
		MemoryStorage: true, Replicas: 1, InactiveThreshold: time.Minute,
	})
	if err != nil {
		return fmt.Errorf("read stream %s: %w", stream, err)
	}
	info := cons.CachedInfo()
	for at := (progress{left: info.NumPending}); at.left > 0; {
		if err := at.fetchPage(ctx, cons, handle); err != nil {
			return fmt.Errorf("read stream %s: %w", stream, err)
		}
	}
	_ = b.js.DeleteConsumer(ctx, stream, info.Name) // or the server does, after InactiveThreshold
	return nil
}

// progress is how many messages of a consumer were read, and how many are left.
type progress struct{ read, left uint64 }

// fetchPage passes the next messages of a consumer to handle. The consumer never repeats one that was lost.
func (p *progress) fetchPage(ctx context.Context, cons jetstream.Consumer, handle func(stored) error) error {
	batch, err := cons.Fetch(int(min(p.left, pageMsgs)), jetstream.FetchMaxWait(pageWait))
	if err != nil {
		return err
	}
	before := p.read
	for msg := range batch.Messages() {
		meta, err := msg.Metadata()
		if err != nil {
			return err
		}
		if meta.Sequence.Consumer != p.read+1 {
			return errGap
		}
		p.read, p.left = p.read+1, meta.NumPending
		m := stored{subject: msg.Subject(), header: msg.Headers(), data: msg.Data(), seq: meta.Sequence.Stream, time: meta.Timestamp}
		if err := handle(m); err != nil {
			return &handleError{err}
		}
	}
	if p.read == before {
		err = fmt.Errorf("no answer within %v", pageWait)
	}
	return errors.Join(err, batch.Error(), ctx.Err())
}
