package arbiter

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// runningArbiter is an arbiter under test, and its log.
type runningArbiter struct {
	*Arbiter
	t    *testing.T
	logs *testkit.Log
	stop func() // waits until Run has returned
}

func startArbiter(t *testing.T, b *bus.Bus, node string) *runningArbiter {
	t.Helper()
	return startWith(t, Options{Bus: b, Node: node})
}

// startWith starts an arbiter after prepare has changed it. On the real clock, it has short graces.
func startWith(t *testing.T, o Options, prepare ...func(*Arbiter)) *runningArbiter {
	t.Helper()
	logs, node := &testkit.Log{}, o.Node
	o.Log = zerolog.New(logs)
	if !testrun.InFakeTime() {
		o.Rules = trouble.RulesFor(time.Second)
	}
	a, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range prepare {
		f(a)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- a.Run(ctx) }()
	var once sync.Once
	r := &runningArbiter{Arbiter: a, t: t, logs: logs, stop: func() {
		once.Do(func() {
			cancel()
			if err := <-done; err != nil {
				t.Errorf("arbiter %s: %v", node, err)
			}
		})
	}}
	t.Cleanup(func() {
		r.stop()
		if t.Failed() {
			t.Logf("log of arbiter %s:\n%s", node, logs)
		}
	})
	return r
}

// view returns the arbiter's view of a check; the zero View if it doesn't know the check.
func (a *runningArbiter) view(c events.Check) round.View {
	a.t.Helper()
	ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
	defer stop()
	var v round.View
	if err := a.do(ctx, func() { v, _ = viewOf(a.state, c) }); err != nil {
		a.t.Fatal(err)
	}
	return v
}

func (a *runningArbiter) logged(part string) bool { return strings.Contains(a.logs.String(), part) }

// lab is a bus with a stand-in for the prober on each member.
type lab struct {
	t       *testing.T
	cluster *bustest.Cluster
	probers []*standIn
}

// newLab starts n stand-ins on the members of the cluster, one by one.
func newLab(t *testing.T, c *bustest.Cluster, n int) *lab {
	l := &lab{t: t, cluster: c}
	for i := range n {
		l.probers = append(l.probers, startStandIn(t, c.Bus(i%c.Len()), fmt.Sprintf("p%d", i)))
	}
	return l
}

// configure adds a check to the configuration, and makes all stand-ins report it up.
func (l *lab) configure(host string, agree int) events.Check {
	l.t.Helper()
	return l.configureCheck(events.Check{Host: host, Test: "ssh"}, agree)
}

func (l *lab) configureCheck(c events.Check, agree int) events.Check {
	l.t.Helper()
	d := events.Definition{
		Check: c, Plugin: "ssh", Timeout: events.Millis(2 * time.Second),
		Interval: events.Millis(time.Second), Agree: agree, Edited: time.Now(),
	}
	put := events.Contribution{Node: "p0", Checks: []events.Definition{d}, Time: time.Now()}
	testkit.Eventually(l.t, "the configuration can be written", func() bool { // An earlier test may have cut the links.
		ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
		defer stop()
		return l.cluster.Bus(0).PutContribution(ctx, put) == nil
	})
	for _, p := range l.probers {
		p.see(c, events.OK)
	}
	return c
}

// all sets what every stand-in reports.
func (l *lab) all(c events.Check, s events.Status) {
	for _, p := range l.probers {
		p.see(c, s)
	}
}

// history returns the events of a check in the log, oldest first.
func history(t *testing.T, b *bus.Bus, c events.Check) []bus.Committed {
	t.Helper()
	ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
	defer stop()
	var out []bus.Committed
	err := b.Outages(ctx, time.Time{}, func(o bus.Committed) error {
		if o.Check == c {
			out = append(out, o)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// wantEvents fails unless the log has exactly these events of the check. The copy that answers may lag behind for a moment.
func wantEvents(t *testing.T, b *bus.Bus, c events.Check, want ...events.Event) (all []bus.Committed) {
	t.Helper()
	var got []events.Event
	testkit.Eventually(t, "the log has the events", func() bool { // A copy may be behind.
		all, got = history(t, b, c), nil
		for _, o := range all {
			got = append(got, o.Event)
		}
		return len(got) >= len(want)
	})
	if !slices.Equal(got, want) {
		t.Fatalf("the log says %v of %s, want %v", got, c, want)
	}
	return all
}

func lastIs(b *bus.Bus, c events.Check, want events.Event) func() bool {
	return func() bool {
		ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
		defer stop()
		o, err := b.LastOutage(ctx, c)
		return err == nil && o.Event == want
	}
}

func nothingIn(t *testing.T, b *bus.Bus, c events.Check) {
	t.Helper()
	ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
	defer stop()
	if o, err := b.LastOutage(ctx, c); !errors.Is(err, bus.ErrNotFound) {
		t.Fatalf("the log has %v (%v), want nothing", o.Outage, err)
	}
}

// standIn behaves on the bus like a prober: it announces itself, publishes routine results, and answers confirmations with the
// results that the test has set.
type standIn struct {
	bus  *bus.Bus
	name string
	stop func()

	routine atomic.Bool                  // it runs checks without being asked
	probe   atomic.Pointer[events.Probe] // of its results that fail

	mu   sync.Mutex
	sees map[events.Check]events.Status
	runs int
}

func startStandIn(t *testing.T, b *bus.Bus, name string) *standIn {
	t.Helper()
	p := &standIn{bus: b, name: name, sees: map[events.Check]events.Status{}}
	p.routine.Store(true)
	sub, err := bus.Subscribe(b, events.AllConfirm, func(c events.Confirmation) {
		if slices.Contains(c.Nodes, name) {
			p.publish(c.Check, c.ID)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() { p.run(ctx) })
	var once sync.Once
	p.stop = func() {
		once.Do(func() {
			sub.Stop()
			cancel()
			done.Wait()
		})
	}
	t.Cleanup(p.stop)
	return p
}

// run announces the stand-in twice a second, and runs all checks five times a second.
func (p *standIn) run(ctx context.Context) {
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		_ = p.bus.Publish(&events.Presence{Node: p.name, Site: p.name, Instance: "1", Plugins: []string{"ssh"}})
		p.mu.Lock()
		checks := slices.Collect(maps.Keys(p.sees))
		p.mu.Unlock()
		for _, c := range checks {
			if p.routine.Load() {
				p.publish(c, "")
			}
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

func (p *standIn) see(c events.Check, s events.Status) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sees[c] = s
}

// forget stops running a check, so that tests that share a bus don't disturb each other.
func (p *standIn) forget(c events.Check) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.sees, c)
}

func (p *standIn) publish(c events.Check, confirms string) {
	p.mu.Lock()
	s, ok := p.sees[c]
	p.runs++
	r := &events.Result{
		ID: fmt.Sprintf("%s-%d-%d", p.name, time.Now().UnixNano(), p.runs), Confirms: confirms, Node: p.name, Site: p.name,
		Check: c, Status: s, Output: "seen by " + p.name, Started: time.Now(),
	}
	p.mu.Unlock()
	if s == events.Fail {
		r.Probe = p.probe.Load()
	}
	if confirms != "" {
		r.ID = events.ConfirmedID(confirms, p.name)
	}
	if ok {
		_ = p.bus.Publish(r) // While there is no connection, a prober can't publish either.
	}
}

// viewOf returns the view of one check; false if the check is unknown.
func viewOf(s *round.State, c events.Check) (round.View, bool) {
	for _, v := range round.Overview(s) {
		if v.Check == c {
			return v, true
		}
	}
	return round.View{}, false
}
