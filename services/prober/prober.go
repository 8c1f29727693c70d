package prober

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/base/machine"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/admit"
	"github.com/dmonitor/dmonitor/services/prober/others"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
	"github.com/dmonitor/dmonitor/services/prober/retry"
	"github.com/dmonitor/dmonitor/services/prober/runner"
	"github.com/dmonitor/dmonitor/services/prober/trace"
	"github.com/dmonitor/dmonitor/services/prober/uplink"
)

const (
	// DefaultConcurrency is how many plugins run as programs at once if Options doesn't set it. A program takes 2 to 15 MB (C to Python),
	// so 64 of them stay below 1 GB. A smaller machine runs fewer.
	DefaultConcurrency = 64
	// maxConcurrency bounds the setting: each run needs a thread, and Go gives up at 10,000 of them.
	maxConcurrency = 4096
	// maxWaiting bounds the requests that wait, at 1 KiB each. Only a flood reaches it, because what waits too long is dropped before.
	maxWaiting = 8192
	// confirmSlack is how much longer than the check's timeout a confirmation may wait. The arbiter's round lasts two seconds
	// longer than the timeout, and a request that waited too long is found within one (PresenceInterval). So the arbiter
	// learns before the end of the round that it was not run.
	confirmSlack = 500 * time.Millisecond
	// leavingTimeout bounds publishing the last presence.
	leavingTimeout = 2 * time.Second
	// logEvery is the shortest time between two log lines about the same problem.
	logEvery = 10 * time.Second
)

// Runner runs plugins: a plugin.Runner does so in this process, a runner.Client in another one.
type Runner interface {
	// Run runs a plugin once. It never fails: if the plugin can't run, the result is unknown.
	Run(ctx context.Context, run events.Run, secrets ...plugin.Secret) plugin.Answer
	// Plugins lists the plugins that can run now, without "check_".
	Plugins() []string
	// SelfTest returns the plugins that exist but don't work on this node.
	SelfTest(ctx context.Context) []events.Withheld
	// WorkerState returns how the process does that runs the included plugins.
	WorkerState() worker.State
	Close() error
}

// Options of a Prober. Bus and Node are needed.
type Options struct {
	Bus         *bus.Bus
	Node        string
	Site        string                 // the node's name if empty
	SiteProof   func() string          // returns the proof for it (key.Ring.SiteProof); nil: there is none
	PluginDirs  []string               // see child.Dirs
	Concurrency int                    // plugins that run at once, and a quarter more in reserve; 0: DefaultConcurrency, for programs only
	Limits      *child.Limits          // of each plugin; nil: the defaults
	Socket      string                 // of the process that runs the plugins; empty: this one does
	Secrets     Secrets                // nil: there are none
	Editors     func() confdir.Editors // returns what editors.yaml allows; nil: nothing more
	Traces      bool                   // trace the paths to hosts
	Problems    problem.Reporter
	HasBacklog  func() bool // reports whether the notifications of this process are behind; nil: never
	Version     string      // of dmonitor
	Arbiter     *proc.Pulse // of the arbiter in the same process; nil: there is none
	Log         zerolog.Logger
	Metrics     prometheus.Registerer // where the metrics are registered, once; nil: nowhere

	// Beats is the plugin of heartbeat checks; nil: this node abstains from them.
	Beats func(context.Context, events.Run) events.Result
}

// Prober is the service. It runs once.
type Prober struct {
	o        Options
	log      zerolog.Logger
	sampled  sampledLogs
	metrics  metrics
	last     lastVotes
	outbox   outbox
	traces   *trace.Tracer // nil without Options.Traces
	uplink   *uplink.Watch // nil: the node never abstains for being offline
	conflict nameConflict  // used by one goroutine
	plugins  []string      // that are installed; used by the goroutine of Run, like listed
	listed   time.Time     // when plugins was read
	own      []string      // see events.Presence.Own
	compared time.Time     // when own was read
	proof    string        // that this node is at its site; used by the same goroutine, like proved
	proved   time.Time     // when proof was read

	retestAfter  time.Duration // retestInterval
	retest       chan struct{} // the plugins may work differently now
	runner       Runner
	workerFaults atomic.Uint64 // as of the latest presence
	runs         sync.WaitGroup
	mu           sync.Mutex // guards what follows
	queue        *admit.Queue
	recent       recentIDs
	others       others.State
	tries        retry.History
	stops        map[*admit.Request]context.CancelFunc // of the runs
	looking      bool                                  // a timer will call dispatch
	closed       bool                                  // no more requests are accepted
	withheld     []events.Withheld                     // plugins that don't work here
	lastPresence time.Time                             // when presence last read this state
}

// sampledLogs are for problems that may occur many times a second. Each writes at most one line in logEvery; counters in the
// lines say how often it happened.
type sampledLogs struct{ late, stalled, lost, silent, rival zerolog.Logger }

func newSampledLogs(log zerolog.Logger) sampledLogs {
	sampled := func() zerolog.Logger { return log.Sample(&zerolog.BurstSampler{Burst: 1, Period: logEvery}) }
	return sampledLogs{sampled(), sampled(), sampled(), sampled(), sampled()}
}

// New returns a Prober, or an error if the options are invalid.
func New(o Options) (*Prober, error) {
	if o.Site == "" {
		o.Site = o.Node
	}
	if o.Limits == nil {
		limits := defaultLimits(o.Concurrency, child.MachineMemory())
		o.Limits = &limits
	}
	switch {
	case o.Bus == nil:
		return nil, errors.New("prober: no bus")
	case o.Concurrency < 0 || o.Concurrency > maxConcurrency:
		return nil, fmt.Errorf("prober: concurrency %d: want 1 to %d", o.Concurrency, maxConcurrency)
	case len(o.PluginDirs) == 0:
		return nil, errors.New("prober: no plugin folders")
	}
	first := events.Presence{Node: o.Node, Site: o.Site, Version: o.Version, Instance: newInstance(time.Now())}
	if err := first.Validate(); err != nil {
		return nil, fmt.Errorf("prober: %w", err)
	}
	p := &Prober{
		o:        o,
		log:      o.Log,
		sampled:  newSampledLogs(o.Log),
		conflict: nameConflict{instance: first.Instance}, retestAfter: retestInterval, retest: make(chan struct{}, 1),
		recent: newRecentIDs(), stops: map[*admit.Request]context.CancelFunc{},
	}
	cores, memory := machine.Share(os.DirFS("/"), float64(runtime.NumCPU()), child.MachineMemory())
	p.queue = admit.New(limitsOfQueue(o.Concurrency, cores, memory, openFiles()))
	for _, name := range (plugin.Finder{Dirs: o.PluginDirs}).Included() {
		p.queue.Included(name)
	}
	p.outbox.send = p.send
	p.metrics = p.newMetrics(o.Metrics)
	if o.Traces {
		p.traces = trace.New(trace.Options{Bus: o.Bus, Node: o.Node, Run: p.run, Log: o.Log, Metrics: o.Metrics})
	}
	return p, nil
}

// Run works until ctx ends, cleans up and returns nil; or it returns the error that stopped it.
func (p *Prober) Run(ctx context.Context) (err error) {
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	if p.runner, err = p.newRunner(); err != nil {
		return fmt.Errorf("prepare to run plugins: %w", err)
	}
	tested := make(chan struct{})
	p.runs.Go(func() { p.testPlugins(ctx, tested) })
	select {
	case <-tested:
	case <-time.After(firstTestTimeout):
	case <-ctx.Done():
	}
	subs, err := p.subscribe(ctx, giveUp)
	if err == nil {
		p.log.Info().Int("plugins", len(p.presence().Plugins)).Msg(p.startMessage())
		p.publishPresence(ctx)
		err = p.conflictError(ctx)
	}
	for _, s := range subs {
		s.Stop()
	}
	giveUp(nil) // kills what runs
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.runs.Wait()
	p.traces.Close()
	p.uplink.Close()
	p.outbox.close()
	if !errors.Is(err, ErrNameTaken) {
		p.publishLeaving()
	}
	return errors.Join(err, p.runner.Close())
}

// newRunner returns what runs the plugins.
func (p *Prober) newRunner() (Runner, error) {
	o := plugin.Options{Dirs: p.o.PluginDirs, Node: p.o.Node, Limits: *p.o.Limits, Resident: true, Slots: p.queue.MostPrograms()}
	if p.o.Socket == "" {
		return plugin.NewRunner(o)
	}
	return runner.NewClient(runner.Options{Dial: runner.Socket(p.o.Socket), Plugin: o, Log: p.log, Problems: p.o.Problems, Connected: func() {
		select {
		case p.retest <- struct{}{}:
		default:
		}
	}}), nil
}

// startMessage returns the log message for a prober that has started.
func (p *Prober) startMessage() string {
	if p.o.Bus.Conn().IsConnected() {
		return "prober started"
	}
	return "prober waits for the connection to the bus"
}

// conflictError returns ErrNameTaken with advice if that is what ended ctx, otherwise nil.
func (p *Prober) conflictError(ctx context.Context) error {
	if cause := context.Cause(ctx); errors.Is(cause, ErrNameTaken) {
		return fmt.Errorf("%w; give one of them another DMONITOR_NODE or, if it uses credentials, credentials for another name", cause)
	}
	return nil
}

// subscribe subscribes to jobs, confirmations and presences with this node's name. It returns the subscriptions that it made,
// also with an error.
func (p *Prober) subscribe(ctx context.Context, giveUp context.CancelCauseFunc) (subs []*bus.Subscription, err error) {
	add := func(s *bus.Subscription, e error) {
		if e != nil {
			err = errors.Join(err, fmt.Errorf("subscribe to jobs: %w", e))
			return
		}
		subs = append(subs, s)
	}
	add(bus.Subscribe(p.o.Bus, events.PresenceSubject(p.o.Node), func(pr events.Presence) { p.handlePresence(pr, giveUp) }))
	add(bus.Subscribe(p.o.Bus, events.AllConfirm, func(c events.Confirmation) { p.handleConfirmation(ctx, c) }))
	add(bus.Subscribe(p.o.Bus, events.JobsSubject(p.o.Node), func(j events.Job) { p.handleJob(ctx, j) }))
	return subs, err
}

// publish publishes a result. It may wait a moment if it only repeats that a check is up.
func (p *Prober) publish(r events.Result) {
	u := p.last.recordStatus(r.Check, r.Status)
	if r.Confirms != "" || r.Status.Vote() != events.Up {
		u = news
	}
	p.outbox.put(r, u, time.Now())
}

func (p *Prober) send(r events.Result) {
	p.last.recordSent(&r) // Not earlier, or its time in the outbox would look like late arbiters.
	if err := p.o.Bus.Publish(&r); err != nil {
		p.sampled.lost.Warn().Err(err).Str("check", r.Check.String()).Msg("can't publish a result; it is lost")
		return
	}
	p.metrics.results.WithLabelValues(string(r.Status)).Inc()
}
