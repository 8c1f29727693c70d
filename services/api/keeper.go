package api

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// answerWait is how long a verdict waits for the other nodes.
	answerWait = 2 * time.Second
	// retryAfter is the pause before something that failed is tried again.
	retryAfter = 2 * time.Second
	// staleFor is how long after a pause a request may be from before its end.
	staleFor = 3 * time.Second
	// hangUpWait is how long the server may take to notice that a client has closed its connection.
	hangUpWait = 250 * time.Millisecond
)

// Options of a Keeper. All but Off, Entrance, Log and Metrics are needed.
type Options struct {
	Bus       *bus.Bus
	Node      string
	Data      string      // the folder of the journal
	Off       func() bool // reports whether the node has no address for beats
	Entrance  func() beat.Entrance
	Secret    func(events.Catalog) (events.SecretValue, error)
	Reachable func() bool // reports whether jobs and other nodes can reach the node
	Now       func() time.Time
	Problems  problem.Reporter
	Log       zerolog.Logger
	Metrics   prometheus.Registerer
}

// Keeper receives beats and keeps the node's book of them. It runs once.
type Keeper struct {
	o       Options
	beats   store.Beats
	metrics metrics
	setup   atomic.Pointer[setup] // nil: the configuration isn't known yet
	needed  chan struct{}         // closed when there is a heartbeat check; until then the keeper is idle
	ready   chan struct{}         // closed after the first attempt to read the open outages
	wake    chan struct{}         // there are lines to write
	unsent  chan struct{}         // there are notes for the history
	listens atomic.Bool           // as of the last tick

	mu      sync.Mutex // guards what follows
	book    *beat.Book
	excuses *cover.Excuses
	alerted map[events.Check]time.Time // when a check last got an ordinary alert
	batch   *batch                     // waits for the journal; nil: the keeper doesn't run
	backlog backlog
	ticked  time.Time // when the book was last told whether the node listens
	resumed time.Time // the first tick after a pause
	outages bool      // the book has the open outages
}

// New returns a Keeper.
func New(o Options) *Keeper {
	if o.Off == nil {
		o.Off = func() bool { return false }
	}
	k := &Keeper{
		excuses: cover.NewExcuses(), alerted: map[events.Check]time.Time{},
		o: o, beats: store.NewBeats(o.Bus), metrics: newMetrics(o.Metrics), book: beat.NewBook(o.Node, o.Off()),
		needed: make(chan struct{}), ready: make(chan struct{}), wake: make(chan struct{}, 1), unsent: make(chan struct{}, 1),
	}
	k.book.SetExcuses(k.excuses.Find)
	return k
}

// now returns the time without the monotonic clock, which other nodes and the journal don't have.
func (k *Keeper) now() time.Time { return k.o.Now().Round(0) }

// Run works until ctx ends.
func (k *Keeper) Run(ctx context.Context) error {
	journal := store.NewJournal(k.o.Data)
	defer journal.Close()
	complete := k.recall(journal)
	stop, err := k.beats.Serve(k.o.Node, k.merge, k.answer)
	if err != nil {
		return err
	}
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var all sync.WaitGroup
	all.Go(func() { cancel(k.followCatalog(ctx)) })
	all.Go(func() {
		select {
		case <-k.needed:
		case <-ctx.Done():
			return
		}
		all.Go(func() { k.sendBacklog(ctx) })
		all.Go(func() { k.followForgotten(ctx) })
		if !complete {
			all.Go(func() { k.readHistory(ctx) })
		}
		cancel(k.followCluster(ctx))
	})
	k.write(ctx, journal)
	all.Wait()
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

func (k *Keeper) locked(do func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	do()
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// await waits for a signal, or with retry for retryAfter at most. It returns false if ctx ends.
func await(ctx context.Context, c <-chan struct{}, retry bool) bool {
	var timer <-chan time.Time
	if retry {
		timer = time.After(retryAfter)
	}
	select {
	case <-c:
	case <-timer:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// abandoned reports whether a request has waited in a socket while this process was paused, and its client has given up. Such a beat would
// count as new: an old start would wait for an end that another node got long ago, and an old success would end an outage.
func (k *Keeper) abandoned(request context.Context) bool {
	paused := false
	k.locked(func() { paused = k.pausedAt(k.now()) || k.now().Sub(k.resumed).Abs() < staleFor })
	if !paused {
		return false
	}
	select {
	case <-time.After(hangUpWait):
		return false
	case <-request.Done():
		k.locked(func() { k.book.Tick(false, k.now()) })
		return true
	}
}

func (k *Keeper) pausedAt(now time.Time) bool {
	return !k.ticked.IsZero() && now.Sub(k.ticked) > beat.Pause
}

// receive stores a beat that has arrived at this node, and returns when it is on the disk.
func (k *Keeper) receive(c events.Check, b beat.Beat, text string) error {
	k.mu.Lock()
	pending := k.batch
	if pending == nil || len(pending.lines) >= maxBatch {
		k.book.Tick(false, k.now())
		k.mu.Unlock()
		return errors.New("this node is stopping, or its disk is too slow")
	}
	n := k.book.Receive(c, b, k.now())
	n.Text = text
	k.keep(n, true)
	turned := k.book.Turned(c, k.now())
	k.mu.Unlock()
	_ = k.beats.Tell(k.o.Node, n) // Nodes that miss it ask before they vote.
	if turned {
		k.runNow(c)
	}
	<-pending.done
	return pending.err
}

// merge adds what another node knows.
func (k *Keeper) merge(n beat.Note) {
	turned := false
	k.locked(func() { turned = k.learn(n) && k.book.Turned(n.Check, k.now()) })
	if turned {
		k.runNow(n.Check)
	}
}

// learn adds a note to the book, and reports whether it was news. The caller holds the lock.
func (k *Keeper) learn(n beat.Note) bool {
	n, news := k.book.Merge(n, k.now())
	if news {
		k.keep(n, false)
	}
	return news
}

func (k *Keeper) answer(c events.Check) (a beat.Answer) {
	k.locked(func() { a = k.book.Answer(c, k.now()) })
	if k.o.Entrance != nil {
		a.Entrance = k.o.Entrance()
	}
	return a
}

// runNow has this node's prober run a check at once, so that a beat that changes its state starts a round.
func (k *Keeper) runNow(c events.Check) {
	s := k.setup.Load()
	if s == nil {
		return
	}
	if d, ok := s.catalog.Checks[c]; ok && d.LooksFrom(k.o.Node) {
		now := time.Now()
		id := fmt.Sprintf("%s@beat%d", events.JobID(c, k.o.Node, now), now.Nanosecond())
		job := events.Job{ID: id, Node: k.o.Node, Run: d.Run, Interval: d.Interval, Due: now, Owner: jobOwner(s.catalog.Checks, &d)}
		_ = k.o.Bus.Publish(&job) // The next regular job follows.
	}
}

// jobOwner returns the owner that the scheduler's jobs name for a check: none if one folder has all checks.
func jobOwner(all map[events.Check]events.Definition, d *events.Definition) string {
	for _, other := range all {
		if other.Stored() || other.From != d.From {
			return d.Owner()
		}
	}
	return ""
}

// Judge is the plugin of heartbeat checks. It sets only what a beat.Verdict has.
func (k *Keeper) Judge(ctx context.Context, run events.Run) events.Result {
	ctx, stop := context.WithTimeout(ctx, min(answerWait, run.Timeout.Duration()*3/4))
	defer stop()
	v := k.judge(ctx, run.Check)
	return events.Result{Status: v.Status, Output: v.Output, Perf: v.Perf, AwaitsBeat: v.AwaitsBeat}
}

func (k *Keeper) judge(ctx context.Context, c events.Check) (v beat.Verdict) {
	select {
	case <-k.ready:
	case <-ctx.Done():
		return beat.Verdict{Status: events.Unknown, Output: "this node hasn't read the configuration and the open outages yet"}
	}
	if why := k.setup.Load().unusable[c]; why != "" {
		return beat.Verdict{Status: events.Unknown, Output: why}
	}
	var own beat.Answer
	var awaited []string
	final := false
	k.locked(func() {
		if v, final = k.book.Look(c, k.now()); !final {
			own, awaited = k.book.Answer(c, k.now()), k.book.Awaited(k.now())
		}
	})
	if final {
		return v
	}
	asked := k.now() // The answers say nothing about the time after it.
	answers := k.beats.Exchange(ctx, own, awaited)
	var judged beat.Note
	found := func() bool { return judged.Hung.To.Equal(asked) || judged.Late.To.Equal(asked) }
	k.locked(func() {
		for _, a := range answers {
			k.learn(a.Note)
		}
		if v = k.book.Judge(c, answers, asked); v.Status == events.Warning && !k.outages { // It counts as up, so it could end an outage.
			v.Status, v.Output = events.Unknown, v.Output+"; this node can't read whether the check has an outage"
		}
		judged = k.book.Answer(c, k.now()).Note
		if found() {
			k.keep(judged, false)
		}
	})
	if found() { // Only this node knows it, and the others are about to vote.
		k.beats.Exchange(ctx, beat.Answer{Node: k.o.Node, Note: judged}, awaited)
	}
	return v
}
