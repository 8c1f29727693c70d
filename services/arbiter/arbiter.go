package arbiter

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/time/rate"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/alerts"
	"github.com/dmonitor/dmonitor/services/arbiter/causes"
	"github.com/dmonitor/dmonitor/services/arbiter/findings"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

const (
	// queue is how many inputs can wait for the state machine. It handles one in about a microsecond.
	queue = 4096
	// rereadEvery is how often the log is read again, in case a message about a committed event was lost. After the start it is
	// also read again after rereadSoon, because the first copy may have been out of date.
	rereadEvery = 30 * time.Second
	rereadSoon  = 3 * time.Second
)

// Options of an arbiter. Bus and Node are needed.
type Options struct {
	Bus  *bus.Bus
	Node string // signs proposals, as Outage.By
	Log  zerolog.Logger
	// Data is the folder for what must survive a restart: when the arbiter last ran, which shows whether a recovery is reported
	// late; the uncommitted events; the known nodes; and the statistics of the latest hours. If it is empty, a restart loses all
	// of that.
	Data string
	// Metrics is where the arbiter registers its metrics; nil: nowhere.
	Metrics prometheus.Registerer
	// Key returns the cluster key, which proves at which site a node is; nil, or returning nil: there is none, and every node is believed.
	Key      key.Source
	Problems problem.Reporter // where the arbiter reports nodes without that proof; nil: nowhere
	Clock    *bus.Clock       // knows whether this node's clock is wrong; nil: it is right
	Pulse    *proc.Pulse      // beats while the arbiter judges; nil: nobody wants to know
	Rules    trouble.Rules    // when operators are notified of problems of dmonitor itself; zero: trouble.DefaultRules
}

// Arbiter declares outages. Every node can have one.
type Arbiter struct {
	bus  *bus.Bus
	node string
	data string
	log  zerolog.Logger

	key      key.Source
	problems problem.Reporter
	pulse    *proc.Pulse
	clock    *bus.Clock

	metrics metrics
	counts  round.Counts  // of the checks, when they were counted last
	inputs  chan input    // all inputs, in the order of their arrival; senders wait if it is full
	reread  chan struct{} // a request to read the log again
	calls   chan func()   // functions for the goroutine that owns the state
	slow    atomic.Uint64
	writing atomic.Int64 // proposals that are being written
	tasks   sync.WaitGroup
	stored  storedConfig
	formats *nodes.Watch
	starts  starts
	hearing *hearing
	alerts  *alerts.Keeper                 // has all that is about alerts; the state machines never hear of them
	catalog atomic.Pointer[events.Catalog] // the merged configuration, for commands

	rounds    chan endedRound           // to be stored
	saves     chan []events.Uncommitted // to be written
	unwritten atomic.Bool               // the last write failed
	noting    chan map[string]string    // the known nodes, to be written

	// Owned by the goroutine of Run.
	state       *round.State
	backlog     round.Backlog
	troubles    *trouble.State
	troubleWake time.Time // when troubles needs a tick; zero: never
	now         time.Time // never runs backwards
	created     time.Time // with the process
	began       time.Time // of Run, which may have waited for the log
	door        round.Door
	dismissals  *rate.Limiter // of rounds to be stored
	there       attendance
	claims      siteClaims
	standby     round.Standby
	results     *bus.Subscription // to all results; nil while others judge them
	unproven    map[string]bool   // nodes that are reported to have no proof of their site
	knownNodes  map[string]string // as in nodesFile
	late        uint64            // results that started no round, because the arbiter was behind
	messages    messages
	seconds     int  // since the start
	known       bool // the configuration has been read
	informed    bool // the latest results have been read, as far as possible
	logRead     bool // the log has been read since the start
	uncommitted uncommitted
	remembered  bool // the uncommitted events from before the start were given to the state machines
	statistics  *statistics
	findings    findingWatch
	causes      *causes.Book
}

// New checks the options.
func New(o Options) (*Arbiter, error) {
	if o.Bus == nil {
		return nil, fmt.Errorf("arbiter: no bus")
	}
	if err := events.ValidateNode(o.Node); err != nil {
		return nil, fmt.Errorf("arbiter: %w", err)
	}
	if o.Pulse == nil {
		o.Pulse = &proc.Pulse{}
	}
	if o.Rules == (trouble.Rules{}) {
		o.Rules = trouble.DefaultRules()
	}
	a := &Arbiter{
		bus: o.Bus, node: o.Node, data: o.Data, log: o.Log, key: o.Key, problems: o.Problems, pulse: o.Pulse, clock: o.Clock,
		created: time.Now(), inputs: make(chan input, queue),
		reread: make(chan struct{}, 1), calls: make(chan func()),
		rounds: make(chan endedRound, roundsWaiting),
		saves:  make(chan []events.Uncommitted, 1), noting: make(chan map[string]string, 1),
		state: round.New(o.Node), troubles: trouble.New(o.Node, o.Rules), messages: messages{log: o.Log}, statistics: newStatistics(o),
	}
	a.dismissals = rate.NewLimiter(rate.Every(dismissedEvery), dismissedAtOnce)
	a.metrics = newMetrics(o.Metrics)
	a.formats = nodes.NewWatch(o.Bus, nil) // The scheduler reports the nodes that are too old.
	a.starts = newStarts()
	a.hearing = newHearing(o)
	a.alerts = alerts.New(alerts.Options{
		Bus: o.Bus, Node: o.Node, Data: o.Data, Clock: o.Clock, Problems: o.Problems, Log: o.Log, Metrics: o.Metrics, Formats: a.formats,
	})
	trouble.AskNotMonitored(a.troubles, func(node string) []events.Check { return notMonitored(a.state, node) })
	a.findings.book, a.causes = findings.New(o.Node), causes.New(a.state)
	return a, nil
}

// Run judges until ctx ends. It returns an error only if it can't subscribe; after all other errors it continues. An Arbiter can
// run only once.
func (a *Arbiter) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer a.saveUncommittedAtStop()
	defer a.statistics.close()
	defer a.tasks.Wait()
	defer cancel()
	stop, err := a.subscribe(ctx)
	defer stop()
	if err == nil {
		err = a.alerts.Start(ctx, &a.tasks)
	}
	if err != nil {
		return fmt.Errorf("arbiter: %w", err)
	}
	a.tasks.Go(func() { _ = a.formats.Run(ctx) }) // It never fails.
	a.began = time.Now()
	a.door = round.NewDoor(a.began)
	gap := a.wakeUp(ctx)
	a.recallNodes(ctx)
	a.loadUncommitted()
	a.statistics.load()
	a.adoptLog(ctx)
	a.tasks.Go(func() { a.followLog(ctx) })
	a.tasks.Go(func() { a.followCatalog(ctx, gap) })
	a.tasks.Go(func() { a.stayAlive(ctx) })
	a.tasks.Go(func() { a.saveUncommitted(ctx) })
	a.tasks.Go(func() { a.writeNodesAsNoted(ctx) })
	a.tasks.Go(func() { a.watchMajority(ctx) })
	a.tasks.Go(func() { a.hearing.run(ctx) })
	for range roundWriters {
		a.tasks.Go(func() { a.writeRounds(ctx) })
	}
	a.tasks.Go(func() { a.watchMembers(ctx) })
	a.tasks.Go(func() { a.watchVoters(ctx) })
	a.tasks.Go(func() { a.watchRecipients(ctx) })
	a.tasks.Go(func() { a.watchStarts(ctx) })
	a.tasks.Go(func() { a.statistics.run(ctx) })
	hasNoFigures := a.statistics.book.Seen() == 0
	a.tasks.Go(func() {
		a.statistics.adoptRestored(ctx, a.do) // It adds, so it must come before what replaces.
		if hasNoFigures {
			a.statistics.askOthers(ctx, a.do)
		}
	})
	a.tasks.Go(func() { a.causes.Run(ctx, store.NewDiagnoses(a.bus), a.do, a.log) })
	a.loop(ctx)
	return nil
}

// Alive returns nil when the loop that owns the state has answered, or the error of ctx if it doesn't.
func (a *Arbiter) Alive(ctx context.Context) error { return a.do(ctx, func() {}) }

// do runs f in the goroutine that owns the state, and returns afterwards.
func (a *Arbiter) do(ctx context.Context, f func()) error {
	done := make(chan struct{})
	select {
	case a.calls <- func() { f(); close(done) }:
		<-done
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
