package bus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A noticePull is one request for notices. Unlike the client's Fetch, it goes on listening after its end. A former leader whose disk hangs
// ends pulls, too, and may be nearer than the real one. A notice that is on its way then would reach nobody, and come again after ackWait.
type noticePull struct {
	asked   time.Time
	owed    int           // how many notices may still come
	silence time.Duration // without any reply for so long, the pull is lost
	sub     *nats.Subscription
	replies chan *nats.Msg
}

const (
	apiNextNotices = "CONSUMER.MSG.NEXT." + events.StreamNotices + "." + events.ConsumerSend
	pullExpires    = pullWait * 9 / 10 // when the server ends a pull
	mostStatuses   = 8                 // room for the heartbeats and ends of two leaders
)

var errPullOver = errors.New("the pull's time is over")

// askForNotices requests up to n notices. The caller calls finish.
func (b *Bus) askForNotices(n int, priority uint8) (*noticePull, error) {
	p := &noticePull{asked: time.Now(), owed: n, silence: pullExpires + time.Second, replies: make(chan *nats.Msg, n+mostStatuses)}
	var beat time.Duration
	if !b.membership.alone() {
		beat = heartbeat
		p.silence = 2 * heartbeat
	}
	nc := b.js.Conn()
	var err error
	if p.sub, err = nc.ChanSubscribe(nc.NewInbox(), p.replies); err != nil {
		return nil, err
	}
	request := fmt.Appendf(nil, `{"batch":%d,"expires":%d,"idle_heartbeat":%d,"group":%q,"priority":%d}`, n, pullExpires, beat, senders, priority)
	if err := nc.PublishRequest(b.api()+apiNextNotices, p.sub.Subject, request); err != nil {
		return nil, errors.Join(err, p.sub.Unsubscribe())
	}
	return p, nil
}

// next returns the next notice, or why the pull has ended.
func (p *noticePull) next(ctx context.Context) (jetstream.Msg, error) {
	for {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(p.silence):
			return nil, jetstream.ErrNoHeartbeat
		case msg := <-p.replies:
			if msg.Reply != "" {
				p.owed--
				return pulledMsg{msg}, nil
			}
			switch msg.Header.Get("Status") {
			case "100": // a heartbeat
			case "408":
				return nil, errPullOver
			case "503":
				return nil, nats.ErrNoResponders
			default:
				return nil, statusError(msg)
			}
		}
	}
}

// finish takes the notices that arrive after the pull's end. On slow disks every notice arrives late. If it were put back, it would be late
// again. But the pull's slots belong to the next pull by now, so a notice is put back if no other slot is free.
func (p *noticePull) finish(ctx context.Context, h *slots, useSlot func(jetstream.Msg)) {
	defer func() { _ = p.sub.Unsubscribe() }() // It fails only if the connection is closed.
	ctx, stop := context.WithDeadline(ctx, p.asked.Add(ownedFor))
	defer stop()
	own := newOwnership(p.asked)
	for p.owed > 0 && ctx.Err() == nil {
		msg, err := p.next(ctx)
		switch {
		case err != nil:
		case !own.valid(time.Now()): // This process has stood still, and another one may be sending the notice.
		case h.tryReserve():
			useSlot(msg)
		default:
			_ = msg.Nak() // If this is lost, the notice comes after ackWait.
		}
	}
}

// pulledMsg is a jetstream.Msg, which the client makes only for its own pulls.
type pulledMsg struct{ raw *nats.Msg }

func (m pulledMsg) Data() []byte         { return m.raw.Data }
func (m pulledMsg) Headers() nats.Header { return m.raw.Header }
func (m pulledMsg) Subject() string      { return m.raw.Subject }
func (m pulledMsg) Reply() string        { return m.raw.Reply }
func (m pulledMsg) Ack() error           { return m.raw.Ack() }
func (m pulledMsg) DoubleAck(ctx context.Context) error {
	return ackError(m.raw.Ack(nats.Context(ctx)))
}
func (m pulledMsg) Nak() error                         { return m.raw.Nak() }
func (m pulledMsg) NakWithDelay(d time.Duration) error { return ackError(m.raw.NakWithDelay(d)) }
func (m pulledMsg) InProgress() error                  { return ackError(m.raw.InProgress()) }
func (m pulledMsg) Term() error                        { return m.raw.Term() }
func (m pulledMsg) TermWithReason(string) error        { return m.raw.Term() }

func (m pulledMsg) Metadata() (*jetstream.MsgMetadata, error) {
	meta, err := m.raw.Metadata()
	if err != nil {
		return nil, err
	}
	return &jetstream.MsgMetadata{Sequence: jetstream.SequencePair(meta.Sequence), NumDelivered: meta.NumDelivered, Timestamp: meta.Timestamp}, nil
}

// ackError translates the one error for which callers check.
func ackError(err error) error {
	if errors.Is(err, nats.ErrMsgAlreadyAckd) {
		return jetstream.ErrMsgAlreadyAckd
	}
	return err
}
