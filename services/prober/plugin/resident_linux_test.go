package plugin

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// included builds the program with the included plugins, once for all tests. No plugin may start meanwhile, or the compiler could be
// killed with it. So a test that isn't parallel asks first: TestNoWorkerIsLeft.
var included = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "dmonitor-test-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	program := filepath.Join(dir, "dmonitor-plugins")
	if err := testkit.Build(program, "../../../plugins", "./cmd/dmonitor-plugins"); err != nil {
		return nil, err
	}
	return os.ReadFile(program)
})

// newResident returns a runner with a folder of included plugins, and a worker that is ready.
func newResident(t *testing.T) (r *Runner, dir, port string) {
	t.Helper()
	dir = t.TempDir()
	install(t, dir)
	for _, name := range []string{"tcp", "ssh"} {
		if err := os.Symlink("dmonitor-plugins", filepath.Join(dir, Prefix+name)); err != nil {
			t.Fatal(err)
		}
	}
	r, err := NewRunner(Options{Dirs: []string{dir}, Node: "here", Resident: true, Limits: child.DefaultLimits(0, 0)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
	port = listen(t)
	untilStarts(t, r, port, 1)
	return r, dir, port
}

// install replaces the program by a new file, as a package manager does.
func install(t *testing.T, dir string) {
	t.Helper()
	testrun.Long(t, "builds a program")
	program, err := included()
	if err != nil {
		t.Fatal(err)
	}
	put(t, dir, "dmonitor-plugins.new", string(program), 0o755)
	from := filepath.Join(dir, Prefix+"dmonitor-plugins.new")
	if err := os.Rename(from, filepath.Join(dir, "dmonitor-plugins")); err != nil {
		t.Fatal(err)
	}
}

// listen accepts connections, and sends nothing.
func listen(t *testing.T) (port string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	all.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			all.Go(func() {
				_, _ = io.Copy(io.Discard, conn)
				_ = conn.Close()
			})
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		all.Wait()
	})
	return strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
}

// untilStarts runs checks until this many workers were started. None of the checks may fail.
func untilStarts(t *testing.T, r *Runner, port string, starts uint64) {
	t.Helper()
	testkit.Eventually(t, "a new worker is ready", func() bool {
		if a := r.Run(t.Context(), order("tcp", long, "127.0.0.1", "-p", port)); a.Status != events.OK {
			t.Fatalf("%s %s", a.Status, a.Output)
		}
		return r.WorkerState().Starts >= starts
	})
}

func workerOf(t *testing.T, dir string) int {
	t.Helper()
	pid := findWorker(dir)
	if pid == 0 {
		t.Fatal("there is no worker")
	}
	return pid
}

func TestResidentAnswersLikeTheProgram(t *testing.T) {
	t.Parallel()
	r, dir, port := newResident(t)
	alone, err := NewRunner(Options{Dirs: []string{dir}, Node: "here"})
	if err != nil {
		t.Fatal(err)
	}
	defer alone.Close()
	withoutTimes := func(s string) string { return regexp.MustCompile(`[0-9.]+ m?s`).ReplaceAllString(s, "…") }
	for _, run := range []events.Run{
		order("tcp", long, "127.0.0.1", "-p", port),
		order("tcp", long, "127.0.0.1", "-p", port, "-c", "1ns"),
		order("ssh", long, "127.0.0.1", "-p", "70000"),
		order("tcp", long),
		order("tcp", long, "127.0.0.1", "--help"),
	} {
		want, got := alone.Run(t.Context(), run), r.Run(t.Context(), run)
		same := withoutTimes(got.Output) == withoutTimes(want.Output)
		if !same || got.Status != want.Status || got.Detail != want.Detail || got.Path != want.Path {
			t.Errorf("%v: %+v\nwant %+v", run.Args, got, want)
		}
	}
	if s := r.WorkerState(); s.Faults > 0 {
		t.Errorf("%+v", s)
	}
}

func TestKilledWorkerCostsNoResult(t *testing.T) {
	t.Parallel()
	r, dir, port := newResident(t)
	pid := workerOf(t, dir)
	host, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer host.Close()
	host.SetDeadline(time.Now().Add(testrun.Patience()))
	_, hostPort, _ := net.SplitHostPort(host.Addr().String())
	done := make(chan Answer, 1)
	go func() { done <- r.Run(t.Context(), order("ssh", time.Minute, "127.0.0.1", "-p", hostPort)) }()
	first, err := host.Accept()
	if err != nil {
		t.Fatalf("the check did not begin: %v", err)
	}
	defer first.Close()
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	second, err := host.Accept()
	if err != nil {
		t.Fatalf("the check was not repeated: %v", err)
	}
	second.Close()
	if a := <-done; a.Status.Vote() != events.Down { // the host has hung up
		t.Errorf("%s %s", a.Status, a.Output)
	}
	untilStarts(t, r, port, 2)
	if s := r.WorkerState(); s.Faults != 1 || !strings.Contains(s.Last, "killed") {
		t.Errorf("%+v", s)
	}
}

// While no worker is ready, a few checks of a silent host run as programs. The others abstain.
func TestFewProgramsStandInForTheWorker(t *testing.T) {
	t.Parallel()
	r, _, port := newResident(t)
	r.resident.workers.Close()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	answers := make(chan Answer, 3*maxStandIns)
	for range cap(answers) {
		go func() { answers <- r.Run(ctx, order("ssh", time.Minute, "127.0.0.1", "-p", port)) }()
	}
	for left := cap(answers); left > 0; left-- {
		if left == maxStandIns {
			stop()
		}
		if a := <-answers; left > maxStandIns && a.Output != errNoStandIn.Error() {
			t.Errorf("%s %s", a.Status, a.Output)
		}
	}
}

func TestProgramsWithoutSlotsAreLimited(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	put(t, dir, "http", "#!/bin/sh\nexec sleep 600\n", 0o755)
	r, err := NewRunner(Options{Dirs: []string{dir}, Slots: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	ctx, stop := context.WithCancel(t.Context())
	answers := make(chan Answer, 1+spareSlots+1)
	var all sync.WaitGroup
	for range cap(answers) {
		all.Go(func() { answers <- r.Run(ctx, order("http", time.Minute)) })
	}
	if a := <-answers; a.Output != errNoSlot.Error() || a.Usage.CPU == 0 {
		t.Errorf("%s %s, %+v", a.Status, a.Output, a.Usage)
	}
	stop()
	all.Wait()
}

func TestOwnPluginIsNotListedAsIncluded(t *testing.T) {
	t.Parallel()
	_, dir, _ := newResident(t)
	own := t.TempDir()
	put(t, own, "ssh", "#!/bin/sh\necho OK\n", 0o755)
	if got := (Finder{Dirs: []string{own, dir}}).Included(); len(got) != 1 || got[0] != "tcp" {
		t.Errorf("%q are included, want tcp", got)
	}
}

// A repeated check of a silent host counts as down. A busy machine may rightly have no result; then the test tries again.
func TestRepeatedCheckOfASilentHost(t *testing.T) {
	t.Parallel()
	var a Answer
	testkit.Eventually(t, "a result", func() bool {
		r, dir, port := newResident(t)
		pid := workerOf(t, dir)
		done := make(chan Answer, 1)
		go func() { done <- r.Run(t.Context(), order("ssh", 2*time.Second, "127.0.0.1", "-p", port)) }()
		time.Sleep(50 * time.Millisecond) // the check has probably begun; if not, the result is the same
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		a = <-done
		return a.Output != errStarved.Error()
	})
	if a.Status.Vote() != events.Down {
		t.Errorf("%s %s", a.Status, a.Output)
	}
}

// A host that doesn't answer is down. If the worker is frozen meanwhile, the result is unknown.
func TestFrozenWorkerIsNoVote(t *testing.T) {
	t.Parallel()
	r, dir, port := newResident(t)
	pid := workerOf(t, dir)
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the worker is frozen", func() bool { // Its other threads continue until one has received the signal.
		state, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
		return bytes.Contains(state, []byte(") T "))
	})
	a := r.Run(t.Context(), order("tcp", time.Second, "127.0.0.1", "-p", port))
	if a.Status != events.OK && a.Status != events.Unknown {
		t.Errorf("%s %s", a.Status, a.Output)
	}
	untilStarts(t, r, port, 2)
	if s := r.WorkerState(); s.Faults != 1 || s.Last != "stood still" {
		t.Errorf("%+v", s)
	}
}

// The program that runs instead of a worker is frozen, too: this node is to blame, not the host.
func TestFrozenProgramIsNoVote(t *testing.T) {
	t.Parallel()
	r, dir, port := newResident(t)
	if err := syscall.Kill(workerOf(t, dir), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	r.resident.workers.Close() // so that no other one starts
	done := make(chan Answer, 1)
	run := func() { done <- r.Run(t.Context(), order("ssh", 2*time.Second, "127.0.0.1", "-p", port)) }
	go run()
	for frozen := false; !frozen; {
		if pid := findChild(dir, filepath.Join(dir, Prefix+"ssh")); pid > 0 {
			frozen = syscall.Kill(pid, syscall.SIGSTOP) == nil
		}
		select {
		case <-done: // It ended before.
			frozen = false
			go run()
		default:
		}
	}
	if a := <-done; a.Status != events.Unknown || !strings.Contains(a.Output, "CPU time") {
		t.Errorf("%s %s", a.Status, a.Output)
	}
}

// The worker continues before anybody has noticed its pause, and all its timeouts have passed.
func TestPauseOfTheWorkerIsNoVote(t *testing.T) {
	t.Parallel()
	r, dir, _ := newResident(t)
	testkit.Eventually(t, "a pause while a plugin waits for its server", func() bool {
		pid := findWorker(dir)
		if pid == 0 {
			return false
		}
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		port := strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
		done := make(chan Answer, 1)
		go func() {
			done <- r.Run(t.Context(), order("ssh", time.Second, "127.0.0.1", "-p", port))
			_ = l.Close()
		}()
		// If the worker pauses before the plugin has begun, the plugin has all of its time afterwards, and its FAIL is true.
		conn, err := l.Accept()
		if err != nil {
			return false
		}
		defer conn.Close()
		_ = syscall.Kill(pid, syscall.SIGSTOP)
		frozen := time.Now()
		time.Sleep(1500 * time.Millisecond)
		thawed := time.Now()
		_ = syscall.Kill(pid, syscall.SIGCONT)
		a := <-done
		if a.Started.Add(a.Elapsed).Before(thawed) || frozen.Sub(a.Started) > time.Second/2 {
			return false // On a busy machine the pause came too late.
		}
		if a.Status.Vote() == events.Down && a.Started.Before(thawed) {
			t.Errorf("it was not repeated: %s %s after %v", a.Status, a.Output, a.Elapsed)
		}
		return true
	})
}

func TestNoWorkerIsLeft(t *testing.T) {
	// Not in parallel: a runner kills any other process that is started at the same moment as a plugin. So the included plugins are
	// also built before the parallel tests begin.
	dir := t.TempDir()
	install(t, dir)
	if err := os.Symlink("dmonitor-plugins", filepath.Join(dir, Prefix+"ssh")); err != nil {
		t.Fatal(err)
	}
	helper(t, dir, "resident")
	prober := exec.Command(filepath.Join(dir, "check_resident"), dir, listen(t))
	var stderr bytes.Buffer
	prober.Stderr = &stderr
	out, err := prober.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := prober.Start(); err != nil {
		t.Fatal(err)
	}
	var pid int
	if _, err := fmt.Fscan(out, &pid); err != nil {
		t.Fatalf("%v: %v\n%s", err, prober.Wait(), &stderr)
	}
	if err := prober.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = prober.Wait()
	testkit.Eventually(t, "the worker ends", func() bool {
		state, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
		return err != nil || bytes.Contains(state, []byte(") Z "))
	})
}

func TestUpgradedProgramIsUsedAtOnce(t *testing.T) {
	t.Parallel()
	r, dir, port := newResident(t)
	before := workerOf(t, dir)
	put(t, dir, "dmonitor-plugins.new", "#!/bin/sh\necho new\n", 0o755)
	if err := os.Rename(filepath.Join(dir, Prefix+"dmonitor-plugins.new"), filepath.Join(dir, "dmonitor-plugins")); err != nil {
		t.Fatal(err)
	}
	if a := r.Run(t.Context(), order("tcp", long, "127.0.0.1", "-p", port)); a.Output != "new" {
		t.Errorf("%s %s", a.Status, a.Output)
	}
	install(t, dir)
	untilStarts(t, r, port, 2)
	if after := workerOf(t, dir); after == before {
		t.Error("it is the old worker")
	}
}

// Suppose one plugin is a link to another copy of dmonitor. If both shared a worker, it would be replaced again and again.
func TestEachProgramHasItsWorker(t *testing.T) {
	t.Parallel()
	r, dir, port := newResident(t)
	other := t.TempDir()
	install(t, other)
	if err := os.Symlink(filepath.Join(other, "dmonitor-plugins"), filepath.Join(dir, Prefix+"http")); err != nil {
		t.Fatal(err)
	}
	inWorker := func(plugin string) bool {
		c := command{path: filepath.Join(dir, Prefix+plugin), argv: []string{Prefix + plugin, "--version"}, timeout: long}
		_, done := r.resident.run(t.Context(), &c, r.programs.at(c.path))
		return done
	}
	testkit.Eventually(t, "the second worker is ready", func() bool { return inWorker("http") })
	if untilStarts(t, r, port, 2); !inWorker("tcp") || !inWorker("http") {
		t.Error("the programs take turns")
	}
}

// A program that was just copied can't be started for a moment (ETXTBSY). That is no fault of a worker.
func TestWorkerStartsFromABusyFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	install(t, dir)
	program := filepath.Join(dir, "dmonitor-plugins")
	writer, err := os.OpenFile(program, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	r, err := NewRunner(Options{Dirs: []string{dir}, Resident: true})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	requests, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer requests.Close()
	time.AfterFunc(time.Millisecond, func() { _ = writer.Close() })
	p, err := r.startWorker(&meter{}, program, requests, requests)
	if err != nil {
		t.Fatal(err)
	}
	p.Kill()
	_, _ = p.Wait()
}

func TestOwnCopyIsAProgram(t *testing.T) {
	testrun.Long(t, "builds a program")
	t.Parallel()
	dir := t.TempDir()
	program, err := included()
	if err != nil {
		t.Fatal(err)
	}
	put(t, dir, "tcp", string(program), 0o755)
	r := &programs{}
	if r.at(filepath.Join(dir, Prefix+"tcp")).program != "" {
		t.Error("a copy in a plugin's place is somebody's own plugin")
	}
	put(t, dir, "x", "#!/bin/sh\necho OK\n", 0o755)
	if err := os.Rename(filepath.Join(dir, Prefix+"x"), filepath.Join(dir, "dmonitor")); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("dmonitor", filepath.Join(dir, Prefix+"ssh")); err != nil {
		t.Fatal(err)
	}
	if r.at(filepath.Join(dir, Prefix+"ssh")).program != "" {
		t.Error("a script called dmonitor is no program of ours")
	}
}

func TestZonesRunAsPrograms(t *testing.T) {
	t.Parallel()
	for arg, want := range map[string]bool{
		"fe80::1%eth0": true, "-Hfe80::1%eth0": true, "http://[fe80::1%25eth0]/": true, "100,20%": false, "::1": false, "https://shop:8443/a%20b": false,
	} {
		if got := hasZone([]string{"check_ping", arg}); got != want {
			t.Errorf("%s: %v", arg, got)
		}
	}
}

func TestStoodStill(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for _, c := range []struct {
		pause, elapsed, timeout time.Duration
		want                    bool
	}{
		{5 * ms, 6 * ms, 10 * time.Second, false},
		{300 * ms, 400 * ms, 10 * time.Second, true}, // "slower than 200 ms" would be about this node
		{300 * ms, 9 * time.Second, 10 * time.Second, false},
		{1100 * ms, 9 * time.Second, 10 * time.Second, true},
		{300 * ms, time.Second, time.Second, true},
	} {
		if got := stoodStill(c.pause, c.elapsed, c.timeout); got != c.want {
			t.Errorf("a pause of %v in %v, timeout %v: %v", c.pause, c.elapsed, c.timeout, got)
		}
	}
}
