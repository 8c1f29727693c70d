package main

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/base/owner"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/plugins"
	"github.com/dmonitor/dmonitor/plugins/frames"
)

func TestMain(m *testing.M) {
	// Under a name that is missing here, the binary would run all tests once more.
	commands := map[string]func(){"dmonitor": main, frames.Program: main, "send-alert": sendAlert}
	for _, name := range plugins.Names() {
		commands[name] = main // like a plugin, through a link
	}
	if commands[filepath.Base(os.Args[0])] == nil { // the tests themselves
		// time.Local must be set before anything uses it. Later, other goroutines may be reading it.
		if err := os.Setenv("TZ", "UTC"); err != nil {
			panic(err)
		}
	}
	owner.Service, machine.UnitDirs = "", nil // A dmonitor that is installed on this machine isn't the one under test.
	testscript.Main(m, commands)
}

var patience = testrun.Patience()

// until runs a command until its output matches a pattern: until [-takes DURATION] 'PATTERN' COMMAND [ARG...]
// With -takes, the node needs that long by design, and the test's patience begins afterwards.
// To start dmonitor takes processor time that the nodes need, so until waits longer than the command runs.
func until(ts *testscript.TestScript, neg bool, args []string) {
	limit := patience
	if len(args) > 2 && args[0] == "-takes" {
		takes, err := time.ParseDuration(args[1])
		ts.Check(err)
		limit += takes
		args = args[2:]
	}
	if neg || len(args) < 2 {
		ts.Fatalf("usage: until [-takes DURATION] 'PATTERN' COMMAND [ARG...]")
	}
	want, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	out := ""
	for end := time.Now().Add(limit); time.Now().Before(end); {
		start := time.Now()
		_ = ts.Exec(args[1], args[2:]...) // only the output counts
		if out = ts.ReadFile("stdout"); want.MatchString(out) {
			return
		}
		time.Sleep(min(max(100*time.Millisecond, 3*time.Since(start)), time.Second))
	}
	ts.Fatalf("not seen within %v: %s; last:\n%s%s", limit, args[0], out, ts.ReadFile("stderr"))
}

// TestScripts runs the sessions in testdata, which have commands and their expected output. $NET has the first three numbers of a
// loopback network that only this script uses, and $NET.1:$PORT is free. Nobody else takes it when the node there ends.
func TestScripts(t *testing.T) { play(t, "testdata") }

// nets counts the networks in use, because all sessions of a process share the loopback interface.
var nets atomic.Int32

// play runs the sessions in a folder. Their command inbox starts a mail server, and puts its address into $INBOX.
func play(t *testing.T, dir string) {
	t.Helper()
	testrun.Long(t, "needs more loopback addresses than 127.0.0.1")
	params := sessions(dir)
	params.Cmds["inbox"] = func(ts *testscript.TestScript, _ bool, _ []string) {
		ts.Setenv("INBOX", new(smtptest.Inbox).Serve(t).Addr)
	}
	testscript.Run(t, params)
}

// sessions returns the settings for the sessions in a folder.
func sessions(dir string) testscript.Params {
	return testscript.Params{Dir: dir, RequireExplicitExec: true, Condition: func(cond string) (bool, error) {
		if cond != "root" {
			return false, fmt.Errorf("unknown condition %q", cond)
		}
		return os.Geteuid() == 0, nil
	}, Cmds: map[string]func(*testscript.TestScript, bool, []string){
		"until": until,
	}, Setup: func(env *testscript.Env) error {
		// With the race detector, every program sleeps for a second before it exits. The sessions run 150 commands.
		env.Setenv("GORACE", strings.TrimSpace(os.Getenv("GORACE")+" atexit_sleep_ms=0"))
		pid := os.Getpid()
		network := fmt.Sprintf("127.%d.%d", 1+pid%40, (pid/40+int(nets.Add(1)))%250)
		env.Setenv("NET", network)
		l, err := net.Listen("tcp", network+".1:0")
		if err != nil {
			return fmt.Errorf("find a free port: %w", err)
		}
		defer l.Close()
		_, port, err := net.SplitHostPort(l.Addr().String())
		env.Setenv("PORT", port)
		return err
	}}
}
