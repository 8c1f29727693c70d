package causes

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

var (
	web, ping     = events.Check{Host: "www.example.com", Test: "https"}, events.Check{Host: "www.example.com", Test: "ping"}
	nodes         = []string{"fra", "nyc", "tokyo"}
	host          = netip.MustParseAddr("192.0.2.7")
	gateway, last = netip.MustParseAddr("203.0.113.1"), netip.MustParseAddr("192.0.2.1")
)

// world has arbiters that get the same inputs, and share a log and a store. Its time is that of synctest.
type world struct {
	apart    string              // the node for which the name has another address
	behind   time.Duration       // the nodes' clocks
	alter    func(*events.Probe) // changes each probe, unless it is nil
	reply    string              // of each run that fails
	t        *testing.T
	defs     []events.Definition
	arbiters []*arbiter
	log      []round.Committed
	results  int

	mu            sync.Mutex
	records       map[string]record
	reads, writes int
	prunes        int
	broken        bool
}

type record struct {
	revision
	seq uint64
}

type arbiter struct {
	mu    sync.Mutex
	state *round.State
	book  *Book
	stop  func()
}

// play runs a story with three arbiters, while all checks work.
func play(t *testing.T, checks []events.Check, story func(*world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, records: map[string]record{}}
		for _, c := range slices.SortedFunc(slices.Values(checks), events.Check.Compare) {
			run := events.Run{Check: c, Plugin: "any", Timeout: events.Millis(10 * time.Second)}
			w.defs = append(w.defs, events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 2})
		}
		w.start(3)
		defer w.start(0)
		for _, c := range checks[:min(len(checks), 2)] {
			w.report(c, "", nodes...)
		}
		w.wait(time.Minute)
		story(w)
	})
}

// start replaces the arbiters with new ones, which know only the log.
func (w *world) start(n int) {
	for _, a := range w.arbiters {
		a.stop()
	}
	w.arbiters = nil
	for i := range n {
		ctx, stop := context.WithCancel(w.t.Context())
		a := &arbiter{state: round.New(nodes[i]), stop: stop}
		a.book, w.arbiters = New(a.state), append(w.arbiters, a)
		go a.book.Run(ctx, w, a.do, zerolog.Nop())
	}
	for _, c := range w.log {
		w.apply(c)
	}
	w.apply(round.CatalogChanged{Checks: w.defs})
	for _, node := range nodes {
		w.apply(round.NodePresent{Presence: &events.Presence{Node: node, Site: node, Plugins: []string{"any"}}})
	}
}

func (a *arbiter) do(ctx context.Context, f func()) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if ctx.Err() == nil {
		f()
	}
	return ctx.Err()
}

func (w *world) each(f func(*arbiter)) {
	for _, a := range w.arbiters {
		_ = a.do(context.Background(), func() { f(a) })
	}
}

// apply gives an input to all arbiters, and commits the first proposal.
func (w *world) apply(in round.Input) {
	var proposed *events.Outage
	w.each(func(a *arbiter) {
		decisions := round.Apply(a.state, in, time.Now())
		if in, ok := in.(round.Arrived); ok {
			a.book.Result(in.Result, time.Now())
		}
		for _, d := range decisions {
			if a.book.Decided(d); proposed == nil && d.Try == 1 && d.Kind != round.Uncommitted {
				proposed = d.Outage
			}
		}
	})
	if proposed != nil {
		w.log = append(w.log, round.Committed{Outage: proposed, Seq: uint64(len(w.log) + 1)})
		w.apply(w.log[len(w.log)-1])
	}
}

func (w *world) wait(d time.Duration) {
	sleep.For(context.Background(), d)
	w.apply(round.Tick{})
	w.each(func(a *arbiter) { a.book.Sweep(time.Now()) })
	synctest.Wait()
}

// report has nodes report a run that ends now. Without a fault it worked.
func (w *world) report(c events.Check, fault events.Fault, from ...string) {
	for _, node := range from {
		w.results++
		took := events.Millis(time.Duration(1+w.results%50) * time.Millisecond)
		p := &events.Probe{Address: host, Port: 443, Connect: took, Fault: fault}
		r := &events.Result{ID: fmt.Sprint(w.results), Node: node, Site: node, Check: c, Status: events.Fail, Elapsed: took, Probe: p}
		r.Started = time.Now().Add(-took.Duration() - w.behind)
		switch fault {
		case "":
			r.Status = events.OK
		case events.FaultNoName:
			p.Failed, p.Address = events.PhaseName, netip.Addr{}
		case events.FaultClosed, events.FaultWrong:
			p.Failed = events.PhaseAnswer
		default:
			p.Failed = events.PhaseConnect
		}
		if fault != "" {
			r.Reply = w.reply
		}
		if node == w.apart {
			p.Address = host.Next()
		}
		if c == ping {
			p.Port, p.Transport = 0, events.TransportICMP
		}
		if w.alter != nil {
			w.alter(p)
		}
		w.apply(round.Arrived{Result: r})
	}
}

// runs is report, 20 s later and with time for the arbiters to write.
func (w *world) runs(c events.Check, fault events.Fault, from ...string) {
	w.wait(15 * time.Second)
	w.report(c, fault, from...)
	w.wait(5 * time.Second)
}

// trace has nodes report a trace that passes the first routers of the usual path. The host used to answer pings.
func (w *world) trace(c events.Check, end events.TraceEnd, routers int, from ...string) {
	w.results++
	usual := []events.Hop{{Address: gateway, Took: events.Millis(w.results)}, {Address: last}}
	for _, node := range from {
		t := events.Trace{
			Node: node, Check: c, Time: time.Now().Add(-w.behind), Address: host, Port: 443, Hops: usual[:routers], End: end, Echo: events.EchoSilent,
			Usual: &events.Usual{Hops: usual, Echo: events.EchoAnswered},
		}
		if end == events.TraceRefused {
			t.Echo = events.EchoAnswered
		}
		w.each(func(a *arbiter) { a.book.Trace(t, time.Now()) })
	}
}

// shown returns what a reader shows about the first outage of a check, or else about its failure for one node.
func (w *world) shown(c events.Check) (text string, traces []events.Trace) {
	d := cause.Diagnosis{}
	if i := slices.IndexFunc(w.log, func(e round.Committed) bool { return e.Outage.Check == c }); i >= 0 {
		d.Outage, d.Where = w.log[i].Outage.Outage, w.log[i].Outage.Where
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if r, ok := w.records[c.String()+d.Outage]; ok {
		d = r.Diagnosis
	}
	if d.Where == nil {
		return "", d.Traces
	}
	return d.Where.Text, d.Traces
}

func (w *world) want(text string, traces int) {
	w.t.Helper()
	if got, all := w.shown(web); got != text || len(all) != traces {
		w.t.Fatalf("got %q with %d traces, want %q with %d", got, len(all), text, traces)
	}
}

func (w *world) count(n *int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return *n
}

func (w *world) wantEmptyBooks() {
	w.t.Helper()
	w.each(func(a *arbiter) {
		if b := a.book; b.files != nil || b.queue != nil || b.traced != 0 {
			w.t.Errorf("a book has %d files, %d in its queue and %d with traces", len(b.files), len(b.queue), b.traced)
		}
	})
}

func (w *world) Get(_ context.Context, c events.Check, outage string) (cause.Diagnosis, uint64, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reads++
	r := w.records[c.String()+outage]
	return r.Diagnosis, r.seq, nil
}

func (w *world) Put(_ context.Context, d cause.Diagnosis, last uint64, keep time.Duration) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch key := d.Check.String() + d.Outage; {
	case w.broken:
		return errors.New("no majority")
	case w.records[key].seq != last:
		return bus.ErrConflict
	case keep <= 0 && d.Outage == "": // That of an outage goes with its rounds.
		w.t.Errorf("the diagnosis of %s would be kept for ever", d.Check)
		return nil
	default:
		w.writes++
		w.records[key] = record{revision{d, keep}, uint64(w.writes)}
		return nil
	}
}

func (w *world) Prune(context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.prunes++
	return nil
}
