package bus

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/cenkalti/backoff/v7"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// How long a pull waits for a message. The servers replicate each pull, and write it to disk when it begins and when it ends, so a
// short wait is the largest expense of an idle cluster. A pull for notices is short, because a mailer may own a notice only for a
// limited time after its request; see rest.go. When another server leads the consumer, it ends all pulls at once. If that message is lost,
// a pull ends after two heartbeats were missed. That is longer than the way of an answer on a slow line, but shorter than an election.
const (
	pullWait       = 5 * time.Second // for notices
	eventWait      = 30 * time.Minute
	heartbeat      = 2200 * time.Millisecond
	aloneHeartbeat = 15 * time.Second // a lone member's server can't die without this process
	pullPause      = time.Second      // the longest pause after an error: an election takes several, and then every second counts
)

// patient limits how long a server may answer a pull, but not how long we listen. On a slow line, the last answer comes later than
// that. If nobody listened any more, the message would be lost until the server repeats it, which could happen each time again. We
// listen until the server says that the pull has ended, or its heartbeats are missing.
type patient struct {
	context.Context
	until time.Time
}

func patiently(ctx context.Context, wait time.Duration) patient {
	return patient{ctx, time.Now().Add(wait)}
}

func (p patient) Deadline() (time.Time, bool) { return p.until, true }

// A handler owns one message until it returns, or until the ownership is lost.
type handler func(context.Context, jetstream.Msg, *jetstream.MsgMetadata, *ownership)

// maxBeside limits the slow messages that one caller handles at the same time: a quarter of the messages that the consumer
// hands out before it needs an acknowledgement. So three callers block nobody. Any further slow message is handled like the
// others.
const maxBeside = maxAckPending / 4

// consume handles the messages of a durable consumer one at a time until ctx ends, despite elections, reconnections
// and the loss of the consumer. Slow messages are handled in parallel. consume returns when all are done.
func (b *Bus) consume(ctx context.Context, from durable, slow func(jetstream.Msg, *jetstream.MsgMetadata) bool, handle handler) error {
	var beside sync.WaitGroup
	defer beside.Wait()
	free := make(chan struct{}, maxBeside)
	batch := 1
	return b.keepPulling(ctx, from, func(ctx context.Context, cons jetstream.Consumer) error {
		return b.pull(ctx, cons, batch, func(ctx context.Context, msg jetstream.Msg, meta *jetstream.MsgMetadata, own *ownership) {
			work := func() {
				defer own.keepExtending(msg, extendFor)()
				handle(ctx, msg, meta, own)
			}
			if !slow(msg, meta) {
				batch = 1
				work()
				return
			}
			defer func() { batch = nextBatch(meta.NumPending, cap(free)-len(free)) }()
			select {
			case free <- struct{}{}:
				beside.Go(func() { defer func() { <-free }(); work() })
			default:
				work()
			}
		})
	})
}

// nextBatch returns how many slow messages to request. Each pull is a write, so a backlog comes in batches.
func nextBatch(pending uint64, room int) int {
	return max(min(int(min(pending, pullMost)), room), 1)
}

// keepPulling calls pull again and again until ctx ends, with pauses after errors.
func (b *Bus) keepPulling(ctx context.Context, from durable, pull func(context.Context, jetstream.Consumer) error) error {
	pause := backoff.NewExponentialBackOff()
	pause.InitialInterval, pause.MaxInterval = readyTry, pullPause
	var cons jetstream.Consumer
	for ctx.Err() == nil {
		var err error
		if cons == nil {
			cons, err = b.membership.consumer(ctx, from)
		}
		if err == nil {
			err = pull(ctx, cons)
		}
		if err == nil {
			pause.Reset()
			continue
		}
		if errors.Is(err, jetstream.ErrConsumerDeleted) || errors.Is(err, jetstream.ErrConsumerNotFound) || errors.Is(err, nats.ErrNoResponders) {
			cons = nil
		}
		if ctx.Err() == nil && b.slow.due(time.Now()) {
			b.log.Debug().Err(err).Msgf("can't take messages of stream %s; trying again", from.stream)
		}
		sleep.For(ctx, pause.NextBackOff()) // the loop sees that ctx has ended
	}
	return ctx.Err()
}

// pull requests some messages and handles them. It is no error if fewer arrive within eventWait.
func (b *Bus) pull(ctx context.Context, cons jetstream.Consumer, batch int, handle handler) error {
	wait, stop := context.WithCancel(ctx)
	defer stop()
	beat := heartbeat
	if b.membership.alone() {
		beat = aloneHeartbeat
		defer context.AfterFunc(b.membership.reopened(), stop)() // The stores have forgotten the pull.
	}
	pulled, err := cons.Fetch(batch, jetstream.FetchContext(patiently(wait, eventWait)), jetstream.FetchHeartbeat(beat))
	if err != nil {
		return err
	}
	for msg := range pulled.Messages() {
		meta, err := msg.Metadata()
		if err != nil {
			return err
		}
		// If this process was frozen, another one may have the event, too. That does no harm: events can be handled twice.
		handle(ctx, msg, meta, newOwnership(time.Now()))
	}
	if err := pulled.Error(); !errors.Is(err, nats.ErrTimeout) {
		return err
	}
	return nil
}
