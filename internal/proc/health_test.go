package proc

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// page asks a process for a page, and returns the code and the text; 0 if nobody answers.
func page(url string) (int, string) {
	resp, err := http.Get(url)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(text)
}

// answering runs a process until the test ends or stop is called, and returns where its pages are.
func answering(t *testing.T, part Part, settings ...string) (at string, stop func(), log *lines) {
	t.Helper()
	testrun.Long(t, "starts a bus")
	log = &lines{}
	addr := testkit.FreeAddr(t)
	e, err := Load(append([]string{
		"DMONITOR_HTTP_LISTEN=" + addr, "DMONITOR_DATA=" + t.TempDir(), "DMONITOR_CONFIG=" + t.TempDir(),
	}, settings...), "vm")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	p, err := Start(ctx, e, zerolog.New(log), Plain)
	if err != nil {
		cancel()
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := p.Run(ctx, func(*Process) (Part, error) { return part, nil }); err != nil {
			t.Errorf("run: %v", err)
		}
	}()
	stop = func() { cancel(); <-ended }
	t.Cleanup(stop)
	return "http://" + addr, stop, log
}

// readyIs waits until /readyz answers so.
func readyIs(t *testing.T, at string, code int, says string) {
	t.Helper()
	var got int
	var text string
	for end := time.Now().Add(waiting); ; <-time.After(20 * time.Millisecond) {
		if got, text = page(at + "/readyz"); got == code && strings.Contains(text, says) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("/readyz: %d %q, want %d %q", got, text, code, says)
		}
	}
}

// TestReady: a process is ready when its log can be written and its parts move, and says what is wrong when one doesn't. That
// it lives is another matter.
func TestReady(t *testing.T) {
	t.Parallel()
	var sleeps atomic.Bool
	sleeps.Store(true)
	at, _, _ := answering(t, Part{Name: "scribe", Run: idle, Alive: func(context.Context) error {
		if sleeps.Load() {
			return errors.New("it sleeps")
		}
		return nil
	}}, "DMONITOR_CLIENT_LISTEN=127.0.0.1:0", "DMONITOR_LISTEN="+testkit.FreeAddr(t))
	readyIs(t, at, http.StatusServiceUnavailable, "not ready: scribe does not answer: it sleeps\n")
	sleeps.Store(false)
	readyIs(t, at, http.StatusOK, "ok\n")
	sleeps.Store(true)
	readyIs(t, at, http.StatusServiceUnavailable, "it sleeps")
	if code, text := page(at + "/healthz"); code != http.StatusOK || text != "ok\n" {
		t.Errorf("/healthz: %d %q", code, text)
	}
}

// TestReadyNeedsOthers: without a majority a member isn't ready, and says who is missing, at the start and later.
func TestReadyNeedsOthers(t *testing.T) {
	t.Parallel()
	one, two := testkit.FreeAddr(t), testkit.FreeAddr(t)
	member := func(name, listen string) (string, func()) {
		at, stop, _ := answering(t, Part{Name: "scribe", Run: idle}, "DMONITOR_CLIENT_LISTEN=127.0.0.1:0", "DMONITOR_NODE="+name, "DMONITOR_LISTEN="+listen, "DMONITOR_NODES="+one+","+two)
		return at, stop
	}
	at, _ := member("one", one)
	readyIs(t, at, http.StatusServiceUnavailable, "it waits for the log of outages: no answer from "+two)
	_, stop := member("two", two)
	readyIs(t, at, http.StatusOK, "ok\n")
	stop()
	readyIs(t, at, http.StatusServiceUnavailable, "the log of outages can't be written: 1 of 2 nodes away: "+two)
}

// TestReadyOfClient: a remote prober is ready as long as it is connected. Whether the members can write their log is their
// business.
func TestReadyOfClient(t *testing.T) {
	t.Parallel()
	clients := testkit.FreeAddr(t)
	at, _, _ := answering(t, Part{Name: "scribe", Run: idle}, "DMONITOR_BUS_URL=nats://"+clients)
	readyIs(t, at, http.StatusServiceUnavailable, "it is not connected to the bus (DMONITOR_BUS_URL)")
	listen := testkit.FreeAddr(t)
	_, stop, _ := answering(t, Part{Name: "scribe", Run: idle}, "DMONITOR_CLIENT_LISTEN="+clients, "DMONITOR_LISTEN="+listen, "DMONITOR_NODES="+listen+","+testkit.FreeAddr(t))
	readyIs(t, at, http.StatusOK, "ok\n")
	stop()
	readyIs(t, at, http.StatusServiceUnavailable, "it is not connected")
}

// TestHealthIsLookedAtOnce: who asks often costs no more than who asks now and then.
func TestHealthIsLookedAtOnce(t *testing.T) {
	h, looks := &health{}, 0
	if err := h.check(t.Context()); err == nil {
		t.Error("it is ready before it runs")
	}
	h.begin(func(context.Context) error { looks++; return errors.New("no") })
	for range 100 {
		if err := h.check(t.Context()); err == nil {
			t.Fatal("what was found is forgotten")
		}
	}
	if looks > 10 { // One, unless this machine takes two seconds for that.
		t.Errorf("%d checks", looks)
	}
}
