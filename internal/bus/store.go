package bus

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Errors that callers check for.
var (
	// ErrConflict is returned by Propose if another event was first.
	ErrConflict = errors.New("another event was committed first")
	// ErrNotFound means that something certainly does not exist.
	ErrNotFound = errors.New("not found")
)

const (
	codeWrongLast         jetstream.ErrorCode = 10071 // a lost compare-and-swap
	codeWrongLastConstant jetstream.ErrorCode = 10164 // the same, from some replicated streams
	codeIDInProcess       jetstream.ErrorCode = 10158 // a message with the same id is being stored
)

// tryWait is the time for one attempt of storeOnce. While a log elects its leader, it never answers. A long attempt would go on
// waiting after the election.
const tryWait = 1500 * time.Millisecond

// store stores a message and returns its sequence when it is durable.
func (b *Bus) store(ctx context.Context, msg *nats.Msg, opts ...jetstream.PublishOpt) (uint64, error) {
	return b.storeWithin(ctx, callWait, msg, opts...)
}

// storeWithin is store, and gives up when the stream has stored none of the earlier writes for patience.
func (b *Bus) storeWithin(ctx context.Context, patience time.Duration, msg *nats.Msg, opts ...jetstream.PublishOpt) (_ uint64, err error) {
	ctx, end := b.lines.of(streamOf(msg.Subject), writes).Begin(ctx, patience)
	defer func() { end(err == nil) }()
	for pause := catchUpTry; ; pause = min(2*pause, readyTry) {
		ack, err := b.membership.write(ctx, msg, opts...)
		if err == nil {
			b.announceWrite(ack)
			return ack.Sequence, nil
		}
		switch code, why := serverRefusal(err); code {
		case codeWrongLast, codeWrongLastConstant:
			return 0, fmt.Errorf("%w (%s)", ErrConflict, why)
		case codeIDInProcess: // The outcome is known in a moment.
			if sleep.For(ctx, pause) {
				continue
			}
			return 0, ctx.Err()
		}
		if errors.Is(err, errReopened) && ctx.Err() == nil {
			continue
		}
		return 0, err
	}
}

// storeOnce stores a message that has an id, trying until ctx ends (callWait if it has no deadline).
func (b *Bus) storeOnce(ctx context.Context, msg *nats.Msg, id string) error {
	if _, ok := ctx.Deadline(); !ok {
		var end func(bool)
		ctx, end = b.lines.of(streamOf(msg.Subject), writes).Begin(ctx, callWait)
		defer end(false)
	}
	for {
		_, err := b.storeWithin(ctx, tryWait, msg, jetstream.WithMsgID(id))
		if code, _ := serverRefusal(err); err == nil || code != 0 {
			return err // If the log refuses a message, because it is full for example, another attempt now wouldn't help.
		}
		if !sleep.For(ctx, readyTry) {
			return err
		}
	}
}

// putOnce is storeOnce for a message of pkg/events.
func (b *Bus) putOnce(ctx context.Context, m events.Message, id string) error {
	data, err := events.Encode(m)
	if err != nil {
		return err
	}
	return b.storeOnce(ctx, &nats.Msg{Subject: m.Subject(), Data: data}, id)
}

// refusal reads the server's reason for not storing a message; 0 if it gave none.
func serverRefusal(err error) (jetstream.ErrorCode, string) {
	if refused, ok := errors.AsType[*jetstream.APIError](err); ok {
		return refused.ErrorCode, refused.Description
	}
	return 0, ""
}

// passOver logs that a stored message can't be read. It limits the number of lines for each kind of message.
func (b *Bus) passOver(m stored, err error) error {
	kind := m.subject
	if words := strings.SplitN(kind, ".", 3); len(words) == 3 {
		kind = words[0] + "." + words[1]
	}
	said, _ := b.passed.LoadOrStore(kind, &slowLog{})
	if slow, ok := said.(*slowLog); ok && slow.due(time.Now()) {
		b.log.Warn().Err(err).Uint64("seq", m.seq).Msgf("stored message on %s can't be read; passed over", m.subject)
	}
	return nil
}
