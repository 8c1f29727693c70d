// Package uplink watches whether a node reaches the Internet, so that it blames no host for its own network. Package proof decides; this one
// has the clock, the network and the file.
//
// A failure waits for its proof, which usually takes one query to a resolver. With a dead resolver it takes a quarter of a second more for
// each address that is tried. Only on a slower connection does a vote wait longer than a second, and lookLimit at most. An abstention may take that long, too.
package uplink

import (
	"context"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/uplink/proof"
)

// urgentAfter is how long a node is offline before that is a problem.
const urgentAfter = time.Minute

// Options of a Watch. Network and Parents are needed.
type Options struct {
	Network  Network
	Parents  func(host string) []events.Check // see proof.New
	Data     string                           // the data folder; empty: nothing is stored
	Problems problem.Reporter                 // may be nil
	Log      zerolog.Logger
}

// Watch is safe for concurrent use. A nil pointer lets every try count.
type Watch struct {
	o     Options
	tasks sync.WaitGroup

	mu      sync.Mutex // guards what follows
	state   *proof.State
	changed chan struct{} // closed and replaced when a look has a result
	offline time.Time     // since when; zero: the node is online
	closed  bool          // no task may begin any more
	busy    bool          // names are looked up, or the file is written
	saved   int           // State.Changes when the file was written
	savedAt time.Time
}

// New returns a Watch that knows what the previous process has stored.
func New(o Options) *Watch {
	w := &Watch{o: o, changed: make(chan struct{})}
	w.state = proof.New(w.load(), o.Parents, time.Now())
	w.state.SetOwn(o.Network.Own())
	return w
}

// Begin must be called when a try begins, and the result when it has ended.
func (w *Watch) Begin(ctx context.Context, run events.Run) (ended func()) {
	if w == nil {
		return func() {}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.state.IsOutside(run.Check) {
		return func() {}
	}
	halfTime := time.AfterFunc(run.Timeout.Duration()/2, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.start(ctx, w.state.Hangs(time.Now()))
	})
	return func() { halfTime.Stop() }
}

// Judge returns whether a try counts. It waits for the proof, and returns proof.Unproven only if ctx has ended.
func (w *Watch) Judge(ctx context.Context, t proof.Try) proof.Verdict {
	if w == nil {
		return proof.Counts
	}
	w.mu.Lock()
	w.state.Learn(t)
	w.mu.Unlock()
	for {
		w.mu.Lock()
		verdict, look := w.state.Judge(t, time.Now())
		w.start(ctx, look)
		changed := w.changed
		w.mu.Unlock()
		if verdict != proof.Unproven {
			return verdict
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return proof.Unproven
		}
	}
}

// IsOffline reports whether the node doesn't reach the Internet, although its checks need that.
func (w *Watch) IsOffline() bool {
	if w == nil {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.state.IsOffline()
}

// Tick begins what is due. Call it every second.
func (w *Watch) Tick(ctx context.Context) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	w.start(ctx, w.state.Tick(now))
	w.startChores(ctx, now)
	w.report(now)
}

// Close waits for the tasks, whose contexts must have ended, and stores what is new.
func (w *Watch) Close() {
	if w == nil {
		return
	}
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	w.tasks.Wait()
	w.save()
}

// record changes the state, and wakes the tries that wait.
func (w *Watch) record(change func(*proof.State)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change(w.state)
	close(w.changed)
	w.changed = make(chan struct{})
}

// report logs a change, and reports the problem. The caller holds the lock.
func (w *Watch) report(now time.Time) {
	switch isOffline, wasOffline := w.state.IsOffline(), !w.offline.IsZero(); {
	case isOffline && !wasOffline:
		w.offline = now
		w.o.Log.Warn().Msg("this node doesn't reach the Internet, and abstains from the checks of hosts there")
	case wasOffline && !isOffline:
		w.o.Log.Info().Msgf("this node is no longer offline, after %s", events.Span(now.Sub(w.offline)))
		w.offline = time.Time{}
	}
	switch {
	case w.o.Problems == nil:
	case w.offline.IsZero():
		w.o.Problems.Resolve(problem.KindOffline)
	case now.Sub(w.offline) >= urgentAfter:
		w.o.Problems.Report(problem.KindOffline, problem.New(problem.NodeOffline, events.Problem{
			Urgent: true, Since: w.offline,
			Text:   "this node doesn't reach the Internet, so it can't tell whether hosts there are up",
			Remedy: events.TroubleKey{Kind: events.TroubleOffline}.Remedy(events.RoleUnknown),
		}))
	}
}
