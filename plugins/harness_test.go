package plugins

import (
	"context"
	"io"
	"log"
	"net"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// try runs a plugin as the world does and returns its exit code and its whole output, whose form it checks.
func try(t *testing.T, env map[string]string, name string, args ...string) (int, string) {
	t.Helper()
	exit, out := runPlugin(t, env, name, args)
	checkForm(t, exit, out)
	return exit, out
}

// runPlugin is how try runs a plugin. TestAllInWorker replaces it.
var runPlugin = runHere

func runHere(t *testing.T, env map[string]string, name string, args []string) (int, string) {
	t.Helper()
	var out strings.Builder
	exit := Run(withPatience(t), name, args, func(k string) string { return env[k] }, &out)
	return exit, out.String()
}

// withPatience returns a context that interrupts a plugin which waits for a long timeout. It has no deadline, which plugins would go by.
func withPatience(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(testrun.Patience(), cancel)
	return ctx
}

// checkForm checks what every output must be: a first line that agrees with the exit code under the plugin contract, no
// control characters, and not long.
func checkForm(t *testing.T, exit int, out string) {
	t.Helper()
	line, _, ok := strings.Cut(out, "\n")
	if !ok || line == "" {
		t.Errorf("output %q: want a first line", out)
	}
	if line == "OK" || strings.HasPrefix(line, "FAIL ") != (exit == exitFail) {
		t.Errorf("exit %d with first line %q: they don't agree", exit, line)
	}
	text, _, _ := strings.Cut(line, " | ")
	if len(text) > maxText+len("UNKNOWN …") || len(out) > 8<<10 {
		t.Errorf("line of %d bytes, output of %d: too long", len(text), len(out))
	}
	if strings.Count(line, "|") > 1 {
		t.Errorf("line %q: more than one bar", line)
	}
	for _, r := range strings.ReplaceAll(out, "\n", "") {
		if r < ' ' || r == 0x7f || r == '\u202e' || r == '\ufffd' {
			t.Errorf("output %q: has %q", out, r)
		}
	}
}

// expect is one row of a table: what the output must be.
func expect(t *testing.T, exit int, out string, wantExit int, want string) {
	t.Helper()
	if exit != wantExit || !strings.Contains(out, want) {
		t.Errorf("exit %d, output %q\nwant %d and %q", exit, out, wantExit, want)
	}
}

// expectRun runs a plugin and checks its result, like try and expect. It returns the output. See withTime for the option -t.
func expectRun(t *testing.T, env map[string]string, name string, args []string, wantExit int, want string) string {
	t.Helper()
	return withTime(t, args, wantExit, want, func(args []string) (int, string) { return try(t, env, name, args...) })
}

// withTime calls run and checks its result. It returns the output.
//
// A test of a timeout has a short -t, and a busy machine can use that up before the step that is meant to hang. So a run that was
// out of time with another result is repeated with a longer -t, which then replaces the time in want. The resolver is out of time
// after half of -t, and the next address is tried after 250 ms.
func withTime(t *testing.T, args []string, wantExit int, want string, run func(args []string) (int, string)) string {
	t.Helper()
	const enough = 10 * time.Second
	args = slices.Clone(args)
	at, limit := 0, enough
	for i := 1; i < len(args); i++ {
		if d, err := parseSpan(args[i]); args[i-1] == "-t" && err == nil {
			at, limit = i, d
		}
	}
	for {
		began := time.Now()
		exit, out := run(args)
		if exit == wantExit && strings.Contains(out, want) || limit >= enough || time.Since(began) < min(limit/2, 200*time.Millisecond) {
			expect(t, exit, out, wantExit, want)
			return out
		}
		t.Logf("out of time after %v: %s", limit, out)
		want = strings.ReplaceAll(want, "within "+fineSpan(limit), "within "+fineSpan(4*limit))
		limit *= 4
		args[at] = limit.String()
	}
}

// serve answers every connection with talk, and returns the port on 127.0.0.1. Connections are closed when talk returns
// and, at the latest, when the test ends.
func serve(t *testing.T, talk func(net.Conn)) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var all sync.WaitGroup
	all.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			all.Go(func() {
				defer conn.Close()
				defer context.AfterFunc(ctx, func() { conn.Close() })()
				talk(conn)
			})
		}
	})
	t.Cleanup(func() {
		cancel()
		l.Close()
		all.Wait()
	})
	return strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
}

// receive returns what a server reports. If the plugin has never reached that server, the test fails instead of hanging.
func receive[T any](t *testing.T, from <-chan T) (got T) {
	t.Helper()
	select {
	case got = <-from:
	case <-time.After(testrun.Patience()):
		t.Fatal("nothing has arrived")
	}
	return got
}

// Ways to talk.

func silent(c net.Conn)    { _, _ = io.Copy(io.Discard, c) }
func closing(net.Conn)     {}
func readOnce(c net.Conn)  { _, _ = c.Read(make([]byte, 4096)) }
func reset(c net.Conn)     { _ = c.(*net.TCPConn).SetLinger(0) }
func readReset(c net.Conn) { readOnce(c); reset(c) }
func says(s string) func(c net.Conn) {
	return func(c net.Conn) { _, _ = io.WriteString(c, s); silent(c) }
}
func quits(s string) func(c net.Conn) { return func(c net.Conn) { _, _ = io.WriteString(c, s) } }

// endless says the same for ever.
func endless(s string) func(c net.Conn) {
	return func(c net.Conn) {
		for {
			if _, err := io.WriteString(c, s); err != nil {
				return
			}
		}
	}
}

// closedPort is a port on 127.0.0.1 that refuses connections and can't be given to anyone else during the test: it is
// bound, but nobody listens.
func closedPort(t *testing.T) string {
	t.Helper()
	if runtime.GOOS == "darwin" { // A Mac leaves connections to a bound port unanswered, so there the port is free.
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		return strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
	}
	_, sa := bindLoopback(t, syscall.SOCK_STREAM)
	return strconv.Itoa(sa.Port)
}

// closedUDPPort is the same for UDP, whose ports are not those of TCP. A socket that is connected to itself holds the port, and the
// kernel refuses datagrams from all other sockets.
func closedUDPPort(t *testing.T) string {
	t.Helper()
	fd, sa := bindLoopback(t, syscall.SOCK_DGRAM)
	if err := syscall.Connect(fd, sa); err != nil {
		t.Fatal(err)
	}
	return strconv.Itoa(sa.Port)
}

// bindLoopback returns a socket that has a port on 127.0.0.1 until the test ends.
func bindLoopback(t *testing.T, kind int) (int, *syscall.SockaddrInet4) {
	t.Helper()
	fd, err := syscall.Socket(syscall.AF_INET, kind, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { syscall.Close(fd) })
	if err := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		t.Fatal(err)
	}
	sa, err := syscall.Getsockname(fd)
	if err != nil {
		t.Fatal(err)
	}
	return fd, sa.(*syscall.SockaddrInet4)
}

// quiet is where servers in tests log what clients did on purpose.
var quiet = log.New(io.Discard, "", 0)
