package when

import (
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	noon    = time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	routers = []events.Hop{{Address: netip.MustParseAddr("203.0.113.1")}, {}, {Address: netip.MustParseAddr("2001:db8::1")}, {}}
	whole   = &events.Trace{End: events.TraceConnected, Echo: events.EchoAnswered, Hops: routers}
	broken  = &events.Trace{End: events.TraceSilent, Hops: routers[:3]}
	cut     = &events.Trace{End: events.TraceSilent, Hops: routers[:1]}
)

func runOf(n int) events.Run {
	return events.Run{Host: fmt.Sprint("host", n), Test: "https", Plugin: "https"}
}

func up(n int) *events.Probe {
	return &events.Probe{Address: netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}), Port: 443, Connect: events.Millis(time.Millisecond)}
}

func down(n int) *events.Probe {
	p := up(n)
	p.Failed, p.Fault = events.PhaseConnect, events.FaultTimeout
	return p
}

// world carries out the steps of a State. Each trace takes two seconds, and finds what the network is like at its start.
type world struct {
	State
	now       time.Time
	network   *events.Trace
	wake      time.Time
	under     map[*Job]*events.Trace
	started   []*Job
	published []events.Trace
	dropped   int
	most      int // traces at once
}

func newWorld() *world { return &world{now: noon, network: whole, under: map[*Job]*events.Trace{}} }

func (w *world) do(s Step) {
	for _, j := range s.Start {
		w.under[j] = w.network
	}
	if s.Wake > 0 {
		w.wake = w.now.Add(s.Wake)
	}
	w.started, w.published = append(w.started, s.Start...), append(w.published, s.Publish...)
	w.dropped, w.most = w.dropped+s.Dropped, max(w.most, len(w.under))
}

func (w *world) result(run events.Run, p *events.Probe) { w.do(w.Result(run, p, w.now)) }
func (w *world) ask(run events.Run)                     { w.do(w.Ask(run, w.now)) }

func (w *world) wait(d time.Duration) {
	for end := w.now.Add(d); w.now.Before(end); {
		if w.now = w.now.Add(time.Second); len(w.under) == 0 && w.wake.IsZero() {
			w.now = end
		}
		for j, found := range w.under {
			if w.now.Sub(j.began) >= 2*time.Second {
				delete(w.under, j)
				w.do(w.Done(j, found, w.now))
			}
		}
		if !w.wake.IsZero() && !w.now.Before(w.wake) {
			w.wake = time.Time{}
			w.do(w.Tick(w.now))
		}
	}
}

// healthy returns a world in which check 0 has its usual path, and nothing else has happened.
func healthy() *world {
	w := newWorld()
	w.result(runOf(0), up(0))
	w.wait(10 * time.Minute)
	w.started = nil
	return w
}

func (w *world) expect(t *testing.T, started, published int) {
	t.Helper()
	if len(w.started) != started || len(w.published) != published {
		t.Fatalf("%d traces started and %d were published, want %d and %d", len(w.started), len(w.published), started, published)
	}
}

func (w *world) starts(since time.Time) (all []string) {
	for _, j := range w.started {
		all = append(all, j.began.Sub(since).String())
	}
	return all
}

func TestAnUnreachedHostIsTracedAtGrowingIntervals(t *testing.T) {
	w := healthy()
	began := w.now
	for w.network = broken; w.now.Sub(began) < 3*time.Hour; w.wait(10 * time.Second) {
		w.result(runOf(0), down(0))
	}
	if got, want := fmt.Sprint(w.starts(began)), "[0s 20s 1m20s 4m20s 13m20s 40m20s 1h40m20s 2h40m20s]"; got != want {
		t.Errorf("traces after %s, want %s", got, want)
	}
	want := events.Trace{
		Check: runOf(0).Check, Time: began, Address: up(0).Address, Port: 443, Hops: broken.Hops, End: events.TraceSilent,
		Usual: &events.Usual{Time: noon, Hops: routers, Echo: events.EchoAnswered},
	}
	if !reflect.DeepEqual(w.published[0], want) || w.started[0].Routers != 4 {
		t.Errorf("%+v with %d usual routers, want %+v with 4", w.published[0], w.started[0].Routers, want)
	}
	w.started, w.published, w.network = nil, nil, whole
	w.result(runOf(0), up(0))
	w.wait(2 * time.Second)
	w.expect(t, 1, 0) // the usual path, after the recovery
	w.result(runOf(0), down(0))
	w.expect(t, 2, 0) // a new fault
}

// knowing returns a world in which some checks have their usual paths.
func knowing(checks int) *world {
	w := newWorld()
	for n := range checks {
		w.result(runOf(n), up(n))
		w.wait(time.Minute)
	}
	w.started = nil
	return w
}

// failing returns a world in which some checks that know their usual paths have just failed.
func failing(checks int, network *events.Trace) *world {
	w := knowing(checks)
	w.network = network
	w.fail(0, checks-1)
	return w
}

func TestARouterThatWasOutOfAnswersIsNotReported(t *testing.T) {
	w := failing(3, cut)
	began := w.now
	w.network = broken
	w.wait(time.Minute)
	w.expect(t, 6, 3)
	if got, want := fmt.Sprint(w.starts(began)[3:]), "[4s 8s 12s]"; got != want {
		t.Errorf("repetitions after %s, want each alone and after a rest: %s", got, want)
	}
	for _, got := range w.published {
		if len(got.Hops) != 3 {
			t.Errorf("published %+v", got)
		}
	}
}

func TestOneRepetitionServesAllHostsBehindARouter(t *testing.T) {
	w := failing(20, cut)
	w.wait(time.Minute)
	if len(w.published) != 20 || len(w.started) > 20+maxRunning || len(w.published[0].Hops) != 1 {
		t.Errorf("%d traces started and %d were published", len(w.started), len(w.published))
	}
}

func TestAHostThatAnswersPingsIsAskedEveryFewMinutes(t *testing.T) {
	w := failing(1, &events.Trace{End: events.TraceSilent, Echo: events.EchoAnswered, Hops: broken.Hops})
	for range 60 {
		w.wait(time.Minute)
		w.result(runOf(0), down(0))
	}
	if len(w.published) < 20 {
		t.Errorf("%d traces in an hour", len(w.published))
	}
}

func TestTheAddressThatWorkedLastIsTraced(t *testing.T) {
	w, p := healthy(), down(1)
	p.Others = []events.Attempt{{Address: up(0).Address, Failed: p.Failed, Fault: p.Fault}}
	if w.result(runOf(0), p); w.started[0].Address != up(0).Address {
		t.Errorf("traced %v", w.started[0].Address)
	}
}

func TestWhatIsNeverTraced(t *testing.T) {
	for name, change := range map[string]func(*events.Probe){
		"a proxy or a redirect": func(p *events.Probe) { p.Elsewhere = true },
		"loopback":              func(p *events.Probe) { p.Address = netip.MustParseAddr("127.0.0.2") },
		"mapped loopback":       func(p *events.Probe) { p.Address = netip.MustParseAddr("::ffff:127.0.0.1") },
		"IPv6 loopback":         func(p *events.Probe) { p.Address = netip.IPv6Loopback() },
		"link-local":            func(p *events.Probe) { p.Address = netip.MustParseAddr("fe80::1") },
		"multicast":             func(p *events.Probe) { p.Address = netip.MustParseAddr("224.0.0.1") },
	} {
		t.Run(name, func(t *testing.T) {
			w := healthy()
			for _, p := range []*events.Probe{up(0), down(0)} {
				change(p)
				w.result(runOf(0), p)
				w.ask(runOf(0))
			}
			w.expect(t, 0, 0)
		})
	}
}

func TestAConfirmationTracesToTheNodesOwnAddress(t *testing.T) {
	w := healthy()
	w.ask(runOf(0))
	w.ask(runOf(0)) // of another arbiter
	w.expect(t, 1, 0)
	w.wait(2 * time.Second)
	w.result(runOf(0), up(0))
	w.expect(t, 1, 1)
	if got := w.published[0]; got.Address != up(0).Address || len(got.Hops) != 3 || w.started[0].RoundTrip != time.Millisecond {
		t.Errorf("%+v by %+v", got, w.started[0])
	}
	for range 60 { // The check stays down for another node.
		w.wait(time.Minute)
		w.ask(runOf(0))
	}
	w.expect(t, 6, 6)
	w.wait(calmAfter)
	w.ask(runOf(0))
	w.expect(t, 7, 6)
}

func TestTheRunBesideATraceRepeatsItOnlyIfItGotThrough(t *testing.T) {
	for network, want := range map[*events.Trace]int{broken: 1, whole: 2} {
		w := healthy()
		w.network = network
		w.ask(runOf(0))
		w.wait(9 * time.Second)
		w.result(runOf(0), down(0))
		w.expect(t, want, 1)
	}
}

func TestAnEditedOrUnknownCheckIsTracedAfterItsRun(t *testing.T) {
	edited := runOf(0)
	edited.Args = []string{"-p", "8443"}
	for _, run := range []events.Run{edited, runOf(0).Restricted(), runOf(0).Restricted().WithSecrets([]string{"a"}), runOf(1)} {
		w := healthy()
		w.ask(run)
		w.expect(t, 0, 0)
		w.result(run, up(1))
		w.wait(2 * time.Second)
		w.expect(t, 1, 1)
		if j := w.started[0]; j.Address != up(1).Address || j.Restricted != (run.Plugin != "https") {
			t.Errorf("%v: traced %+v", run, j.Target)
		}
	}
}

func TestUDPAndPingAreTracedByPings(t *testing.T) {
	w := healthy()
	p := down(0)
	p.Transport, w.network = events.TransportUDP, broken
	w.result(runOf(1), p)
	w.wait(2 * time.Second)
	if got := w.published[0]; got.Port != 0 || got.Transport != events.TransportICMP || got.Usual != nil {
		t.Errorf("%+v, want pings, and not the usual path of TCP", got)
	}
}

func TestChecksOfOneAddressAndPortShareATrace(t *testing.T) {
	w := healthy()
	w.network = broken
	for n := range 8 {
		w.result(runOf(n), down(0))
		w.wait(time.Second)
	}
	w.expect(t, 1, 8)
	w.result(runOf(9), up(0))
	w.ask(runOf(9))
	if w.wait(2 * time.Second); len(w.published) != 9 || w.published[8].Time.Equal(w.published[0].Time) {
		t.Errorf("a trace was shared although the host has answered since: %+v", w.published[8:])
	}
}

func TestAStormIsLimited(t *testing.T) {
	w := newWorld()
	w.network = broken
	for n := range 1000 {
		w.result(runOf(n), down(n))
	}
	w.wait(time.Hour)
	w.do(w.Tick(w.now))
	const want = burst + int(staleAfter/pace)
	if n := len(w.started); n > want || n < want-2 || len(w.published) != n || w.dropped != 1000-n || w.most > maxRunning || len(w.jobs) > 0 {
		t.Errorf("%d started, %d published, %d dropped, %d at once, %d left", n, len(w.published), w.dropped, w.most, len(w.jobs))
	}
}

func TestFirstTracesGoBeforeRepetitions(t *testing.T) {
	w := newWorld()
	w.network = broken
	for round := range 2 {
		w.wait(time.Minute)
		w.started = nil
		for n := range 10 + round {
			w.result(runOf(n), down(n))
		}
	}
	w.wait(time.Minute)
	if i := slices.IndexFunc(w.started, func(j *Job) bool { return j.Address == up(10).Address }); i != burst {
		t.Errorf("the new fault is trace %d, want %d", i, burst)
	}
}

func TestTheUsualPathIsTracedDailyForEachAddress(t *testing.T) {
	w := newWorld()
	for range 3 * 24 * 60 {
		for n, port := range []uint16{22, 80, 443} {
			p := up(0)
			p.Port = port
			w.result(runOf(n), p)
		}
		if !w.wake.IsZero() {
			t.Fatal("a timer runs while nothing fails")
		}
		w.wait(time.Minute)
	}
	w.expect(t, 3, 0)
	if slices.ContainsFunc(w.started, func(j *Job) bool { return j.Port == 22 }) {
		t.Error("a trace went to the port of ssh, although there are others")
	}
	p := up(1)
	p.Port = 22
	w.result(runOf(4), p)
	w.result(runOf(4), p)
	w.expect(t, 4, 0)
}

func TestUsualPathsAreSlowAndLeaveRoomForAFault(t *testing.T) {
	w := newWorld()
	for minute := range 20 {
		for n := range 120 {
			w.result(runOf(n), up(n))
			w.wait(time.Duration(n%2) * time.Second)
		}
		if before := len(w.started); minute == 0 {
			if w.result(runOf(500), down(500)); before > 22 || len(w.started) != before+1 {
				t.Fatalf("%d usual paths in a minute, and %d traces for a fault", before, len(w.started)-before)
			}
		}
	}
	w.expect(t, 121, 1)
}

func TestAFailedTraceIsNotRepeatedAtOnce(t *testing.T) {
	w := newWorld()
	w.network = nil
	for range 120 {
		w.result(runOf(0), up(0))
		w.wait(time.Minute)
	}
	w.expect(t, 2, 0)
}

func TestMemoryIsBounded(t *testing.T) {
	w := newWorld()
	for n := range maxChecks + 10 {
		w.result(runOf(n), up(n))
	}
	w.ask(runOf(maxChecks))
	w.wait(time.Minute)
	w.started = nil
	w.ask(runOf(maxPaths)) // A check without room for its usual path is traced all the same.
	w.wait(time.Minute)
	w.expect(t, 1, 1)
	if len(w.checks) != maxChecks || len(w.paths) != maxPaths {
		t.Errorf("%d checks and %d paths", len(w.checks), len(w.paths))
	}
	w.wait(forgetAfter + time.Hour)
	if w.result(runOf(0), up(0)); len(w.checks) != 1 || len(w.paths) != 1 {
		t.Errorf("%d checks and %d paths are left after their removal", len(w.checks), len(w.paths))
	}
}

func BenchmarkHealthyResult(b *testing.B) {
	w, run, p := healthy(), runOf(0), up(0)
	for b.Loop() {
		w.Result(run, p, w.now)
	}
}
