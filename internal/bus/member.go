package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A membership is what differs between a member of the bus and a process that only connects to one. Open decides which of the two
// this process is, and no other code asks.
type membership interface {
	clientURL() string
	clusterAddr() string
	failed() <-chan error
	keyChanged()
	here() []string // the other members that this one is connected to
	isFar(other string) bool
	alone() bool
	diskFault() error
	complete() bool // this is a member, and is connected to all others
	growing() *past
	direct(ctx context.Context, stream string, req directReq) directAnswers
	noteWrite(stream string, seq uint64)
	setNodes(nodes []string) error
	catchUp(ctx context.Context) error
	reopened() context.Context // ends when the stores of this member are opened again
	stop(ctx context.Context) error

	// prepare returns nil if all streams and consumers exist. A member creates them.
	prepare(ctx context.Context) error
	// waitsFor returns a text that names the members for which Ready waits.
	waitsFor(ctx context.Context) string
	// majority adds what this process knows about the reason to the answer of the log's leader.
	majority(ctx context.Context, answer error) error
	// excuse marks an error as problem.ErrSlow, unless this process knows that most members are away.
	excuse(err error) error
	consumer(ctx context.Context, want durable) (jetstream.Consumer, error)
	// write makes one attempt to store a message.
	write(ctx context.Context, msg *nats.Msg, opts ...jetstream.PublishOpt) (*jetstream.PubAck, error)
}

// A member is a bus that embeds a server.
type member struct {
	*Bus
	srv *embed.Server

	copies               *ownCopies
	ownPace, clientsPace *pace // two, so that a command needn't wait while a new node reads its history

	disk               diskWatch
	clock              clockWatch
	learnt             chan struct{} // the names in memberList may have changed
	settled            atomic.Bool   // the streams of this cluster exist; see settle
	maintainingResults sync.Once
	problems           map[string]struct{} // the keys of those that compare has reported

	mu         sync.Mutex // guards the rest
	past       *past      // what this node stored while it was alone, until it is in the cluster or the cluster has another one
	history    *history   // a summary of past
	memberList memberList
	divergence divergence
	shortening shortening
}

// openMember starts the embedded server and connects to it.
func (b *Bus) openMember(ctx context.Context) error {
	b.memory.folder, b.names.folder = b.o.Data, b.o.Data
	m := &member{Bus: b, problems: map[string]struct{}{}, ownPace: newPace(), clientsPace: newPace()}
	m.disk.suspect, m.disk.state.dir = make(chan struct{}, 1), b.o.Data
	revoked := b.refuses(events.Merge(b.memory.open())) // for the time before the bus can be read
	var err error
	m.srv, err = embed.Start(ctx, embed.Options{
		Name: b.o.Node, Nodes: b.o.Nodes, Listen: b.o.Listen, ClientListen: b.o.ClientListen, Advertise: b.o.Advertise,
		Data: b.o.Data, MaxPayload: events.MaxMessage + spareBytes, Insecure: b.o.Insecure, Key: b.o.Key, KeyPath: b.o.KeyPath,
		NoPort: b.o.NoPort, Refuses: revoked, Log: b.o.Log,
	})
	if err != nil {
		return err
	}
	m.copies = newOwnCopies(m.srv.Readable)
	b.membership = m
	m.startClock()
	// It stays with its own server, whatever happens. A pipe within this process can't break unnoticed, so it needs no pings.
	if err = b.connect(nats.InProcessServer(m.srv), nats.PingInterval(nats.DefaultPingInterval)); err == nil {
		err = m.connectStores()
	}
	if err == nil {
		err = m.join(ctx)
	}
	if err != nil {
		b.disconnect()
		return errors.Join(err, m.stop(ctx))
	}
	return nil
}

// connectStores makes a connection of its own for all that is stored. While a disk hangs, the server doesn't answer a connection
// that uses a store. Checks and votes must not wait for that.
func (m *member) connectStores() error {
	nc, err := nats.Connect("", nats.InProcessServer(m.srv), nats.Name(m.o.Node+" stores"), nats.Timeout(connectWait), nats.SyncQueueLen(maxAnswers),
		nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1), nats.ReconnectWait(reconnectWait), nats.ReconnectBufSize(-1),
		nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}), // Each caller gets its own error.
	)
	if err != nil {
		return fmt.Errorf("connect to the stores: %w", err)
	}
	return m.storeThrough(nc)
}

// join starts what only members do.
func (m *member) join(ctx context.Context) error {
	if err := m.names.open(m.o.Node, time.Now()); err != nil {
		m.log.Warn().Err(err).Msg("if this node gets another name, the configuration of the old one stays in force")
	}
	if err := m.openPast(ctx); err != nil {
		return err
	}
	if err := errors.Join(m.answerMembers(), m.answerForget(), m.answerOrders(), m.guardDoor(), m.serveCopies(), m.serveTools()); err != nil {
		return fmt.Errorf("answer the other members: %w", err)
	}
	m.background(m.followRevoked)
	m.background(m.watchDisk)
	m.background(m.watchClock)
	m.background(m.watchQuietLease)
	if !m.alone() {
		m.background(m.watchMembers)
		m.background(m.trimResults)
		stored := recallNames(m.o.Data, m.srv.Nodes())
		m.mu.Lock()
		m.memberList.names, m.learnt = stored, make(chan struct{}, 1)
		m.mu.Unlock()
		m.background(func() { m.maintainNames(stored) })
		m.background(m.maintainMembers)
	}
	return nil
}

func (m *member) clientURL() string    { return m.srv.ClientURL() }
func (m *member) clusterAddr() string  { return m.srv.ClusterAddr() }
func (m *member) failed() <-chan error { return m.srv.Failed() }
func (m *member) keyChanged()          { m.srv.KeyChanged() }
func (m *member) here() []string       { return m.srv.Here() }
func (m *member) alone() bool          { return !m.srv.Clustered() }

func (m *member) complete() bool { return m.alone() || len(m.here())+1 >= len(m.srv.Nodes()) }

func (m *member) reopened() context.Context { return m.disk.generation() }

func (m *member) stop(ctx context.Context) error {
	m.closePast()
	return m.srv.Stop(ctx)
}

// answer replies to a request of another member or of an operator.
func (m *member) answer(request *nats.Msg, reply any) {
	data, err := json.Marshal(reply)
	if err == nil {
		err = request.Respond(data)
	}
	if err != nil && m.closing.Err() == nil {
		m.log.Debug().Err(err).Msgf("can't answer a request on %s", request.Subject)
	}
}
