package prober

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var patient = testrun.Patience()

// stage is a prober on a real bus, with subscriptions to everything that it publishes.
type stage struct {
	t        *testing.T
	bus      *bus.Bus
	dir      string               // its plugins
	socket   string               // see Options
	metrics  *prometheus.Registry // of the one that was started last
	results  chan events.Result
	arrived  []events.Result // taken from results, and not yet asked for
	presence chan events.Presence
	stop     context.CancelFunc
	ended    chan error
	log      testkit.Log
}

func setStage(t *testing.T, concurrency int) *stage {
	t.Helper()
	t.Parallel()
	s := &stage{
		t: t, bus: bustest.New(t, 1).Bus(0), dir: t.TempDir(),
		results: make(chan events.Result, 1000), presence: make(chan events.Presence, 1000), ended: make(chan error, 1),
	}
	t.Cleanup(func() {
		if len(s.arrived) > 0 {
			t.Errorf("unexpected results: %+v", s.arrived)
		}
	})
	s.subscribe()
	s.stop, s.ended = s.run("tokyo", concurrency)
	return s
}

func (s *stage) subscribe() {
	s.t.Helper()
	_, err := bus.Subscribe(s.bus, events.NodeResults("tokyo"), func(r events.Result) { s.results <- r })
	if err == nil {
		_, err = bus.Subscribe(s.bus, events.PresenceSubject("tokyo"), func(p events.Presence) { s.presence <- p })
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// run starts a prober, and waits for its first presence: from then on it receives requests.
func (s *stage) run(node string, concurrency int) (context.CancelFunc, chan error) {
	s.t.Helper()
	s.metrics = prometheus.NewRegistry()
	p, err := New(Options{
		Bus: s.bus, Node: node, Site: "japan", PluginDirs: []string{s.dir}, Concurrency: concurrency, Version: "v9", Socket: s.socket,
		Log: zerolog.New(zerolog.MultiLevelWriter(zerolog.NewTestWriter(s.t), &s.log)), Metrics: s.metrics,
	})
	if err != nil {
		s.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- p.Run(ctx) }()
	s.t.Cleanup(func() {
		cancel()
		select {
		case <-ended:
		case <-time.After(patient):
			s.t.Error("the prober does not stop")
		}
	})
	for s.nextPresence().Instance != p.conflict.instance {
	}
	return cancel, ended
}

func (s *stage) plugin(name, script string) {
	s.t.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, "check_"+name), []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
		s.t.Fatal(err)
	}
}

// gate makes a plugin that answers when open is called.
func (s *stage) gate(name string) (open func()) {
	s.t.Helper()
	path := filepath.Join(s.t.TempDir(), "open")
	s.plugin(name, "while ! [ -e "+path+" ]; do sleep 0.02; done; echo OK")
	return func() {
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			s.t.Error(err)
		}
	}
}

func run(test string) events.Run {
	return events.Run{
		Host: "www.example.com", Test: test, Plugin: test, Timeout: events.Millis(5 * time.Minute),
	}
}

func (s *stage) job(id, test string, interval time.Duration) {
	s.t.Helper()
	s.publish(&events.Job{ID: id, Node: "tokyo", Run: run(test), Interval: events.Millis(interval), Due: noon})
}

// jobOn publishes a job for another host.
func (s *stage) jobOn(id, host, test string, interval time.Duration) {
	s.t.Helper()
	r := run(test)
	r.Host = host
	s.publish(&events.Job{ID: id, Node: "tokyo", Run: r, Interval: events.Millis(interval), Due: noon})
}

func (s *stage) confirmation(id, test string, nodes ...string) {
	s.t.Helper()
	s.publish(&events.Confirmation{ID: id, Nodes: nodes, Run: run(test)})
}

func (s *stage) publish(m events.Message) {
	s.t.Helper()
	if err := s.bus.Publish(m); err != nil {
		s.t.Fatal(err)
	}
}

// result waits for the next result, which must have this id. A run frees its slot before it publishes, so the results of runs that began
// after its end may arrive first. They are kept for the next calls.
func (s *stage) result(id string) events.Result {
	s.t.Helper()
	isWanted := func(r events.Result) bool { return r.ID == id }
	for !slices.ContainsFunc(s.arrived, isWanted) {
		select {
		case r := <-s.results:
			s.arrived = append(s.arrived, r)
		case <-time.After(patient):
			s.t.Fatalf("no result %q, only %+v", id, s.arrived)
		}
	}
	i := slices.IndexFunc(s.arrived, isWanted)
	wanted := s.arrived[i]
	ended := wanted.Started.Add(wanted.Elapsed.Duration() - time.Millisecond) // Elapsed is rounded.
	for _, r := range s.arrived[:i] {
		if r.Started.Before(ended) {
			s.t.Fatalf("result %q %s %q, want %q", r.ID, r.Status, r.Output, id)
		}
	}
	s.arrived = slices.Delete(s.arrived, i, i+1)
	return wanted
}

// nextPresence waits for the next presence.
func (s *stage) nextPresence() events.Presence {
	s.t.Helper()
	select {
	case p := <-s.presence:
		return p
	case <-time.After(patient):
		s.t.Fatal("no presence")
		panic("unreachable")
	}
}

// awaitPresence waits for a presence that meets a condition.
func (s *stage) awaitPresence(what string, holds func(events.Presence) bool) events.Presence {
	s.t.Helper()
	for end := time.Now().Add(patient); time.Now().Before(end); {
		if p := s.nextPresence(); holds(p) {
			return p
		}
	}
	s.t.Fatalf("no presence says that %s", what)
	panic("unreachable")
}

func TestJobBecomesResult(t *testing.T) {
	s := setStage(t, 2)
	s.plugin("web", "sleep 0.01; echo \"FAIL no route to $1|time=1ms\"; echo more")
	s.job("j1", "web", time.Minute)
	r := s.result("j1")
	if r.Status != events.Fail || r.Output != "FAIL no route to www.example.com" || r.Detail != "more" || len(r.Perf) != 1 || r.Response.Duration() != time.Millisecond {
		t.Errorf("result %+v", r)
	}
	if r.Node != "tokyo" || r.Site != "japan" || !r.Due.Equal(noon) || r.Confirms != "" || r.Elapsed <= 0 || r.Started.IsZero() {
		t.Errorf("result %+v", r)
	}
	if want := "dmonitor.results.tokyo.web.www.example.com"; r.Subject() != want {
		t.Errorf("subject %s, want %s", r.Subject(), want)
	}
}

func TestMissingPluginIsAnAnswerToo(t *testing.T) {
	s := setStage(t, 2)
	s.job("j1", "nothing", time.Minute)
	if r := s.result("j1"); r.Status != events.Unknown || !strings.Contains(r.Output, "check_nothing not found in "+s.dir) {
		t.Errorf("result %+v", r)
	}
}

func TestConfirmation(t *testing.T) {
	s := setStage(t, 1)
	s.plugin("web", "echo OK")
	s.confirmation("elsewhere", "web", "paris", "london")
	s.confirmation("c1", "web", "paris", "tokyo")
	r := s.result("c1~tokyo")
	if r.Confirms != "c1" || !r.Due.IsZero() || r.Status != events.OK {
		t.Errorf("result %+v", r)
	}
}

func TestIDRunsOnce(t *testing.T) {
	s := setStage(t, 1)
	s.plugin("web", "echo OK")
	for range 3 {
		s.job("j1", "web", time.Minute)
	}
	s.job("j2", "web", time.Minute)
	s.result("j1")
	s.result("j2") // with one slot it would come after the duplicates
	for range 3 {
		s.confirmation("j1", "web", "tokyo") // the id of the result that caused it; not the job again
	}
	s.result("j1~tokyo")
	s.job("j3", "web", time.Minute) // runs after all confirmations
	s.result("j3")
}

func TestConfirmationOvertakesAFullQueue(t *testing.T) {
	s := setStage(t, 1)
	open := s.gate("slow")
	s.plugin("web", "echo OK")
	s.plugin("urgent", "echo OK")
	s.job("slow", "slow", time.Minute)
	for i := range 20 {
		s.job(fmt.Sprintf("j%d", i), "web", time.Minute)
	}
	s.awaitPresence("the slow one runs", func(p events.Presence) bool { return p.Running == 1 })
	s.confirmation("c1", "urgent", "tokyo")
	s.result("c1~tokyo") // in the reserve
	slow := s.gate("slower")
	s.confirmation("c2", "slower", "tokyo") // fills the reserve
	s.awaitPresence("the reserve is used", func(p events.Presence) bool { return p.Running == 2 })
	s.confirmation("c3", "urgent", "tokyo")
	slow()
	s.result("c2~tokyo")
	s.result("c3~tokyo")
	open()
	s.result("slow")
	for i := range 20 {
		s.result(fmt.Sprintf("j%d", i))
	}
}

func TestConfirmationRunsBesideTheSameCheck(t *testing.T) {
	s := setStage(t, 4)
	open := s.gate("web")
	s.job("j1", "web", time.Minute)
	s.confirmation("c1", "web", "tokyo")
	s.awaitPresence("both run", func(p events.Presence) bool { return p.Running == 2 })
	open()
	got := []string{}
	for range 2 {
		got = append(got, (<-s.results).ID)
	}
	slices.Sort(got)
	if !slices.Equal(got, []string{"c1~tokyo", "j1"}) {
		t.Errorf("results %q", got)
	}
}

// A job that waited too long is not run. It is counted, and gets a result: this node abstains. That needs no free slot.
func TestLateJobIsDroppedCountedAndAnswered(t *testing.T) {
	s := setStage(t, 1)
	open := s.gate("slow")
	s.plugin("web", "echo OK")
	s.job("slow", "slow", time.Minute)
	s.awaitPresence("the slow one runs", func(p events.Presence) bool { return p.Running == 1 })
	s.job("late", "web", events.MinInterval)
	s.job("patient", "web", time.Hour)
	r := s.result("late")
	want := Dropped + " (waited over " + events.MinInterval.String() + "; short of slots because of check_slow)"
	if r.Status != events.Unknown || r.Output != want || !r.Due.Equal(noon) || r.Started.IsZero() {
		t.Errorf("result %+v", r)
	}
	if ratio := value(t, s.metrics, "dmonitor_overload_ratio", ""); ratio != 1 {
		t.Errorf("the ratio is %v, want 1", ratio)
	}
	s.awaitPresence("one was late", func(p events.Presence) bool { return p.Late == 1 && p.Running == 1 })
	s.job("late", "web", time.Hour) // it has a result already
	open()
	s.result("slow")
	s.result("patient")
	s.job("next", "web", time.Hour)
	s.result("next")
	if p := s.nextPresence(); p.Late != 1 {
		t.Errorf("late %d, want 1", p.Late)
	}
}

// The arbiter learns that its confirmation was not run before the round ends.
func TestLateConfirmationIsAnswered(t *testing.T) {
	s := setStage(t, 1)
	open := s.gate("slow")
	defer open()
	s.plugin("web", "echo OK")
	s.job("slow", "slow", time.Minute)
	s.awaitPresence("the slow one runs", func(p events.Presence) bool { return p.Running == 1 })
	s.confirmation("c1", "slow", "tokyo")
	s.awaitPresence("the reserve is used", func(p events.Presence) bool { return p.Running == 2 })
	r := run("web")
	r.Timeout = events.Millis(events.MinTimeout)
	s.publish(&events.Confirmation{ID: "c2", Nodes: []string{"tokyo"}, Run: r})
	if got := s.result("c2~tokyo"); got.Status != events.Unknown || got.Confirms != "c2" || !strings.HasPrefix(got.Output, Dropped) {
		t.Errorf("result %+v", got)
	}
}

func TestPresence(t *testing.T) {
	s := setStage(t, 1)
	s.plugin("web", "echo OK")
	p := s.awaitPresence("there is a plugin", func(p events.Presence) bool { return slices.Equal(p.Plugins, []string{events.SecretsPlugin, "web"}) })
	if p.Node != "tokyo" || p.Site != "japan" || p.Version != "v9" || p.Leaving || p.Instance == "" || p.Running != 0 {
		t.Errorf("presence %+v", p)
	}
	if err := os.Remove(filepath.Join(s.dir, "check_web")); err != nil {
		t.Fatal(err)
	}
	s.awaitPresence("there is none", func(p events.Presence) bool { return len(p.Plugins) == 0 })
}

func TestStopIsClean(t *testing.T) {
	s := setStage(t, 2)
	pid := filepath.Join(t.TempDir(), "pid")
	s.plugin("web", "echo $$ > "+pid+"; sleep 3600; echo OK")
	for i := range 10 {
		s.job(fmt.Sprintf("j%d", i), "web", time.Minute)
	}
	s.awaitPresence("two run", func(p events.Presence) bool { return p.Running == 2 })
	testkit.Eventually(t, "the plugin runs", func() bool { b, _ := os.ReadFile(pid); return bytes.HasSuffix(b, []byte("\n")) })
	s.stop()
	last := s.awaitPresence("it leaves", func(p events.Presence) bool { return p.Leaving })
	if last.Running != 0 {
		t.Errorf("%d plugins run at the last word", last.Running)
	}
	select {
	case err := <-s.ended:
		if err != nil {
			t.Errorf("run: %v", err)
		}
		s.ended <- nil // for the clean-up
	case <-time.After(patient):
		t.Fatal("the prober does not stop")
	}
	select {
	case r := <-s.results:
		t.Errorf("a result of a plugin that was killed at the stop: %+v", r)
	default:
	}
	b, _ := os.ReadFile(pid)
	var n int
	if _, err := fmt.Sscan(string(b), &n); err != nil || syscall.Kill(n, 0) == nil {
		t.Errorf("process %d is still there (%v)", n, err)
	}
}

func TestYoungerProcessOfOneNameGivesUp(t *testing.T) {
	s := setStage(t, 1)
	_, ended := s.run("tokyo", 1)
	select {
	case err := <-ended:
		if !errors.Is(err, ErrNameTaken) {
			t.Errorf("it ended with %v", err)
		}
		if strings.HasPrefix(err.Error(), "prober:") || !strings.Contains(err.Error(), "credentials for another name") {
			t.Errorf("it ended with %v; want the remedy, and its name once (proc adds it)", err)
		}
		ended <- nil // for the clean-up
	case <-time.After(patient):
		t.Fatal("it does not give up")
	}
	s.plugin("web", "echo OK")
	s.job("j1", "web", time.Minute)
	s.result("j1") // the older one continues
	for len(s.presence) > 0 {
		if (<-s.presence).Leaving {
			t.Error("the younger process published that the older one's node leaves")
		}
	}
}

// Without a connection to the bus no job arrives, and the log says so.
func TestStartMessageWithoutAConnection(t *testing.T) {
	t.Parallel()
	away, err := bus.Open(t.Context(), bus.Options{URL: "nats://127.0.0.1:1", Node: "tokyo", Plain: true, Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = away.Close(context.Background()) })
	if got := (&Prober{o: Options{Bus: away}}).startMessage(); !strings.Contains(got, "waits for the connection to the bus") {
		t.Error(got)
	}
	if got := (&Prober{o: Options{Bus: bustest.New(t, 1).Bus(0)}}).startMessage(); got != "prober started" {
		t.Error(got)
	}
}

func TestNewRefusesWhatCannotWork(t *testing.T) {
	b := &bus.Bus{}
	good := Options{Bus: b, Node: "n", PluginDirs: []string{"/x"}}
	if _, err := New(good); err != nil {
		t.Errorf("good options: %v", err)
	}
	for what, change := range map[string]func(*Options){
		"no bus":             func(o *Options) { o.Bus = nil },
		"no node":            func(o *Options) { o.Node = "" },
		"a node in capitals": func(o *Options) { o.Node = "N" },
		"a bad site":         func(o *Options) { o.Site = "a b" },
		"no folders":         func(o *Options) { o.PluginDirs = nil },
		"no slot":            func(o *Options) { o.Concurrency = -1 },
		"too many slots":     func(o *Options) { o.Concurrency = maxConcurrency + 1 },
	} {
		o := good
		change(&o)
		if _, err := New(o); err == nil {
			t.Errorf("%s is accepted", what)
		}
	}
}

func TestPluginDirs(t *testing.T) {
	got := child.Dirs("/etc/dmonitor", "/a")
	if want := []string{"/etc/dmonitor/plugins", "/a", child.ShippedPlugins, child.NagiosPlugins}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// TestMain checks that no goroutine of this service outlives its prober. (The bus under test has its own.)
func TestMain(m *testing.M) {
	code := m.Run()
	var dump bytes.Buffer
	_ = pprof.Lookup("goroutine").WriteTo(&dump, 1)
	if s := dump.String(); strings.Contains(s, "prober.(*Prober)") || strings.Contains(s, "prober/plugin") {
		fmt.Println("goroutines are left:\n" + s)
		code = 1
	}
	os.Exit(code)
}
