package bus

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A subscriber that is slower than its publishers has a queue with these limits. When it is full, messages are dropped, which is
// logged.
const (
	pendingMsgs  = 1 << 16
	pendingBytes = 32 << 20
)

// logEvery is how often the same problem is logged.
const logEvery = 10 * time.Second

// A slowLog limits how often the same problem is logged.
type slowLog struct{ last atomic.Int64 }

func (l *slowLog) due(now time.Time) bool {
	last := l.last.Load()
	return now.UnixNano()-last >= int64(logEvery) && l.last.CompareAndSwap(last, now.UnixNano())
}

// An episode is a problem that lasts. due reports whether to log it now: first when it has lasted longer than an election, then
// less and less often. The zero value means that there is no problem.
type episode struct {
	next  time.Time
	pause time.Duration
}

// maxSilence is the longest time between two lines about the same problem.
const maxSilence = 10 * time.Minute

func (e *episode) due(now time.Time) bool {
	switch {
	case e.next.IsZero():
		e.pause = leaderless
	case now.Before(e.next):
		return false
	default:
		e.pause = min(2*e.pause, maxSilence)
	}
	first := e.next.IsZero()
	e.next = now.Add(e.pause)
	return !first
}

// ErrNotConnected is returned by Publish while there is no connection. The bus logs when it loses the connection and when it has
// one again.
var ErrNotConnected = errors.New("not connected to the bus")

// Publish sends a message to all subscribers that are connected now. It doesn't wait until the server has the message; Flush
// does. Without a connection it returns ErrNotConnected.
func (b *Bus) Publish(m events.Message) error {
	data, err := events.Encode(m)
	if err != nil {
		return err
	}
	err = b.nc.Publish(m.Subject(), data)
	if errors.Is(err, nats.ErrReconnectBufExceeded) { // with a buffer of nothing, the first byte is too many
		err = ErrNotConnected
	}
	if err != nil {
		return fmt.Errorf("publish on %s: %w", m.Subject(), err)
	}
	return nil
}

// Flush waits until the server has all published messages.
func (b *Bus) Flush(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	if err := b.nc.FlushWithContext(ctx); err != nil {
		return fmt.Errorf("flush the bus: %w", err)
	}
	return nil
}

// A Subscription receives messages until it is stopped.
type Subscription struct {
	sub     *nats.Subscription
	stopped atomic.Bool
	bad     atomic.Uint64
	slow    slowLog
}

// Stop ends the subscription. After it, no call of handle begins, but the last one may still be running.
func (s *Subscription) Stop() {
	s.stopped.Store(true)
	_ = s.sub.Unsubscribe() // fails only if the connection is closed
}

// Subscribe calls handle for each message on a subject (or a pattern), one at a time and in order, from one goroutine. When
// Subscribe returns, the server knows the subscription. Messages that events.Decode refuses are counted and logged.
func Subscribe[T any, P interface {
	*T
	events.Message
}](b *Bus, subject string, handle func(T)) (*Subscription, error) {
	return b.subscribe(subject, func(msg *nats.Msg) error {
		m, err := events.Decode[T, P](msg.Subject, msg.Data)
		if err == nil {
			handle(m)
		}
		return err
	})
}

// subscribe does the same for raw messages. If handle returns an error, the message counts as refused.
func (b *Bus) subscribe(subject string, handle func(*nats.Msg) error) (*Subscription, error) {
	s := &Subscription{}
	sub, err := b.nc.Subscribe(subject, func(msg *nats.Msg) {
		if s.stopped.Load() {
			return
		}
		if err := handle(msg); err != nil {
			n := s.bad.Add(1)
			if s.slow.due(time.Now()) {
				b.log.Warn().Err(err).Uint64("refused", n).Msgf("message on %s refused", msg.Subject)
			}
		}
	})
	if err != nil {
		return nil, fmt.Errorf("subscribe to %s: %w", subject, err)
	}
	s.sub = sub
	if err := sub.SetPendingLimits(pendingMsgs, pendingBytes); err != nil {
		s.Stop()
		return nil, fmt.Errorf("subscribe to %s: %w", subject, err)
	}
	if b.nc.IsConnected() { // otherwise the client subscribes when it connects
		_ = b.nc.FlushTimeout(connectWait)
	}
	return s, nil
}

// subscribeAll makes all of these subscriptions, or none. stop ends them.
func subscribeAll(subscribe ...func() (*Subscription, error)) (stop func(), err error) {
	var subs []*Subscription
	stop = func() {
		for _, s := range subs {
			s.Stop()
		}
	}
	for _, f := range subscribe {
		s, err := f()
		if err != nil {
			stop()
			return nil, err
		}
		subs = append(subs, s)
	}
	return stop, nil
}

// ask sends a question to all processes that answer it, and returns the answers as they arrive, until ctx ends. An error comes
// last.
func (b *Bus) ask(ctx context.Context, subject string, question []byte) iter.Seq2[*nats.Msg, error] {
	return b.askMsg(ctx, &nats.Msg{Subject: subject, Data: question})
}

// askMsg is ask for a question with headers.
func (b *Bus) askMsg(ctx context.Context, question *nats.Msg) iter.Seq2[*nats.Msg, error] {
	return func(yield func(*nats.Msg, error) bool) {
		inbox := b.nc.NewInbox()
		sub, err := b.nc.SubscribeSync(inbox)
		if err == nil {
			defer func() { _ = sub.Unsubscribe() }() // fails only if the connection is closed
			question.Reply = inbox
			err = b.nc.PublishMsg(question)
		}
		for err == nil {
			var msg *nats.Msg
			if msg, err = sub.NextMsgWithContext(ctx); err == nil && !yield(msg, nil) {
				return
			}
		}
		yield(nil, err)
	}
}
