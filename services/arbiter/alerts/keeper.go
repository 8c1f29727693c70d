// Package alerts is the arbiter's shell around package alert: it has the clock, the journal and the bus. It shares no goroutine and no writer
// with the rounds, so a flood of alerts delays none.
//
//   - It answers an intake when the reports are synced to its journal, and again when the bus has them.
//   - The journal has only what the bus may lack. A node that has never had an alert has no journal.
//   - While it knows no alert, it wakes up only when the arbiter reads the log.
package alerts

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Options of a Keeper. Bus and Node are needed.
type Options struct {
	Bus      *bus.Bus
	Node     string
	Data     string                 // the folder of the journal; empty: reports are kept only when the bus has them
	Limits   alert.Limits           // zero: alert.DefaultLimits
	Shares   map[string]alert.Share // nil: alert.DefaultShares
	Clock    *bus.Clock
	Problems problem.Reporter
	Log      zerolog.Logger
	Metrics  prometheus.Registerer
	Formats  *nodes.Watch // nil: no node is older than this one
}

// Keeper turns reports into committed events. It runs once. Its other methods may be called at any time, from any goroutine.
type Keeper struct {
	o        Options
	records  store.Alerts
	metrics  metrics
	requests chan request
	wake     chan struct{} // a job may be due
	known    chan struct{} // the book may know alerts
	reread   chan struct{} // read the records
	trim     chan struct{} // the journal may have lines that nobody needs
	prune    chan struct{}
	majority atomic.Bool
	waiting  atomic.Pointer[time.Time] // see WaitingSince
	started  time.Time

	peersMu sync.Mutex
	peers   map[string]bool // the other nodes that are up: whether they have an arbiter

	mu      sync.Mutex // guards what follows
	book    *alert.Book
	waiters map[string][]request // by the id of an alert whose report the bus doesn't have yet
	read    bool                 // it has read the records once
	asked   []question           // they wait for that
}

// New returns a Keeper.
func New(o Options) *Keeper {
	if o.Limits == (alert.Limits{}) {
		o.Limits = alert.DefaultLimits
	}
	if o.Shares == nil {
		o.Shares = alert.DefaultShares
	}
	one := func() chan struct{} { return make(chan struct{}, 1) }
	return &Keeper{
		o: o, records: store.NewAlerts(o.Bus), metrics: newMetrics(o.Metrics), book: alert.NewBook(o.Node, o.Limits), peers: map[string]bool{},
		waiters: map[string][]request{}, requests: make(chan request, mostRequests), wake: one(), known: one(), reread: one(), trim: one(), prune: one(),
		started: time.Now(),
	}
}

// Start subscribes, and works in tasks until ctx ends.
func (k *Keeper) Start(ctx context.Context, tasks *sync.WaitGroup) error {
	journal := store.NewAlertJournal(k.o.Data)
	recalled := k.recall(journal)
	outages, err := k.o.Bus.SubscribeOutages(func(c bus.Committed) {
		if c.AlertID() != "" {
			k.change(func(now time.Time) { k.book.Logged(&c.Outage, c.Seq, now) })
		}
	})
	if err != nil {
		return fmt.Errorf("alerts: %w", err)
	}
	remarks, err := k.o.Bus.SubscribeRemarks(func(r events.Remark) {
		if r.AlertID() != "" {
			k.change(func(now time.Time) { k.book.Remarked(&r, now) })
		}
	})
	if err != nil {
		outages.Stop()
		return fmt.Errorf("alerts: %w", err)
	}
	reports, err := k.records.Serve(func(b store.AlertBatch, answer func(store.AlertReceipt)) {
		if b.Question != nil {
			k.answer(*b.Question, answer)
			return
		}
		select {
		case k.requests <- request{AlertBatch: b, answer: answer, at: time.Now()}:
		case <-ctx.Done():
		}
	})
	if err != nil {
		outages.Stop()
		remarks.Stop()
		return fmt.Errorf("alerts: %w", err)
	}
	tasks.Go(func() {
		defer outages.Stop()
		defer remarks.Stop()
		defer reports.Stop()
		defer journal.Close()
		k.receive(ctx, journal, recalled)
	})
	for _, run := range []func(context.Context){k.work, k.tick, k.follow, k.pruneHistory} {
		tasks.Go(func() { run(ctx) })
	}
	return nil
}

// Read takes the last events of checks, whenever the arbiter has read the log: at least those that are new.
func (k *Keeper) Read(last map[events.Check]bus.Committed) {
	for check, c := range last {
		if check.AlertID() != "" {
			k.change(func(now time.Time) { k.book.Logged(&c.Outage, c.Seq, now) })
		}
	}
	signal(k.reread)
}

// Configure takes the files in inbound.d and alert.d.
func (k *Keeper) Configure(c events.Catalog) {
	k.locked(func(time.Time) { k.book.Configure(c) })
}

// Majority records whether there is one.
func (k *Keeper) Majority(there bool) { k.majority.Store(there) }

// WaitingSince returns since when the oldest accepted alert has waited to be committed, by Options.Clock, or the zero time if none waits. It is
// also zero while alerts can't be committed: that is no backlog. The answer is up to a second old. It never waits for the alerts.
func (k *Keeper) WaitingSince() time.Time {
	if since := k.waiting.Load(); since != nil {
		return *since
	}
	return time.Time{}
}

// Peer records whether a node is up and has an arbiter. It never waits for the alerts.
func (k *Keeper) Peer(node string, arbiter bool) {
	k.peersMu.Lock()
	defer k.peersMu.Unlock()
	if node != k.o.Node && (arbiter || k.peers[node]) {
		k.peers[node] = arbiter
	}
}

// meetPeers gives the book the other nodes, and returns how many of them have an arbiter. The caller holds the lock.
func (k *Keeper) meetPeers(now time.Time) (arbiters int) {
	k.peersMu.Lock()
	defer k.peersMu.Unlock()
	for node, arbiter := range k.peers {
		k.book.Peer(node, arbiter, now)
		if arbiter {
			arbiters++
		}
	}
	return arbiters
}

// Outages returns the events that opened the present outages of alerts. Nobody may change them.
func (k *Keeper) Outages() (all []*events.Outage) {
	k.locked(func(time.Time) { all = k.book.Outages() })
	return all
}

func (k *Keeper) locked(do func(now time.Time)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	do(k.o.Clock.Now().Round(0))
}

// change changes the book, and has its jobs done.
func (k *Keeper) change(do func(now time.Time)) {
	k.locked(do)
	signal(k.wake)
	signal(k.known)
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// await waits for a signal. It returns false if ctx ends.
func await[T any](ctx context.Context, c <-chan T) bool {
	select {
	case <-c:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
