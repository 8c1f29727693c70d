package proc

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

func TestWhenANodeKeepsDying(t *testing.T) {
	for rule, c := range map[string]struct {
		minutes []int // of its ends
		since   int   // -1: it doesn't
	}{
		"two ends are too few":                  {[]int{0, 1}, -1},
		"three within ten minutes are enough":   {[]int{0, 5, 10}, 10},
		"three within eleven are not":           {[]int{0, 5, 11}, -1},
		"the latest three count":                {[]int{0, 8, 12, 13}, 13},
		"it stays one problem, even after long": {[]int{0, 1, 2, 3, 60}, 2},
		"ends far in the future don't count":    {[]int{600, 601, 0}, -1},
	} {
		start := time.Now()
		var got crashes
		for _, m := range c.minutes {
			got = got.after(start.Add(time.Duration(m) * time.Minute))
		}
		since := -1
		if got.keepsDying() {
			since = int(got.Since.Sub(start).Minutes())
		}
		if since != c.since || len(got.Latest) > tooManyCrashes {
			t.Errorf("%s: since minute %d, want %d; %d ends are kept", rule, since, c.since, len(got.Latest))
		}
	}
}

// dieOften leaves a data folder as three killed processes do.
func dieOften(data string) {
	for range tooManyCrashes {
		noteStart(data, time.Now(), zerolog.Nop())
	}
}

func TestTheProblemLastsUntilTheNodeHasRunForFiveMinutes(t *testing.T) {
	data := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		// run runs a process that ends properly, and reports whether it has the problem then.
		run := func(d time.Duration) bool {
			p := &Process{Env: Env{Data: data}, Problems: newProblems(newRegistry()), crashes: noteStart(data, time.Now(), zerolog.Nop())}
			defer noteProperEnd(data, p.Log)
			ctx, stop := context.WithTimeout(t.Context(), d)
			defer stop()
			if p.crashes.keepsDying() {
				p.Problems.Report(crashesKey, p.crashes.problem())
				p.awaitSteady(ctx)
			}
			return len(p.Problems.List()) > 0
		}
		dieOften(data)
		if !run(5*time.Minute-time.Second) || !run(4*time.Minute) {
			t.Error("short runs have ended the problem")
		}
		if run(5*time.Minute+time.Second) || run(time.Second) {
			t.Error("the problem has outlasted five minutes, or is back after a proper restart")
		}
	})
}

func TestADamagedListOfCrashesIsIgnored(t *testing.T) {
	data := t.TempDir()
	if err := os.WriteFile(filepath.Join(data, crashesFile), []byte(`{"since":"2026-01-02T12:00:00Z","latest":7}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if noteStart(data, time.Now(), zerolog.Nop()).keepsDying() {
		t.Error("it counts")
	}
}

func envOfOneNode(t *testing.T) Env {
	t.Helper()
	testrun.Long(t, "starts a bus")
	e, err := Load([]string{
		"DMONITOR_NODE=a", "DMONITOR_LISTEN=" + testkit.FreeAddr(t), "DMONITOR_CLIENT_LISTEN=127.0.0.1:0", "DMONITOR_HTTP_LISTEN=off",
		"DMONITOR_DATA=" + t.TempDir(), "DMONITOR_CONFIG=" + t.TempDir(),
	}, "vm")
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// serveOnce runs a process with one part. signal stands for SIGTERM.
func serveOnce(t *testing.T, e Env, run func(p *Process, signal func()) error) {
	t.Helper()
	ctx, signal := context.WithCancel(t.Context())
	defer signal()
	ran := false
	err := Serve(ctx, e, zerolog.Nop(), []Builder{func(p *Process) (Part, error) {
		ran = true
		return Part{Name: "part", Run: func(context.Context) error { return run(p, signal) }}, nil
	}})
	if !ran {
		t.Fatal(err)
	}
}

func TestWhichEndsAreProper(t *testing.T) {
	t.Parallel()
	for end, c := range map[string]struct {
		signalled bool
		err       error
		crashes   int
	}{
		"a signal":                 {true, nil, 0},
		"a failure after a signal": {true, io.EOF, 0},
		"wrong settings":           {false, ErrUsage, 0},
		"a failure":                {false, io.EOF, 1},
	} {
		e := envOfOneNode(t)
		serveOnce(t, e, func(_ *Process, signal func()) error {
			if c.signalled {
				signal()
				testkit.Eventually(t, "that the end is proper before the parts have stopped", func() bool {
					_, err := os.Stat(filepath.Join(e.Data, runningFile))
					return errors.Is(err, os.ErrNotExist)
				})
			}
			return c.err
		})
		if got := noteStart(e.Data, time.Now(), zerolog.Nop()); len(got.Latest) != c.crashes {
			t.Errorf("%s: %d crashes, want %d", end, len(got.Latest), c.crashes)
		}
	}
}

func TestADyingNodeIsReadyButSendsNoHeartbeat(t *testing.T) {
	t.Parallel()
	e := envOfOneNode(t)
	dieOften(e.Data)
	serveOnce(t, e, func(p *Process, signal func()) error {
		defer signal()
		var reply *httptest.ResponseRecorder
		testkit.Eventually(t, "that it is ready", func() bool {
			reply = httptest.NewRecorder()
			p.health.answer(reply, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/readyz", http.NoBody), true)
			return reply.Code == http.StatusOK
		})
		if !strings.Contains(reply.Body.String(), "keeps dying") {
			t.Errorf("/readyz says %q", reply.Body)
		}
		if all := p.Problems.List(); len(all) != 1 || problem.Code(all[0].Code) != problem.NodeKeepsDying || !all[0].Urgent {
			t.Errorf("the problems are %+v", all)
		}
		if p.trustworthy(t.Context()) == nil {
			t.Error("it may send a heartbeat")
		}
		return nil
	})
}
