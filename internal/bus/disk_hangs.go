package bus

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Suppose the disk of nyc hangs. Left alone, its server would hold back notifications in four ways:
//
//   - It goes on leading the logs to which nobody writes, such as the configuration, and soon answers no question about them (letOthersLead).
//   - The others elect new leaders for the rest, but nyc can't note that. So it refuses writes by what its old copy has, and is faster than
//     the real leader, which stores them (publishInDoubt).
//   - Likewise it answers questions that are meant for the leader (stopAnswering).
//   - And it ends pulls for notices, while the real leader may still have one on its way (noticePull).

// subjectHangs is where a member says every few seconds that its disk hangs. It has no body, and only nodes have the right to it.
const subjectHangs = "_dmonitor.hangs"

const (
	shortestElection = 4 * time.Second // a leader that hangs for so long may have been replaced
	doubtFor         = 3 * diskEvery   // how long a message on subjectHangs holds
	secondReplyWait  = time.Second     // a write between continents takes half as long
	stepDownWait     = time.Second     // if stepping down takes longer, the disk hangs
	mostAPIWorkers   = 16              // the server has one for each processor, up to so many
)

// letOthersLead hands leadership to other members. It doesn't wait for that, because the disk may hang.
func (m *member) letOthersLead() {
	if !m.disk.handing.CompareAndSwap(false, true) {
		return
	}
	var all sync.WaitGroup // Each call may hang, and must not hold up the next one.
	for _, c := range consumers() {
		all.Go(func() { m.srv.StepDown(c.stream, c.Durable) })
	}
	for _, s := range streams(1) {
		if s.Storage == jetstream.MemoryStorage {
			continue // That would succeed, and then wait for a lock of the whole server, which stalls its connections to the others.
		}
		all.Go(func() {
			hanging := time.AfterFunc(stepDownWait, func() { m.stopAnswering(s.Name) })
			defer hanging.Stop()
			m.srv.StepDown(s.Name, "")
		})
	}
	go func() {
		defer m.disk.handing.Store(false)
		all.Wait()
		m.srv.HandOver() // The disk answers, so the rest can follow.
	}()
}

// stopAnswering silences the API of this member's server, if that takes itself for the leader of a stream that hangs. The server has no
// switch for that. But each question about such a stream keeps one of its workers until the disk works again. The nodes' regular
// questions would have the same effect, only minutes later.
func (m *member) stopAnswering(stream string) {
	for range min(max(runtime.NumCPU(), runtime.GOMAXPROCS(0)), mostAPIWorkers) {
		_ = m.nc.PublishRequest(events.JetStreamAPI+"STREAM.INFO."+stream, m.nc.NewInbox(), nil) // It fails only if the bus is closed.
	}
}

// announceHanging tells all members, this one included, if a check of the disk has taken so long that there may be two leaders.
func (m *member) announceHanging(seen diskSeen) {
	if seen.probing >= shortestElection && !m.alone() {
		_ = m.nc.Publish(subjectHangs, nil) // The next check repeats it.
	}
}

// hearHanging notes those messages until the bus is closed.
func (m *member) hearHanging() {
	_, _ = m.nc.Subscribe(subjectHangs, func(*nats.Msg) { m.disk.anyHung.Store(new(time.Now())) }) // It fails only if the bus is closed.
}

// publish sends a message to its stream, and returns the leader's reply.
func (m *member) publish(ctx context.Context, msg *nats.Msg, opts []jetstream.PublishOpt) (*jetstream.PubAck, error) {
	if at := m.disk.anyHung.Load(); at != nil && time.Since(*at) < doubtFor {
		return m.publishInDoubt(ctx, msg, opts)
	}
	return m.js.PublishMsg(ctx, msg, opts...)
}

// publishInDoubt waits for a second reply if the first one is a refusal. Only the real leader can store a message, so a success is always true.
func (m *member) publishInDoubt(ctx context.Context, msg *nats.Msg, opts []jetstream.PublishOpt) (*jetstream.PubAck, error) {
	// The client takes only one reply, and only the client can turn the options into headers. Without time it does that, and sends nothing.
	over, cancel := context.WithCancel(context.Background())
	cancel()
	if ack, err := m.js.PublishMsg(over, msg, opts...); !errors.Is(err, context.Canceled) {
		return ack, err
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	in, err := m.inboxes.ask(m.js.Conn(), &nats.Msg{Subject: msg.Subject, Header: msg.Header, Data: msg.Data})
	if err != nil {
		return nil, err
	}
	defer m.inboxes.release(in, false)
	ack, first := nextAck(ctx, in)
	if code, _ := serverRefusal(first); code == 0 {
		return ack, first
	}
	ctx, stop := context.WithTimeout(ctx, waitAfterRefusal(msg.Subject))
	defer stop()
	if ack, err := nextAck(ctx, in); err == nil {
		return ack, nil
	}
	return nil, first
}

// waitAfterRefusal returns how long a write waits for a second reply, which never comes if its log has only one leader. Most refusals are
// true, because all nodes propose each event. But a mailer claims hundreds of waiting notices at once, which takes seconds on a slow line.
// If it believed a false refusal, nobody would send them until the claims have run out.
func waitAfterRefusal(subject string) time.Duration {
	if strings.HasPrefix(subject, events.RecordSubject(events.RecordWaiting, "")) {
		return callWait
	}
	return secondReplyWait
}

// nextAck returns the next reply to a write.
func nextAck(ctx context.Context, in *replyInbox) (*jetstream.PubAck, error) {
	reply, err := in.next(ctx)
	if errors.Is(err, nats.ErrNoResponders) {
		return nil, jetstream.ErrNoStreamResponse
	}
	if err != nil {
		return nil, err
	}
	var ack jetstream.PubAck
	if err := cmp.Or(apiError(reply.Data), json.Unmarshal(reply.Data, &ack)); err != nil {
		return nil, err
	}
	return &ack, nil
}
