package bus

import (
	"bytes"
	"context"
	"encoding/json"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Remembered returns what a member has stored for a start without a majority.
func Remembered(folder string) ([]events.Contribution, error) {
	m := memory{folder: folder}
	return m.get()
}

// OnMissedMessages is OnReconnect without the second call, which comes when the logs are complete.
func OnMissedMessages(b *Bus, f func()) (forget func()) {
	return b.onReconnect(func(what missed) {
		if what == missedMessages {
			f()
		}
	})
}

// Reconnected makes a bus act as if it had been cut off.
func Reconnected(b *Bus) { b.reconnected("back") }

// NeverReadAhead makes a bus read the open outages only when it is asked, as if its machine had been suspended in between.
func NeverReadAhead(b *Bus) { b.keepsOpen.Do(func() {}) }

// KeptOpenings returns how many openings and ends a bus remembers.
func KeptOpenings(b *Bus) int { return len(b.openings.last.Load().all) }

// ErrQueueBusy is the error of TakeLead while notices are in the queue.
var ErrQueueBusy = errQueueBusy

// TakeLead makes a member check now who leads.
func TakeLead(b *Bus) error {
	m, _ := b.membership.(*member)
	return m.takeLead()
}

// SlowWrites makes each write of a lone member take this long, as if it were in a cluster on slow lines.
func SlowWrites(b *Bus, wait time.Duration) { b.membership = slowMember{b.membership, wait} }

type slowMember struct {
	membership
	wait time.Duration
}

func (slowMember) alone() bool { return false }

func (m slowMember) write(ctx context.Context, msg *nats.Msg, opts ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	ack, err := m.membership.write(ctx, msg, opts...)
	if !sleep.For(ctx, m.wait) {
		return nil, ctx.Err()
	}
	return ack, err
}

// AsInCluster returns a bus for reading, which takes a lone member for one of a cluster.
func AsInCluster(b *Bus) *Bus {
	return &Bus{o: b.o, log: b.log, membership: &countedMember{membership: b.membership}}
}

// DirectReads returns how many requests such a bus has sent.
func DirectReads(b *Bus) int { return b.membership.(*countedMember).reads }

type countedMember struct {
	membership
	reads int
}

func (*countedMember) alone() bool { return false }

func (m *countedMember) direct(ctx context.Context, stream string, req directReq) directAnswers {
	m.reads++
	return m.membership.direct(ctx, stream, req)
}

// AddOlderMember makes a member's leases believe that it is connected to one more, which says nothing.
func AddOlderMember(b *Bus) { b.membership = besideOlder{b.membership} }

type besideOlder struct{ membership }

func (m besideOlder) here() []string { return append(m.membership.here(), "older") }

// AfterWrites makes a member call f after each write, before the writer continues. restore ends that.
func AfterWrites(b *Bus, f func()) (restore func()) {
	before := b.membership
	b.membership = watchedMember{before, f}
	return func() { b.membership = before }
}

type watchedMember struct {
	membership
	written func()
}

func (m watchedMember) write(ctx context.Context, msg *nats.Msg, opts ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	defer m.written()
	return m.membership.write(ctx, msg, opts...)
}

// Reporting returns the names of the members whose reports a member uses for its decisions.
func Reporting(ctx context.Context, b *Bus) string {
	return names(b.membership.(*member).allReports(ctx, ""))
}

// DeafFollower reads the configuration like a follower that hears of no change. It returns the follower's regular question.
func DeafFollower(ctx context.Context, b *Bus) (isCurrent func(context.Context) bool) {
	f := follower{b: b, handle: func(events.Catalog) {}, remembered: true}
	f.read(ctx, 0)
	return f.isCurrent
}

// A Restarted is a process that has just started on a data folder. Other buses play the leader of the configuration, and the copy at hand.
type Restarted struct {
	f       follower
	InForce *events.Catalog // what its follower got last
}

// Restart returns such a process.
func Restart(data string) *Restarted {
	r := &Restarted{}
	b := &Bus{closing: context.Background(), memory: memory{folder: data}, config: configCopy{turn: make(chan struct{}, 1)}}
	b.memory.open()
	r.f = follower{b: b, handle: func(c events.Catalog) { r.InForce = &c }}
	return r
}

// Read makes one attempt to read the configuration, after RememberAfter. Without a leader, its requests fail.
func (r *Restarted) Read(ctx context.Context, leader, atHand *Bus) {
	r.f.b.stores, r.f.b.membership = nil, atHand.membership
	if leader != nil {
		r.f.b.stores = leader.stores
	}
	r.f.remembered = true // no deadline
	if !r.f.read(ctx, 0) {
		r.f.remembered = false
		r.f.recall()
	}
}

// NewFollower replaces the follower by one that has got nothing yet.
func (r *Restarted) NewFollower() { r.f.last, r.InForce = nil, nil }

// Backdated returns a backup that says it was made earlier.
func Backdated(file []byte, by time.Duration) ([]byte, error) {
	var out bytes.Buffer
	w := newFrameWriter(&out)
	err := readFrames(bytes.NewReader(file), func(kind byte, data []byte) error {
		if kind != frameAbout {
			return w.frame(kind, data)
		}
		var info BackupInfo
		if err := json.Unmarshal(data, &info); err != nil {
			return err
		}
		info.Time = info.Time.Add(-by)
		return w.json(kind, info)
	})
	if err == nil {
		err = w.end()
	}
	return out.Bytes(), err
}

// KnowsOfWrite reports whether a member has heard that a stream has a sequence.
func KnowsOfWrite(b *Bus, stream string, seq uint64) bool {
	c := b.membership.(*member).copies
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.written[stream].seq >= seq
}

// HearOfWrite makes a member believe that.
func HearOfWrite(b *Bus, stream string, seq uint64) { b.membership.noteWrite(stream, seq) }

// Reload makes a member's server take new options, as a change of the nodes or of the key does.
func Reload(b *Bus) error {
	srv := b.membership.(*member).srv
	return srv.SetNodes(srv.Nodes())
}

// Refused returns how many messages have broken the contract of pkg/events.
func Refused(s *Subscription) uint64 { return s.bad.Load() }

// FarAway returns a bus for answering, which takes itself for another member that is far from all others.
func FarAway(b *Bus, node string) *Bus {
	return &Bus{o: Options{Node: node}, log: b.log, nc: b.nc, closing: b.closing, membership: farMember{b.membership}}
}

type farMember struct{ membership }

func (farMember) isFar(string) bool { return true }
