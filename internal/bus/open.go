package bus

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"
	"golang.org/x/sync/singleflight"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Options are the settings of this process on the bus.
type Options struct {
	// URL is where to connect, a comma-separated list (DMONITOR_BUS_URL). Empty: embed a member.
	URL string
	// Dialer makes the connections to URL; nil: net.Dialer.
	Dialer nats.CustomDialer
	// Creds is a credentials file (DMONITOR_BUS_CREDS), used with URL. If it has the members' certificate authority, the
	// connection is TLS, and this process refuses members without a certificate of that authority.
	Creds string
	// Key returns the present cluster key, for each handshake; nil: there is none. A member accepts only processes with that key,
	// or with a credential made with it. With URL and without Creds, the process makes itself a credential of the kind Kind. The
	// key may change while the bus is open, but there must be one from the start; see KeyChanged.
	Key key.Source
	// KeyPath is where the key would be, if there is none. It is only used in messages.
	KeyPath string
	// Kind is what this process may do, if it makes itself a credential; empty: everything (events.CredentialNode).
	Kind events.CredentialKind
	// Plain makes a process with URL use no stream and no bucket. It makes no JetStream call, and is ready when it is connected.
	// So it may use a credential that allows no such calls, such as a prober's.
	Plain bool
	// Node is this process's name on the bus, as events.ValidateNode wants it. Two members never share one.
	Node string
	// Site and Version are what this member reports about itself. They decide nothing.
	Site, Version string
	// Nodes are the addresses of all members, host:port, this one included. None or one: standalone.
	Nodes []string
	// Listen is the address for the other members (DMONITOR_LISTEN); empty: ":2929". Not opened when standalone.
	Listen string
	// ClientListen is the address for NATS clients (DMONITOR_CLIENT_LISTEN); empty: "127.0.0.1:4222"; port 0: any.
	ClientListen string
	// NoPort makes a standalone member listen nowhere, so that only this process reaches it. A member of a cluster ignores it.
	NoPort bool
	// Advertise is the address of this member for the other members; empty: the one that they see. It is needed only if the
	// others have another address of this member in Nodes.
	Advertise string
	// Data is the data folder (DMONITOR_DATA), made if missing. One process at a time.
	Data string
	// Insecure allows Listen and ClientListen to be reachable from other hosts without a key (DMONITOR_INSECURE).
	Insecure bool
	// Problems is where a member reports what is wrong with its data folder or clock; nil: nowhere.
	Problems Problems
	// Clock is corrected by a member whose clock differs from the others; nil: nothing is.
	Clock *Clock
	// Log is for what the bus logs.
	Log zerolog.Logger
}

// ErrNoKey is wrapped by the error of Open if the settings need a cluster key and there is none.
var ErrNoKey = embed.ErrNoKey

// embeds reports whether this process is a member.
func (o Options) embeds() bool { return o.URL == "" }

// Connection settings. If a server doesn't answer two pings of a second each, the client tries the next one at once.
const (
	connectWait   = 2 * time.Second
	pingInterval  = time.Second
	maxPings      = 2
	reconnectWait = 250 * time.Millisecond
	callWait      = 5 * time.Second // the longest that one write or read takes if the caller sets no shorter limit
	spareBytes    = 64 << 10        // headers on top of the largest message
	maxAnswers    = 1 << 10         // answers that wait to be read: each request allocates room for them, by default for 65,536
)

// justOpened is how long a member must know all requests before it stops, so that it can answer them (see embed's awaitAnswers). Later, that
// would only delay the stop if a disk hangs.
const justOpened = 10 * time.Second

// Bus is the connection of this process to the bus. Its methods may be called from any goroutine.
type Bus struct {
	o   Options
	log zerolog.Logger
	nc  *nats.Conn
	js  jetstream.JetStream
	// stores is the connection of js: nc, or in a member one of its own.
	stores     *nats.Conn
	membership membership
	formed     atomic.Bool // the cluster has all its streams; see awaitsStreams

	process string // distinguishes this opening of the bus from all others
	opened  time.Time

	kind events.CredentialKind // the kind of this process's credential; empty: it has none
	name string                // the name in that credential

	removedSince atomic.Pointer[func(string, time.Time) bool] // see KnowRemovals

	closing  context.Context // ends when Close begins
	begin    context.CancelFunc
	tasks    sync.WaitGroup // what runs until closing
	closed   chan struct{}  // the connection is closed for good
	slow     slowLog
	distrust distrust
	passed   sync.Map // slowLog by kind of stored message, see passOver
	shares   sync.Map // *shares by stream
	reported sync.Map // the latest heardReports by question
	inboxes  inboxes
	lines    callLines
	removals removals
	farHours chan struct{} // one for each answer that is on its way from a far arbiter
	silences mirror[events.Silence]
	troubles mirror[stored] // the last of each subject
	openings mirror[stored] // of the outages that are open, and the ends of the last minutes

	sendingOpen sync.Mutex // held by sendOpen
	keepsOpen   sync.Once  // starts keepOpen

	recentOutages, recentDeliveries recent
	decoded                         decodedOutages

	misleading sync.Map // the streams in which a search by time has skipped messages

	mu        sync.Mutex
	reconnect map[int]func(missed)
	nextID    int

	memory memory // what the nodes contributed last
	names  nameList

	config  configCopy
	polls   singleflight.Group // see follower.isCurrent
	merging sync.Mutex         // held while contributions are merged
	catalog *events.Catalog    // what followers of the configuration share; nil: nothing was read yet
	edits   int64              // editsOf(catalog)
	version configVersion      // of the catalog; zero: unknown
	edition uint64             // of the contributions that the catalog was merged from; 0: unknown
}

// Open starts the member, or connects. It waits neither for other members nor, with URL, for a connection; Ready does. The
// context is only for the opening.
func Open(ctx context.Context, o Options) (*Bus, error) {
	if err := events.ValidateNode(o.Node); err != nil {
		return nil, fmt.Errorf("open the bus (DMONITOR_NODE): %w", err)
	}
	if o.Plain && o.embeds() {
		return nil, errors.New("open the bus: plain, but without an address to connect to (DMONITOR_BUS_URL): a node has streams")
	}
	b := &Bus{o: o, log: o.Log, process: rand.Text(), closed: make(chan struct{}), reconnect: map[int]func(missed){}, config: configCopy{turn: make(chan struct{}, 1)}}
	b.removals.lock = make(chan struct{}, 1)
	b.farHours = make(chan struct{}, askFarAtOnce)
	b.closing, b.begin = context.WithCancel(context.Background())
	open := b.openClient
	if o.embeds() {
		open = b.openMember
	}
	if err := open(ctx); err != nil {
		return nil, err
	}
	b.opened = time.Now()
	return b, nil
}

func (b *Bus) connect(opts ...nats.Option) error {
	nc, err := nats.Connect(b.o.URL, append(b.connOptions(), opts...)...)
	if err != nil {
		return fmt.Errorf("connect to the bus (DMONITOR_BUS_URL): %w", err)
	}
	b.nc = nc
	b.distrust.conn.Store(nc)
	return nil
}

// storeThrough makes nc the connection for all that is stored.
func (b *Bus) storeThrough(nc *nats.Conn) (err error) {
	b.stores = nc
	b.js, err = jetstream.NewWithAPIPrefix(nc, strings.TrimSuffix(b.api(), "."), jetstream.WithDefaultTimeout(callWait))
	if err != nil {
		return fmt.Errorf("use the bus: %w", err)
	}
	return nil
}

// disconnect closes the connections, as far as there are any.
func (b *Bus) disconnect() {
	b.stores.Close()
	b.nc.Close()
}

func (b *Bus) connOptions() []nats.Option {
	return []nats.Option{
		nats.Name(b.o.Node),
		nats.Timeout(connectWait), nats.PingInterval(pingInterval), nats.MaxPingsOutstanding(maxPings),
		nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1), nats.CustomReconnectDelay(b.delay),
		nats.SyncQueueLen(maxAnswers),
		nats.IgnoreAuthErrorAbort(),    // credentials may be put right while we wait
		nats.IgnoreDiscoveredServers(), // the list we were given is the list
		nats.ReconnectBufSize(-1),      // late messages are useless: fail instead of sending them later
		nats.ConnectHandler(func(*nats.Conn) { b.reconnected("connected to the bus") }),
		nats.ReconnectHandler(func(*nats.Conn) { b.reconnected("connected to the bus again") }),
		nats.ReconnectErrHandler(func(_ *nats.Conn, err error) { b.failedToConnect(err) }),
		nats.DisconnectErrHandler(b.disconnected),
		nats.ErrorHandler(b.asyncError),
		nats.ClosedHandler(func(*nats.Conn) { close(b.closed) }),
	}
}

// missed is what this process may have missed.
type missed int

const (
	missedMessages missed = iota // whatever was published
	missedEntries                // only entries of logs, because a copy wasn't complete
)

// reconnected calls the functions of OnReconnect, because this process may have missed messages.
func (b *Bus) reconnected(what string) { b.callAgain(what, missedMessages) }

func (b *Bus) callAgain(why string, what missed) {
	b.log.Debug().Msg(why)
	b.mu.Lock()
	fs := maps.Clone(b.reconnect)
	b.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(fs)) {
		fs[id](what)
	}
}

func (b *Bus) disconnected(_ *nats.Conn, err error) {
	if b.closing.Err() == nil {
		b.log.Warn().Err(err).Msg("lost the connection to the bus; trying again")
	}
}

// asyncError logs errors that belong to no call, mostly of subscribers that are too slow.
func (b *Bus) asyncError(_ *nats.Conn, sub *nats.Subscription, err error) {
	if b.closing.Err() == nil && trustError(err) {
		b.refused(err)
		return
	}
	if b.closing.Err() != nil || !b.slow.due(time.Now()) {
		return
	}
	if sub == nil {
		b.log.Warn().Err(err).Msg("problem on the bus")
		return
	}
	dropped, _ := sub.Dropped()
	b.log.Warn().Err(err).Int("dropped", dropped).Msgf("problem on the bus with messages of %s", sub.Subject)
}

// Conn returns the connection, for what this package doesn't offer.
func (b *Bus) Conn() *nats.Conn { return b.nc }

// JetStream returns the JetStream of the connection, for what this package doesn't offer.
func (b *Bus) JetStream() jetstream.JetStream { return b.js }

// ClientURL returns where NATS clients connect to the embedded member; "" if there is none.
func (b *Bus) ClientURL() string { return b.membership.clientURL() }

// ClusterAddr returns where other members connect to the embedded one; "" if there is none or it is standalone.
func (b *Bus) ClusterAddr() string { return b.membership.clusterAddr() }

// Failed delivers an error when the embedded member can't continue, for example because another member has its name. Then the
// process should log it and stop. A process that embeds no member never gets one.
func (b *Bus) Failed() <-chan error { return b.membership.failed() }

// OnReconnect registers a function that is called whenever this process may have missed messages: when it has a connection again
// (or the first one, if Open had none), when another member of the cluster is back, and ten seconds after that, when the copies
// of the logs are complete. f must not block, because other functions wait for it. Two goroutines may call it at the same time.
func (b *Bus) OnReconnect(f func()) { b.onReconnect(func(missed) { f() }) }

// onReconnect is OnReconnect for a limited time.
func (b *Bus) onReconnect(f func(missed)) (forget func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	id := b.nextID
	b.nextID++
	b.reconnect[id] = f
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.reconnect, id)
	}
}

// background runs f until Close begins. f must return when closing ends.
func (b *Bus) background(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closing.Err() == nil {
		b.tasks.Go(f)
	}
}

// Close sends what was published, closes the connection, and stops an embedded member after others have taken over what it leads.
// Stop the services and release leases first. The context limits how long it takes.
func (b *Bus) Close(ctx context.Context) error {
	b.mu.Lock()
	b.begin()
	b.mu.Unlock()
	b.tasks.Wait()
	if b.nc.IsConnected() {
		flush, stop := context.WithTimeout(ctx, connectWait)
		_ = b.nc.FlushWithContext(flush) // nobody waits for what is lost here
		if b.o.embeds() && time.Since(b.opened) < justOpened {
			_ = b.stores.FlushWithContext(flush)
		}
		stop()
	}
	b.disconnect()
	select {
	case <-b.closed:
	case <-ctx.Done():
	}
	return b.membership.stop(ctx)
}
