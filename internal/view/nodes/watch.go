package nodes

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	lookWait = 10 * time.Second
	// A watch looks again after so long, although it has heard of no change.
	whileOlder = 5 * time.Second // there is an older node, or the last look has failed
	otherwise  = 5 * time.Minute
)

// Watch stores the format of each node for the time when it is down, and the names of the remote probers for a restore. It reports nodes
// that are too old.
type Watch struct {
	bus      *bus.Bus
	problems problem.Reporter
	due      chan struct{}
	reported map[string]events.Problem // by node

	mu    sync.Mutex
	heard map[string]int // the format in each node's last presence
	nodes []Node
}

// NewWatch returns a watch. Problems may be nil.
func NewWatch(b *bus.Bus, problems problem.Reporter) *Watch {
	return &Watch{bus: b, problems: problems, due: make(chan struct{}, 1), heard: map[string]int{}}
}

// HandlePresence makes the watch look again if a node is new, or has another format.
func (w *Watch) HandlePresence(p events.Presence) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if format, ok := w.heard[p.Node]; !ok || format != p.Format {
		w.heard[p.Node] = p.Format
		w.again()
	}
}

// Stamped returns a copy of an event that opens an outage, with the oldest format among the nodes (events.Outage.Format). It returns
// other events, and nil, as they are. A nil watch knows no older node.
func (w *Watch) Stamped(o *events.Outage) *events.Outage {
	if o == nil || o.Event != events.Opened {
		return o
	}
	stamped := *o
	stamped.Format = w.Oldest()
	return &stamped
}

// Oldest returns the oldest format among the nodes, without the remote probers. Until the first look has worked, the presences count.
func (w *Watch) Oldest() int {
	format := events.Format
	if w == nil {
		return format
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range w.nodes {
		if !n.Prober {
			format = min(format, n.Format)
		}
	}
	if w.nodes == nil {
		for _, said := range w.heard {
			format = min(format, cmp.Or(said, unsaid))
		}
	}
	return format
}

// again makes the watch look again.
func (w *Watch) again() {
	select {
	case w.due <- struct{}{}:
	default:
	}
}

// Run works until ctx ends.
func (w *Watch) Run(ctx context.Context) error {
	w.bus.OnReconnect(w.again)
	for {
		pause := otherwise
		if calm := w.look(ctx); !calm {
			pause = whileOlder
		}
		select {
		case <-ctx.Done():
			return nil
		case <-w.due:
		case <-time.After(pause):
		}
	}
}

// look reports whether it has worked, and has found no older node. What can't be read stays as it was reported.
func (w *Watch) look(ctx context.Context) (calm bool) {
	ctx, stop := context.WithTimeout(ctx, lookWait)
	defer stop()
	s, err := look(ctx, w.bus)
	if err != nil {
		return false
	}
	all := s.nodes()
	w.mu.Lock()
	w.nodes = all
	w.mu.Unlock()
	up := slices.DeleteFunc(slices.Clone(all), func(n Node) bool { return n.Down })
	calm = !slices.ContainsFunc(all, func(n Node) bool { return n.Format < events.Format })
	w.report(tooOld(all))
	for _, n := range up {
		if s.formats[n.Name] != n.Format && store.NewFormats(w.bus).Put(ctx, n.Name, n.Format) != nil {
			return false
		}
	}
	err = store.NewProbers(w.bus).Change(ctx, s.probers)
	return calm && err == nil
}

func (w *Watch) report(now map[string]events.Problem) {
	if w.problems == nil {
		return
	}
	for node := range w.reported {
		if _, still := now[node]; !still {
			w.problems.Resolve("upgrade " + node)
		}
	}
	for node, p := range now {
		w.problems.Report("upgrade "+node, p)
	}
	w.reported = now
}
