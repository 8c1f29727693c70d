package embed

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nkeys"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
)

// Time limits. A silent client is given up after two pings of a second each; the server's defaults take over 20 s. A member gets five, so
// a cut is found in about 5.5 s, which is as long as an election takes anyway. In a large outage, pings wait for seconds behind the
// events on a long line with losses, and closing the connection would lose those events.
const (
	pingInterval = time.Second
	maxPings     = 2
	routePings   = 5
	writeWait    = 10 * time.Second // A process that stands still for a moment must not lose the connection to its own server.
	startWait    = 10 * time.Second
	startTry     = 50 * time.Millisecond
)

// routePool is how many connections two members have, besides one for the server's own messages. It must be the same in all versions: a
// member sends a question and the interest in its reply over one of them, chosen by this number. If the other member chooses another one,
// the question may arrive first, and then the reply is lost.
const routePool = 3

// Limits for all of JetStream, far above the sum of the streams' own limits. Without them, the server would reserve three
// quarters of the disk and of the memory.
const (
	maxStore  = 8 << 30
	maxMemory = 256 << 20
)

// Server is a running member.
type Server struct {
	ns         *server.Server
	lock       *flock.Flock
	log        zerolog.Logger
	serverLog  *serverLog
	systemUser string
	systemKey  nkeys.KeyPair
	gate       *gate
	crossing   *crossing
	keyChecks  *throttle   // see probePlain
	lags       lags        // see Behind
	routes     *routeKeys  // nil: alone, or without a cluster key
	clientTLS  *tls.Config // nil: without a cluster key
	old        atomic.Pointer[Old]
	formed     atomic.Bool
	removed    atomic.Bool            // the others have removed this member
	writeError atomic.Pointer[string] // the first since the stores were opened; see WriteError
	failed     chan error
	had        []string    // the streams in the store at the start
	discard    atomic.Bool // see Discard
	compacting sync.WaitGroup

	o       Options // the options at the start
	started time.Time

	mu    sync.Mutex
	nodes []string            // the members, as they are known now
	names map[string]answered // by address, from Listed
	conf  *server.Options     // the options in use

	links  map[string]uint64 // what Links returned for Listed
	linked time.Time         // when that last changed

	redials redials
	dialled map[string]int // how often redial has dialled each address
}

// Start starts the member and returns when it accepts connections. It waits for no other member. The caller must call Stop,
// also after a failure (Failed).
func Start(ctx context.Context, o Options) (*Server, error) {
	o = o.withDefaults()
	client, cluster, err := o.listeners()
	if err != nil {
		return nil, err
	}
	conf, err := o.config(client, cluster)
	if err != nil {
		return nil, err
	}
	lock, err := lockData(o.Data)
	if err != nil {
		return nil, err
	}
	s := &Server{o: o, nodes: o.Nodes, lock: lock, log: o.Log, crossing: newCrossing(), keyChecks: newThrottle(retriesWithin), failed: make(chan error, 1)}
	if err := s.start(ctx, conf, client, cluster); err != nil {
		s.closeOld()
		return nil, errors.Join(err, lock.Unlock())
	}
	if o.clustered() {
		s.compacting.Go(s.keepRaftLogsShort)
	}
	return s, nil
}

func (s *Server) start(ctx context.Context, conf *server.Options, client, cluster listener) error {
	if err := client.free(); err != nil {
		return err
	}
	if err := s.secure(ctx, conf, cluster); err != nil {
		return err
	}
	if s.o.clustered() {
		if err := cluster.free(); err != nil {
			return err
		}
		var others distance
		measured := others.measure(ctx)
		if err := s.nameIsFree(measured); err != nil {
			return err
		}
		s.probe(measured, others.seemFar())
		if trip := others.farthest(); trip >= replica.LongLine {
			s.log.Info().Msgf("another node is %v away, so this node's connections to other nodes are compressed", trip.Round(time.Millisecond))
			conf.Cluster.Compression.Mode = server.CompressionS2Fast
		}
		s.o.warnStranger(ctx, cluster)
	}
	if err := s.o.ownFilesReadable(); err != nil {
		return err
	}
	unopened := s.o.openable(filepath.Join(s.o.Data, singleDir), filepath.Join(s.o.Data, clusterDir))
	if unopened != nil && !isDiskFault(unopened) {
		return unopened
	}
	dir, history, err := s.o.store()
	if err != nil {
		return err
	}
	if history != "" {
		old, err := s.o.openOld(ctx, history)
		if err != nil {
			return fmt.Errorf("%w; to start without it, move that folder away", err)
		}
		s.old.Store(old)
	}
	conf.StoreDir, s.had = dir, kept(dir)
	if err := s.users(conf); err != nil {
		return err
	}
	conf.CustomRouterAuthentication = s.crossing
	s.conf = conf.Clone() // the server changes what it is given
	if err := cmp.Or(s.writable(dir), unopened); err != nil {
		conf.JetStream = false // Reopen adds it.
		s.noteWriteError(err.Error())
	}
	ns, err := server.NewServer(conf)
	if err != nil {
		return fmt.Errorf("set up the embedded bus: %w", err)
	}
	fatal := func(line error) { s.fail(errors.New(s.o.nameDamage(dir, line.Error()))) }
	s.ns, s.serverLog = ns, newServerLog(s.log, fatal, s.nameTaken)
	s.serverLog.removed = func() { s.removed.Store(true) }
	s.serverLog.writeError = func(line string) { s.noteWriteError(s.o.nameDamage(dir, line)) }
	s.gate.ns, s.crossing.id = ns, ns.ID()
	ns.SetLoggerV2(s.serverLog, false, false, false)
	withAllProcessors(ns.Start)
	s.started = time.Now()
	if err := s.listening(ctx); err != nil {
		ns.Shutdown()
		ns.WaitForShutdown()
		return fmt.Errorf("start the embedded bus: %w", err)
	}
	return nil
}

// withAllProcessors calls start, which starts a worker for each processor. A calm process uses only one, but won't stay calm.
func withAllProcessors(start func()) {
	if runtime.GOMAXPROCS(0) == 1 {
		runtime.GOMAXPROCS(runtime.NumCPU())
		defer runtime.GOMAXPROCS(1)
	}
	start()
}

// listening waits until the server accepts connections, or returns why it can't.
func (s *Server) listening(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, startWait)
	defer stop()
	for !s.ns.ReadyForConnections(startTry) || ctx.Err() != nil {
		select {
		case err := <-s.failed:
			return err
		case <-ctx.Done():
			return fmt.Errorf("not listening after %v: %w", startWait, ctx.Err())
		default:
		}
	}
	select {
	case err := <-s.failed: // it listens, but JetStream could not be started
		return err
	default:
		return nil
	}
}

// config returns the server's options.
func (o Options) config(client, cluster listener) (*server.Options, error) {
	conf := &server.Options{
		ServerName: o.Name,
		Host:       client.host, Port: client.port,
		NoSigs: true, DisableJetStreamBanner: true,
		NoLog:      true, // no logger of its own: a reload must not replace ours, which finds write errors
		MaxPayload: int32(o.MaxPayload),
		JetStream:  true, SyncAlways: true,
		JetStreamMaxStore: maxStore, JetStreamMaxMemory: maxMemory, JetStreamMaxCatchup: replica.Window,
		PingInterval: pingInterval, MaxPingsOut: maxPings, WriteDeadline: writeWait,
	}
	if !o.clustered() {
		conf.DontListen = o.NoPort
		return conf, nil
	}
	// A clustered server must listen for clients: with DontListen it never opens the port of the cluster.
	routes, err := routesTo(o.Nodes, nil)
	if err != nil {
		return nil, err
	}
	conf.Routes = routes
	conf.Cluster = server.ClusterOpts{
		Name: Cluster, Host: cluster.host, Port: cluster.port,
		Advertise: o.Advertise, NoAdvertise: true, // clients stay with the member they know
		PingInterval: pingInterval, MaxPingsOut: routePings, WriteDeadline: writeWait, PoolSize: routePool,
	}
	return conf, nil
}

// Stop hands over what the server leads, which takes well under a second, and ends the server. When Stop returns nil, the data
// folder is free again.
func (s *Server) Stop(ctx context.Context) error {
	s.closeOld()
	s.crossing.stop()
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.compacting.Wait()
		s.awaitRecovery()
		awaitAnswers(s.ns, s.started)
		s.ns.Shutdown()
		s.ns.WaitForShutdown()
	}()
	select {
	case <-done:
	case <-ctx.Done():
		return fmt.Errorf("stop the embedded bus: %w", ctx.Err()) // the lock stays: the server may still write
	}
	if s.discard.Swap(false) {
		aside, err := setAside(filepath.Join(s.o.Data, clusterDir), wordDiverged)
		if err != nil {
			return errors.Join(err, s.lock.Unlock())
		}
		s.log.Info().Msgf("this node's old copy of the history is in %s and may be deleted", aside)
	}
	if err := s.lock.Unlock(); err != nil {
		return fmt.Errorf("unlock the data folder: %w", err)
	}
	return nil
}

// Failed delivers one error when the server can't continue.
func (s *Server) Failed() <-chan error { return s.failed }

// Fail makes Failed deliver an error, if there is none yet.
func (s *Server) Fail(err error) { s.fail(err) }

func (s *Server) fail(err error) {
	select {
	case s.failed <- err:
	default:
	}
}

// Formed records that the cluster works. If another member starts with the same name after that, the mistake is on its side.
func (s *Server) Formed() { s.formed.Store(true) }

func (s *Server) nameTaken(line string) {
	err := fmt.Errorf("two nodes are called %q; every node needs its own name (DMONITOR_NODE): %s", s.o.Name, line)
	if s.formed.Load() {
		s.log.Error().Err(err).Msg("the other one was refused")
		return
	}
	s.fail(err)
}

// InProcessConn connects to the server without a socket. The NATS client calls it.
func (s *Server) InProcessConn() (net.Conn, error) { return s.ns.InProcessConn() }

// ClientURL returns the URL for NATS clients.
func (s *Server) ClientURL() string { return s.ns.ClientURL() }

// ClusterAddr returns the address for the other members; "" when standalone.
func (s *Server) ClusterAddr() string {
	if a := s.ns.ClusterAddr(); a != nil {
		return net.JoinHostPort(a.IP.String(), strconv.Itoa(a.Port))
	}
	return ""
}

// Clustered reports whether the server is a member of a cluster.
func (s *Server) Clustered() bool { return s.o.clustered() }

// Current reports whether JetStream runs and this member has caught up with the cluster.
func (s *Server) Current() bool { return s.ns.JetStreamEnabled() && s.ns.JetStreamIsCurrent() }

// Here returns the names of the members that are connected to this one, sorted.
func (s *Server) Here() []string { return slices.Sorted(maps.Keys(s.Links())) }

// Links returns the members that are connected to this one, each with the number of its newest connection. The server never uses a
// number twice, so another one means that a connection was missing, however briefly. Two members have four.
func (s *Server) Links() map[string]uint64 {
	z, err := s.ns.Routez(nil)
	if err != nil {
		return nil
	}
	links := map[string]uint64{}
	for _, r := range z.Routes {
		links[r.RemoteName] = max(links[r.RemoteName], r.Rid)
	}
	return links
}

// Away returns the addresses of members that don't answer, in the order of Options.Nodes. It adds the reason if a name can't be
// resolved or a member has another cluster key. It takes up to a second.
func (s *Server) Away(ctx context.Context) []string {
	var out []string
	for _, p := range s.probe(ctx, s.Nodes()) {
		if p.err != nil {
			out = append(out, p.addr+reason(p.err))
		}
	}
	return out
}
