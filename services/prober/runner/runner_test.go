package runner

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rs/zerolog"
	"go.uber.org/goleak"

	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var patient = testrun.Patience()

// stage is a folder with plugins, and a socket whose other end runs them.
type stage struct {
	t        *testing.T
	dir      string
	socket   string
	listener net.Listener
	stop     context.CancelFunc // of the Server
	stopped  *sync.WaitGroup
	problems problemtest.List
	prepare  func(*plugin.Options) error
}

func newStage(t *testing.T) *stage {
	t.Helper()
	t.Parallel()
	s := &stage{t: t, dir: t.TempDir(), socket: testrun.SocketPath(t)}
	s.serve()
	t.Cleanup(func() { s.end() })
	return s
}

// serve does what systemd does: each connection gets a Server.
func (s *stage) serve() {
	s.t.Helper()
	l, err := net.Listen("unix", s.socket)
	if err != nil {
		s.t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	s.listener, s.stop, s.stopped = l, stop, &sync.WaitGroup{}
	s.stopped.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			s.stopped.Go(func() {
				if err := (&Server{Prepare: s.prepare}).Serve(ctx, conn); err != nil {
					s.t.Errorf("Serve: %v", err)
				}
			})
		}
	})
}

// end ends the other process.
func (s *stage) end() {
	s.listener.Close()
	s.stop()
	s.stopped.Wait()
}

func (s *stage) plugin(name, script string) {
	s.t.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, "check_"+name), []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
		s.t.Fatal(err)
	}
}

func (s *stage) options() Options {
	return Options{
		Dial: Socket(s.socket), Plugin: plugin.Options{Dirs: []string{s.dir}, Node: "tokyo"},
		Log: zerolog.New(zerolog.NewTestWriter(s.t)), Problems: &s.problems,
	}
}

func (s *stage) client(t timing) *Client {
	s.t.Helper()
	c := newClient(s.options(), t)
	s.t.Cleanup(func() { c.Close() })
	ctx, cancel := context.WithTimeout(context.Background(), patient)
	defer cancel()
	if err := c.Wait(ctx); err != nil {
		s.t.Fatal(err)
	}
	return c
}

func run(test string, args ...string) events.Run {
	return events.Run{Host: "www.example.com", Test: test, Plugin: test, Args: args, Timeout: events.Millis(patient)}
}

func (s *stage) eventually(what string, is func() bool) {
	s.t.Helper()
	for end := time.Now().Add(patient); !is(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			s.t.Fatalf("waited in vain for %s", what)
		}
	}
}

// A plugin's result is the same whichever process runs it.
func TestSameAsInThisProcess(t *testing.T) {
	s := newStage(t)
	s.plugin("good", `echo "fine here | time=0.5s;1;2;0;10"; echo more; echo err >&2`)
	s.plugin("bad", "echo FAIL no route; exit 2")
	s.plugin("env", `echo "$# $1 $2 $DMONITOR_HOST $DMONITOR_TEST $DMONITOR_NODE $DMONITOR_TIMEOUT $PATH $(pwd) $(env | grep -c .)"`)
	s.plugin("slow", "sleep 60")
	s.plugin("mute", "exit 0")
	s.plugin("broken", "echo OK")
	if err := os.WriteFile(filepath.Join(s.dir, "check_broken.selftest"), []byte("#!/bin/sh\necho FAIL never\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	local, err := plugin.NewRunner(s.options().Plugin)
	if err != nil {
		t.Fatal(err)
	}
	defer local.Close()
	c := s.client(usual)
	if here, there := local.Plugins(), c.Plugins(); !slices.Equal(here, there) || len(there) != 6 {
		t.Errorf("plugins: %q, want %q", there, here)
	}
	if here, there := local.SelfTest(t.Context()), c.SelfTest(t.Context()); !slices.Equal(here, there) || len(there) != 1 {
		t.Errorf("tested: %q, want %q", there, here)
	}
	slow := run("slow")
	slow.Timeout = events.Millis(100 * time.Millisecond)
	for _, r := range []events.Run{run("good"), run("bad"), run("env", "a b", "ü"), run("env"), run("mute"), run("missing"), slow} {
		here, there := local.Run(t.Context(), r), c.Run(t.Context(), r)
		if there.Started.IsZero() || there.Elapsed <= 0 && there.Path != "" {
			t.Errorf("%s: started %v, took %v", r.Test, there.Started, there.Elapsed)
		}
		here.Started, here.Elapsed, there.Started, there.Elapsed = time.Time{}, 0, time.Time{}, 0
		if a, b := fmt.Sprintf("%+v", show(here)), fmt.Sprintf("%+v", show(there)); a != b {
			t.Errorf("%s:\n%s\nwant\n%s", r.Test, b, a)
		}
	}
}

// show makes an Answer comparable: pointers become numbers.
func show(a plugin.Answer) string {
	text := fmt.Sprintf("%q %q %q %q %v", a.Status, a.Output, a.Detail, a.Path, a.Stopped)
	for _, p := range a.Perf {
		text += fmt.Sprint(p.Label, p.Value, p.Unit, p.Warn, p.Crit, p.Min != nil && *p.Min == 0, p.Max != nil && *p.Max == 10)
	}
	return text
}

// Runs don't wait for each other.
func TestManyAtOnce(t *testing.T) {
	s := newStage(t)
	// Each waits for all others.
	s.plugin("meet", `touch "$1"; while [ "$(ls "${1%/*}" | wc -l)" -lt 20 ]; do sleep 0.05; done; echo "$1"; exit 0`)
	c, dir := s.client(usual), t.TempDir()
	var all sync.WaitGroup
	for i := range 20 {
		all.Go(func() {
			path := filepath.Join(dir, fmt.Sprint(i))
			if a := c.Run(t.Context(), run("meet", path)); a.Output != path {
				t.Errorf("%d: %+v", i, a)
			}
		})
	}
	all.Wait()
}

// hanging makes a plugin that hangs. begun reports whether it has started, alive whether it still runs.
func (s *stage) hanging(t *testing.T) (begun func() bool, alive func() bool) {
	t.Helper()
	pid := filepath.Join(t.TempDir(), "pid")
	s.plugin("hang", "echo $$ > "+pid+".new; mv "+pid+".new "+pid+"; while :; do sleep 1; done")
	read := func() string {
		text, _ := os.ReadFile(pid)
		return strings.TrimSpace(string(text))
	}
	return func() bool { return read() != "" }, func() bool {
		id, err := strconv.Atoi(read())
		return err == nil && syscall.Kill(id, 0) == nil
	}
}

// When Run returns, a run that was stopped has ended. It has no result.
func TestStop(t *testing.T) {
	s := newStage(t)
	begun, alive := s.hanging(t)
	c := s.client(usual)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	answers := make(chan plugin.Answer, 1)
	go func() { answers <- c.Run(ctx, run("hang")) }()
	s.eventually("the plugin", begun)
	cancel()
	if a := <-answers; !a.Stopped || alive() {
		t.Errorf("stopped: %v; the plugin runs: %v", a.Stopped, alive())
	}
}

// When the prober ends, nothing that it started continues.
func TestProberGone(t *testing.T) {
	s := newStage(t)
	begun, alive := s.hanging(t)
	c := s.client(usual)
	answers := make(chan plugin.Answer, 1)
	go func() { answers <- c.Run(t.Context(), run("hang")) }()
	s.eventually("the plugin", begun)
	c.Close()
	if a := <-answers; a.Status != events.Unknown {
		t.Errorf("%+v, want unknown", a)
	}
	s.eventually("its end", func() bool { return !alive() })
}

// If the other process dies, its runs are unknown. Soon this node offers no plugins, and reports why. When the process is back,
// everything works again.
func TestRestart(t *testing.T) {
	s := newStage(t)
	begun, _ := s.hanging(t)
	s.plugin("good", "echo OK")
	o, again := s.options(), atomic.Int32{}
	o.Connected = func() { again.Add(1) }
	quick := usual
	quick.gone, quick.reconnect = 100*time.Millisecond, 10*time.Millisecond
	c := newClient(o, quick)
	defer c.Close()
	s.eventually("the connection and the plugins", func() bool {
		session, _, _ := c.current()
		return session != nil && len(c.Plugins()) == 2
	})
	answers := make(chan plugin.Answer, 1)
	go func() { answers <- c.Run(t.Context(), run("hang")) }()
	s.eventually("the plugin", begun)
	s.end()
	if a := <-answers; a.Status != events.Unknown || a.Stopped || a.Path != "" {
		t.Errorf("%+v, want unknown", a)
	}
	s.eventually("the problem", func() bool { return s.problems.At(problemKey).Urgent && len(c.Plugins()) == 0 })
	s.eventually("an attempt to connect", func() bool {
		_, _, why := c.current()
		return errors.Is(why, os.ErrNotExist)
	})
	if a := c.Run(t.Context(), run("good")); a.Status != events.Unknown || !strings.Contains(a.Output, "no such file") {
		t.Errorf("without the other process: %+v, want unknown", a)
	}
	s.serve()
	s.eventually("an answer", func() bool { return c.Run(t.Context(), run("good")).Status == events.OK })
	if p := s.problems.At(problemKey); p.Text != "" || again.Load() != 1 {
		t.Errorf("it is back, and there is still %+v; connected again: %d", p, again.Load())
	}
}

// A connection to a process that stands still is given up, and so is one to a process that sends nonsense.
func TestBadOtherEnd(t *testing.T) {
	t.Parallel()
	for name, behave := range map[string]func(*stream){
		"silent": func(s *stream) {
			for _, _, _, err := s.receive(); err == nil; _, _, _, err = s.receive() {
			}
		},
		"never answers a run": func(s *stream) {
			for err := error(nil); err == nil; _, _, _, err = s.receive() {
				_ = s.sendJSON(kindState, 0, state{})
			}
		},
		"nonsense": func(s *stream) {
			_ = s.sendJSON(kindState, 0, state{})
			_ = s.send(kindAnswer, 1, func(b []byte) []byte { return append(b, "\xff\xff\xff\xff\xff\xff\xff"...) })
		},
		"too long": func(s *stream) {
			_ = s.sendJSON(kindState, 0, state{})
			_, _ = s.conn.Write([]byte("\xff\xff\xff\xff\x0f"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dial := func(context.Context) (net.Conn, error) {
				ours, theirs := net.Pipe()
				go func() {
					defer theirs.Close()
					behave(newStream(theirs))
				}()
				return ours, nil
			}
			c := newClient(Options{Dial: dial}, timing{reconnect: time.Second, slack: 100 * time.Millisecond, gone: time.Second, silence: 3 * time.Second})
			defer c.Close()
			r := run("x")
			r.Timeout = events.Millis(100 * time.Millisecond)
			if a := c.Run(t.Context(), r); a.Status != events.Unknown || a.Stopped {
				t.Errorf("%+v, want unknown", a)
			}
		})
	}
}

// A plugin that took over the other process can't flood the log, or write to a terminal.
func TestHostileList(t *testing.T) {
	t.Parallel()
	dial := func(context.Context) (net.Conn, error) {
		ours, theirs := net.Pipe()
		go func() {
			defer theirs.Close()
			s := newStream(theirs)
			for k, id, _, err := s.receive(); err == nil; k, id, _, err = s.receive() {
				switch k {
				case kindSetup:
					_ = s.sendJSON(kindState, 0, state{Worker: worker.State{Faults: 1, Last: strings.Repeat("\x1b[2J", 10_000)}})
				case kindTest:
					found := []events.Withheld{{Plugin: "\x1b[2J", Why: "x"}}
					for i := range 5000 {
						found = append(found, events.Withheld{Plugin: fmt.Sprint("p", i), Why: "\x1b[2J gone"})
					}
					_ = s.sendJSON(kindTested, id, found)
				}
			}
		}()
		return ours, nil
	}
	c := newClient(Options{Dial: dial}, usual)
	defer c.Close()
	found := c.SelfTest(t.Context())
	if len(found) != events.MaxWithheld || found[0].Plugin != "p0" || strings.Contains(found[0].Why, "\x1b") {
		t.Errorf("%d plugins, the first: %+v", len(found), found[0])
	}
	if last := c.WorkerState().Last; len(last) > events.MaxReason || strings.Contains(last, "\x1b") {
		t.Errorf("%d bytes: %.20q", len(last), last)
	}
}

// If an answer is read long after the end of the run, the run counts as that long, whatever the other process reports.
func TestOldAnswer(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ said, waited, want time.Duration }{
		{2, 3, 2}, {-1, 3, 0}, {9, 3, 3}, {2, 10, 2}, {2, 11, 11},
	} {
		if got := elapsed(c.said, c.waited, 10); got != c.want {
			t.Errorf("said %d, waited %d: %d, want %d", c.said, c.waited, got, c.want)
		}
	}
}

// A client that isn't a prober can't run plugins.
func TestBadProber(t *testing.T) {
	t.Parallel()
	ours, theirs := net.Pipe()
	ended := make(chan error, 1)
	go func() { ended <- (&Server{}).Serve(t.Context(), theirs) }()
	r := run("x")
	if err := newStream(ours).send(kindRun, 1, func(b []byte) []byte { return appendRun(b, &r) }); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err == nil || errors.Is(err, context.Canceled) {
		t.Errorf("a run without options: %v", err)
	}
}

// The other process has no environment of its own, so it gets the certificate authorities from the prober.
func TestAuthoritiesAreSent(t *testing.T) {
	t.Setenv("SSL_CERT_FILE", "/etc/own-ca.pem")
	s := &stage{t: t, dir: t.TempDir(), socket: testrun.SocketPath(t)}
	s.prepare = func(*plugin.Options) error { return os.Unsetenv("SSL_CERT_FILE") }
	s.plugin("x", `echo "$SSL_CERT_FILE"`)
	s.serve()
	t.Cleanup(s.end)
	if a := s.client(usual).Run(t.Context(), run("x")); a.Output != "/etc/own-ca.pem" {
		t.Error(show(a))
	}
}
