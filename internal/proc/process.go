package proc

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/resolvers"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// StopTimeout bounds how long parts, and then the bus, may take to stop.
	StopTimeout = 15 * time.Second
	// LogPatience is how long parts wait for the log of outages before they start without it. A cluster that starts with a
	// majority has it sooner: after 0.6 s (median), 7.7 s at worst, including an election.
	LogPatience = 15 * time.Second
)

// Exit codes.
const (
	ExitFine    = 0
	ExitFailed  = 1 // also: something is down or invalid
	ExitUsage   = 2
	ExitBusGone = 3
)

// ErrUsage marks errors of usage or settings: exit code 2.
var ErrUsage = errors.New("wrong usage")

// Process is what every part of one process shares.
type Process struct {
	Env Env
	Log zerolog.Logger
	Bus *bus.Bus
	// Metrics is where parts register their metrics. It is served as /metrics.
	Metrics prometheus.Registerer
	// Problems is where parts report their problems.
	Problems *Problems
	// Clock is the time on which most nodes agree, for decisions that compare the time with timestamps of other nodes.
	Clock *bus.Clock
	// HTTP has the pages that are served on DMONITOR_HTTP_LISTEN. A part may add its own when it is made.
	HTTP *http.ServeMux
	// Public has the pages that are served on DMONITOR_PUBLIC_LISTEN, or on public_listen of cluster.yaml. They need no login.
	Public *http.ServeMux
	// Beats is the plugin of heartbeat checks, which the prober runs; nil: this process receives no beats.
	Beats func(context.Context, events.Run) events.Result
	// Offline reports whether this process's prober doesn't reach the Internet. Call it only when the parts run. Nil: there is no prober.
	Offline func() bool
	// ClusterHeartbeat returns the address of the outgoing heartbeat in cluster.yaml, or an empty one. It is called every few seconds, unless
	// DMONITOR_HEARTBEAT_URL is set. Nil: only that variable counts for this process.
	ClusterHeartbeat func() events.SecretValue
	// Arbiter beats while the arbiter of this process judges.
	Arbiter Pulse
	// RanBefore says that a node had used the data folder before this process started.
	RanBefore bool

	nodes   []string // in force
	refused []string // the list in nodes.txt that the bus could not use

	shared   []sharedPart
	key      *keyring
	health   *health
	crashes  crashes
	entrance entrance
	patience time.Duration // LogPatience
	plain    bool          // see Plain
}

// An Option changes how a process runs.
type Option func(*Process)

// Plain is for a process whose parts use no stream and no bucket, such as a prober. If it connects to members
// (DMONITOR_BUS_URL), it makes no JetStream call, so its credentials may forbid them, and it is ready when it is connected.
// It has no effect on a process that is a member itself.
func Plain(p *Process) { p.plain = true }

// Part is one service of a process.
type Part struct {
	Name string
	// AwaitsLog delays the part until the log of outages can be written, or for LogPatience. It spares the part retries in an
	// ordinary start. The part must still work when the log is lost and returns.
	AwaitsLog bool
	// Meanwhile runs while AwaitsLog delays the part, until its ctx ends. It has returned before Run is called. It may be nil.
	Meanwhile func(ctx context.Context)
	// Run blocks until ctx ends, or returns what failed.
	Run func(ctx context.Context) error
	// Alive returns nil if the part's loop responds, which takes less than a second. If the loop is stuck, Alive returns ctx's
	// error. The service manager's watchdog depends on it. Nil: the part is not checked.
	Alive func(ctx context.Context) error
}

// Answers implements Part.Alive. Moves takes the part's locks and reports whether the part works. If it returns false, or
// waits for a lock that is never released, Answers returns ctx's error when ctx ends.
func Answers(ctx context.Context, moves func() bool) error {
	yes := make(chan struct{})
	go func() {
		if moves() {
			close(yes)
		}
	}()
	select {
	case <-yes:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Serve starts a process and runs its parts until ctx ends, also if that is during the start.
func Serve(ctx context.Context, e Env, log zerolog.Logger, builders []Builder, options ...Option) error {
	p, err := Start(ctx, e, log, options...)
	if err != nil {
		return stopped(ctx, err)
	}
	if e.BusURL != "" { // Only a member has a data folder of its own, which the bus has locked by now.
		return p.Run(ctx, builders...)
	}
	p.crashes = noteStart(e.Data, time.Now(), log)
	endsProperly := sync.OnceFunc(func() { noteProperEnd(e.Data, log) })
	defer context.AfterFunc(ctx, endsProperly)() // At once, because whoever has sent the signal may lose patience.
	err = p.Run(ctx, builders...)
	if ctx.Err() != nil || errors.Is(err, ErrUsage) {
		endsProperly()
	}
	return err
}

// Start opens the bus with the settings of the environment. The caller closes it with Close, or with Run.
func Start(ctx context.Context, e Env, log zerolog.Logger, options ...Option) (*Process, error) {
	nodes, err := e.members()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUsage, err)
	}
	p := &Process{Env: e, Log: log, key: &keyring{}, RanBefore: bus.Remembers(e.Data)}
	for _, o := range options {
		o(p)
	}
	if err := p.openKey(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUsage, err)
	}
	return p.open(ctx, nodes)
}

// open returns a process like this one, whose bus has this list of members.
func (p *Process) open(ctx context.Context, nodes []string) (*Process, error) {
	if err := p.provideOwnKey(nodes); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUsage, err)
	}
	e, log := p.Env, p.Log
	keyPath, _ := e.KeyPath()
	metrics, h := newRegistry(), &health{names: e.HTTPNames}
	problems, clock := newProblems(metrics), &bus.Clock{}
	h.notes, h.noted = problems.List, problems.noted
	b, err := bus.Open(ctx, bus.Options{
		URL: e.BusURL, Creds: e.BusCreds, Node: e.Node, Site: e.Site, Version: Version(), Nodes: nodes, Listen: e.Listen,
		ClientListen: e.ClientListen, Data: e.Data, Insecure: e.Insecure, Log: log, Problems: problems, Clock: clock,
		Plain: p.plain && e.BusURL != "", Key: p.key.source(), KeyPath: keyPath,
	})
	if errors.Is(err, bus.ErrNoKey) {
		return nil, fmt.Errorf("%w: open the bus: %w", ErrUsage, err)
	}
	if err != nil {
		return nil, fmt.Errorf("open the bus: %w", err)
	}
	e.reportMistakes(problems, log)
	next := &Process{
		Env: e, Log: log, Bus: b, nodes: nodes, Metrics: metrics, HTTP: newPages(metrics, h), patience: LogPatience, plain: p.plain,
		key: p.key, health: h, Problems: problems, Clock: clock, Public: http.NewServeMux(), RanBefore: p.RanBefore,
		crashes: p.crashes,
	}
	next.rememberNodes()
	next.reportLostKey()
	return next, nil
}

// members returns the members of the bus: DMONITOR_NODES or, without it, nodes.txt.
func (e *Env) members() ([]string, error) {
	if e.BusURL != "" || len(e.Nodes) > 0 {
		return e.Nodes, nil
	}
	l := readNodes(e.Config)
	if l.problem != "" {
		return nil, errors.New(l.problem)
	}
	if l.blank {
		return rememberedNodes(e.Data), nil
	}
	return l.nodes, nil
}

// Run builds the parts and runs them until ctx ends or one of them fails. Then it stops them, and after them the bus. A part
// that can't be built is an error of settings (ErrUsage). When nodes.txt changes from one node to several, or from several
// to one, Run stops everything and starts it again on a new Process.
func (p *Process) Run(ctx context.Context, builders ...Builder) error {
	super := newSupervisor(p.Log)
	defer context.AfterFunc(ctx, super.stopping)()
	for {
		err := p.runOnce(ctx, builders, super)
		mode := onlyMode(err)
		if mode == nil {
			return err
		}
		if p, err = p.again(ctx, mode); err != nil {
			return stopped(ctx, err)
		}
	}
}

func (p *Process) runOnce(ctx context.Context, builders []Builder, super *supervisor) error {
	var parts []Part
	for _, build := range builders {
		part, err := build(p)
		if err != nil {
			return errors.Join(fmt.Errorf("%w: %w", ErrUsage, err), p.Close())
		}
		parts = append(parts, part)
	}
	p.Bus.TakeRemembered() // If no part has taken that copy of the configuration, it must not stay in memory.
	for _, s := range p.shared {
		parts = append(parts, Part{Name: s.name, Run: s.runner.Run})
	}
	if w := resolvers.Installed(); w != nil {
		watching, stop := context.WithCancel(ctx)
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		running.Go(func() { watchResolvers(watching, w.Look, p.Problems) })
	}
	return p.runAll(ctx, parts, super)
}

func (p *Process) runAll(ctx context.Context, parts []Part, super *supervisor) error {
	group, ctx := errgroup.WithContext(ctx)
	ready, started := make(chan struct{}), time.Now()
	if p.crashes.keepsDying() { // before the first heartbeat
		p.Problems.Report(crashesKey, p.crashes.problem())
		group.Go(func() error { p.awaitSteady(ctx); return nil })
	}
	group.Go(func() error {
		if err := p.Bus.Ready(ctx); err != nil {
			return stopped(ctx, fmt.Errorf("wait for the bus: %w", err))
		}
		p.entrance.formed.Store(true)
		close(ready)
		if waited := time.Since(started); waited > p.patience {
			p.Log.Info().Msgf("the log of outages can be written after %v", waited.Round(time.Second))
		}
		return nil
	})
	group.Go(func() error {
		select {
		case err := <-p.Bus.Failed():
			if errors.Is(err, bus.ErrListedAgain) || errors.Is(err, bus.ErrStartAgain) {
				return &modeError{same: true, why: err.Error()}
			}
			return fmt.Errorf("bus: %w", err)
		case <-ctx.Done():
			return nil
		}
	})
	group.Go(func() error { super.watch(ctx, p, parts, ready); return nil })
	p.health.begin(func(ctx context.Context) error { return p.well(ctx, parts, ready) })
	group.Go(func() error { return p.serveHTTP(ctx) })
	group.Go(func() error { return p.beat(ctx) })
	group.Go(func() error { return p.answerHealth(ctx, lacking(parts)) })
	group.Go(func() error { p.watchServices(ctx, parts); return nil })
	group.Go(func() error { return p.watchNodes(ctx) })
	group.Go(func() error { return p.watchKey(ctx) })
	begin := make(chan struct{})
	if slices.ContainsFunc(parts, func(part Part) bool { return part.AwaitsLog }) {
		group.Go(func() error { p.awaitLog(ctx, ready, begin); return nil })
	}
	for _, part := range parts {
		group.Go(func() error { return p.runPart(ctx, part, begin) })
	}
	done := make(chan error, 1)
	go func() { done <- group.Wait() }()
	<-ctx.Done()
	if mode, ok := errors.AsType[*modeError](context.Cause(ctx)); ok {
		p.Log.Info().Msgf("%s; starting again", mode.why)
	} else {
		p.Log.Info().Msg("stopping")
	}
	var err error
	select {
	case err = <-done:
	case <-time.After(StopTimeout):
		err = fmt.Errorf("parts did not stop within %v", StopTimeout)
	}
	return errors.Join(err, p.Close())
}

// awaitLog closes begin when the log is ready, or when the patience has run out.
func (p *Process) awaitLog(ctx context.Context, ready <-chan struct{}, begin chan<- struct{}) {
	defer close(begin)
	select {
	case <-ready:
		return
	case <-ctx.Done():
		return
	case <-time.After(p.patience):
	}
	p.Log.Warn().Msgf("starting without the outage log, which can't be written yet: %s. This node runs its checks, but "+
		"no outage is declared until it can be written", p.Bus.WaitsFor(ctx))
}

func (p *Process) runPart(ctx context.Context, part Part, begin <-chan struct{}) error {
	if part.AwaitsLog && !awaitBegin(ctx, begin, part.Meanwhile) {
		return nil
	}
	if err := part.Run(ctx); err != nil {
		return stopped(ctx, fmt.Errorf("%s: %w", part.Name, err))
	}
	if ctx.Err() == nil {
		return fmt.Errorf("%s stopped by itself", part.Name)
	}
	return nil
}

// awaitBegin runs meanwhile until begin is closed. It returns false if ctx ends first.
func awaitBegin(ctx context.Context, begin <-chan struct{}, meanwhile func(context.Context)) bool {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if meanwhile != nil {
		running.Go(func() { meanwhile(ctx) })
	}
	select {
	case <-begin:
		return true
	case <-ctx.Done():
		return false
	}
}

// stopped returns nil if err only says that ctx has ended, else err.
func stopped(ctx context.Context, err error) error {
	if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		return nil
	}
	return err
}

// Close closes the bus, bounded by StopTimeout.
func (p *Process) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), StopTimeout)
	defer cancel()
	if err := p.Bus.Close(ctx); err != nil {
		return fmt.Errorf("close the bus: %w", err)
	}
	return nil
}
