package dashboard

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Intervals and time limits of the watcher.
const (
	idleAfter   = 3 * time.Minute // without a request, until the board is dropped
	firstWait   = 4 * time.Second // for a page to wait for its data; then it says that more follows
	rereadEvery = 5 * time.Minute // even if no message was missed
	leaseEvery  = 10 * time.Second
	askEvery    = 5 * time.Second // for the nodes' problems
)

// watcher has a board only while somebody uses the page, because the board costs memory and CPU.
type watcher struct {
	bus    *bus.Bus
	now    func() time.Time
	log    zerolog.Logger
	wanted chan struct{}
	missed chan struct{} // the logs must be read again

	patience  time.Duration // firstWait
	diagnosed atomic.Uint64 // the sequence of the last diagnosis that was read

	mu    sync.Mutex
	nodes map[string]board.LastPresence // always up to date, so that the first page knows which nodes are up
	board *board.Board                  // nil: nobody uses the page
	full  chan struct{}                 // closed when the logs have been read for the first time
	used  time.Time
	since time.Time     // when the first request began to wait for full; zero: none has
	news  chan struct{} // closed, and replaced, when open pages should show a change at once
	last  time.Time     // when that happened last
}

func newWatcher(b *bus.Bus, now func() time.Time, log zerolog.Logger) *watcher {
	w := &watcher{bus: b, now: now, log: log, wanted: make(chan struct{}, 1), missed: make(chan struct{}, 1), news: make(chan struct{}), full: make(chan struct{}), nodes: map[string]board.LastPresence{}, patience: firstWait}
	b.OnReconnect(func() { poke(w.missed) })
	return w
}

func poke(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default: // a signal is pending already
	}
}

// withBoard calls f with the board. If nobody used the page for a while, it first waits for the board. f must not store the board.
// ready reports whether all logs have been read; before that, some data is missing.
func (w *watcher) withBoard(ctx context.Context, f func(*board.Board)) (ready bool) {
	w.mu.Lock()
	w.used = time.Now()
	if w.since.IsZero() {
		w.since = w.used
	}
	full, until := w.full, w.since.Add(w.patience)
	w.mu.Unlock()
	poke(w.wanted)
	wait := time.NewTimer(time.Until(until)) // Later requests don't wait for the full time again.
	defer wait.Stop()
	select {
	case <-full:
	case <-wait.C:
	case <-ctx.Done():
	}
	select { // If both were ready above, select chose one at random.
	case <-full:
		ready = true
	default:
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.board
	if b == nil {
		b = board.NewUnread()
	}
	f(b)
	return ready && !b.Unread()
}

// changed returns the time of the last important change, and a channel that is closed at the next. It counts as use of the page, so the
// board stays.
func (w *watcher) changed() (last time.Time, next <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.used = time.Now()
	return w.last, w.news
}

// run follows the bus whenever somebody uses the page, until ctx ends.
func (w *watcher) run(ctx context.Context) error {
	sub, err := bus.Subscribe(w.bus, events.AllPresence, w.recordPresence)
	if err != nil {
		return err
	}
	defer sub.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-w.wanted:
		}
		if w.idle() { // this request was answered before the last board was dropped
			continue
		}
		if err := w.follow(ctx); err != nil && ctx.Err() == nil {
			w.log.Warn().Err(err).Msg("the page can't follow the bus; it is tried again at the next request")
		}
		w.mu.Lock()
		w.board, w.full, w.since = nil, make(chan struct{}), time.Time{}
		w.mu.Unlock()
	}
}

// recordPresence stores that a node is up.
func (w *watcher) recordPresence(p events.Presence) {
	latest := board.LastPresence{Presence: p, Time: w.now()}
	w.mu.Lock()
	w.nodes[p.Node] = latest
	if len(w.nodes) > events.MaxVotes { // no cluster has as many
		clear(w.nodes)
	}
	w.mu.Unlock()
	w.update(func(b *board.Board) bool { return b.Presence(latest) })
}

// update changes the board, if there is one. If f reports news, open pages learn of it at once.
func (w *watcher) update(f func(*board.Board) (news bool)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.board != nil && f(w.board) {
		close(w.news)
		w.news, w.last = make(chan struct{}), w.now()
	}
}

// follow maintains a board until nobody has used the page for idleAfter, or ctx ends. It subscribes before it reads the logs, so that
// it misses nothing in between.
func (w *watcher) follow(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	var busy sync.WaitGroup
	defer busy.Wait()
	defer stop()
	w.mu.Lock()
	w.board = board.NewUnread()
	for _, h := range w.nodes {
		w.board.Presence(h)
	}
	w.mu.Unlock()
	known, once := make(chan struct{}), sync.Once{}
	busy.Go(func() {
		_ = w.bus.FollowCatalog(ctx, func(c events.Catalog) { // it ends with ctx only
			w.update(func(b *board.Board) bool { b.Catalog(c); return true })
			once.Do(func() { close(known) })
		})
	})
	subs, err := w.subscribe()
	defer func() {
		for _, s := range subs {
			s.Stop()
		}
	}()
	if err != nil {
		return err
	}
	asked := make(chan struct{})
	busy.Go(func() { w.askNodes(ctx, asked) }) // Their problems may say why the configuration can't be read.
	select {
	case <-known: // the board ignores results of unknown checks
	case <-ctx.Done():
		return nil
	}
	w.read(ctx)
	busy.Go(func() { w.followDiagnoses(ctx) })
	<-asked // The first page must show urgent problems, too.
	w.mu.Lock()
	close(w.full)
	w.mu.Unlock()
	w.refresh(ctx)
	return nil
}

// idle reports whether nobody has used the page for idleAfter.
func (w *watcher) idle() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.used) > idleAfter
}

// refresh reads the logs again, regularly and when messages may have been missed, until nobody uses the page any more.
func (w *watcher) refresh(ctx context.Context) {
	tick, reread := time.NewTicker(leaseEvery), time.NewTicker(rereadEvery)
	defer tick.Stop()
	defer reread.Stop()
	rest := w.readRecent(ctx, time.Time{})
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.missed:
			w.read(ctx)
			rest = w.readRecent(ctx, rest)
		case <-reread.C:
			w.read(ctx)
		case <-tick.C:
			if w.idle() {
				return
			}
			w.readLease(ctx)
			if !rest.IsZero() {
				rest = w.readRecent(ctx, rest)
			}
		}
	}
}
