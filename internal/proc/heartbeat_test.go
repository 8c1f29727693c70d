package proc

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const secret = "0b1d-secret"

// clinic is a service that waits for heartbeats.
type clinic struct {
	*httptest.Server
	beats  atomic.Int32
	answer atomic.Int32 // the code; 0: 200
	badly  atomic.Int32 // requests that are not as they should be
}

func newClinic(t *testing.T) *clinic {
	c := &clinic{}
	c.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet || r.URL.String() != "/ping/"+secret+"?key="+secret || !strings.HasPrefix(r.UserAgent(), "dmonitor/") {
			c.badly.Add(1)
		}
		c.beats.Add(1)
		if code := c.answer.Load(); code != 0 {
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(int(code))
		}
	}))
	t.Cleanup(c.Close)
	return c
}

func (c *clinic) url() string { return c.URL + "/ping/" + secret + "?key=" + secret }

// TestHeartbeat: one a minute while all is well; none otherwise; when it can't be sent that is said once, as is that it can
// again; and nobody who reads the log can send one.
func TestHeartbeat(t *testing.T) {
	c, log := newClinic(t), &lines{}
	var sick error
	p := &Process{Env: Env{HeartbeatURL: c.url()}, Log: zerolog.New(log), health: &health{}, Problems: newProblems(newRegistry())}
	h := p.newHeartbeat()
	h.follow()
	h.well = func(context.Context) error { return sick }
	step := func(what string, beats int32, least, most time.Duration) {
		t.Helper()
		before := c.beats.Load()
		if next := h.once(t.Context()); next < least || next > most {
			t.Errorf("%s: the next one in %v, want %v to %v", what, next, least, most)
		}
		if got := c.beats.Load() - before; got != beats {
			t.Errorf("%s: %d heartbeats, want %d", what, got, beats)
		}
	}
	well := func(what string) { t.Helper(); step(what, 1, beatInterval-beatTimeout, beatInterval) }
	well("at first")
	well("again")
	sick = errors.New("it is asleep")
	step("not ready", 0, beatRetry, beatRetry)
	step("still not ready", 0, beatRetry, beatRetry)
	sick = nil
	well("ready again")
	c.answer.Store(http.StatusNotFound)
	for i, seconds := range []int{5, 10, 20, 40, 60, 60} {
		next := time.Duration(seconds) * time.Second
		step("refused", 1, next, next)
		if listed := p.Problems.List(); (len(listed) == 1) != (i+1 >= beatPatience) || strings.Contains(fmt.Sprint(listed), secret) {
			t.Errorf("after %d failures the problems are %v", i+1, listed)
		}
		if i == 1 {
			c.answer.Store(http.StatusFound) // It would be followed, and told where from.
		}
	}
	c.answer.Store(0)
	well("taken again")
	if listed := p.Problems.List(); len(listed) > 0 {
		t.Errorf("the problems are still %v", listed)
	}
	c.Close()
	step("nobody is there", 0, beatRetry, beatRetry)
	for text, want := range map[string]int{
		"sending a heartbeat to " + c.URL + " each minute": 3, "not sending heartbeats to": 1, "it is asleep": 1,
		`"level":"warn"`: 2, "the answer is 404 Not Found": 1, "connection refused": 1, secret: 0, "ping": 0,
	} {
		if got := len(log.with(text)); got != want {
			t.Errorf("%d lines with %q, want %d:\n%s", got, text, want, strings.Join(log.with(""), ""))
		}
	}
	if c.badly.Load() > 0 {
		t.Errorf("%d bad requests", c.badly.Load())
	}
}

// TestHeartbeatOfProcess: a real process sends one as soon as it is ready.
func TestHeartbeatOfProcess(t *testing.T) {
	t.Parallel()
	c := newClinic(t)
	var sleeps atomic.Bool
	sleeps.Store(true)
	at, _, log := answering(t, Part{Name: "scribe", Run: idle, Alive: func(context.Context) error {
		if sleeps.Load() {
			return errors.New("it sleeps")
		}
		return nil
	}}, "DMONITOR_CLIENT_LISTEN=127.0.0.1:0", "DMONITOR_LISTEN="+testkit.FreeAddr(t), "DMONITOR_HEARTBEAT_URL="+c.url())
	readyIs(t, at, http.StatusServiceUnavailable, "it sleeps")
	testkit.Eventually(t, "that there is none", func() bool { return len(log.with("not sending heartbeats to")) == 1 })
	if n := c.beats.Load(); n > 0 {
		t.Errorf("%d heartbeats of a process that isn't ready", n)
	}
	sleeps.Store(false)
	testkit.Eventually(t, "a heartbeat", func() bool { return c.beats.Load() == 1 })
}

// TestHeartbeatAddress: what can't be one is refused, and not repeated.
func TestHeartbeatAddress(t *testing.T) {
	for url, good := range map[string]bool{
		"https://hc.example.com/" + secret: true, "http://127.0.0.1:8000/" + secret: true, "https://[::1]/" + secret: true,
		"ftp://hc.example.com/" + secret: false, "hc.example.com/" + secret: false, "https:///" + secret: false,
		"https://hc.example.com/%zz" + secret: false, "https://a b/" + secret: false,
	} {
		_, err := Load([]string{"DMONITOR_HEARTBEAT_URL=" + url}, "vm")
		if (err == nil) != good {
			t.Errorf("%s: %v", url, err)
		}
		if err != nil && (strings.Contains(err.Error(), secret) || !strings.Contains(err.Error(), "DMONITOR_HEARTBEAT_URL: this is no address")) {
			t.Errorf("%s: %v", url, err)
		}
	}
}

// The address in cluster.yaml may come, change and go. The variable wins, and a process that was given no way to that address sends nothing.
func TestHeartbeatFollowsTheCluster(t *testing.T) {
	t.Parallel()
	first, second, own := newClinic(t), newClinic(t), newClinic(t)
	p := &Process{Log: zerolog.Nop(), health: &health{}, Problems: newProblems(newRegistry())}
	if p.newHeartbeat() != nil {
		t.Error("a process without an address has a heartbeat")
	}
	var address string
	p.ClusterHeartbeat = func() events.SecretValue { return events.NewSecretValue(address) }
	h := p.newHeartbeat()
	step := func(with string, want [3]int32) {
		t.Helper()
		address = with
		h.well = func(context.Context) error { return nil }
		if next := h.step(t.Context()); next <= 0 || next > beatLook {
			t.Errorf("the next step is in %v", next)
		}
		if got := [3]int32{first.beats.Load(), second.beats.Load(), own.beats.Load()}; got != want {
			t.Errorf("heartbeats: %v, want %v", got, want)
		}
	}
	step("", [3]int32{0, 0, 0})
	step(first.url(), [3]int32{1, 0, 0})
	step(first.url(), [3]int32{1, 0, 0})
	step(second.url(), [3]int32{1, 1, 0})
	h.due = time.Time{}
	step("", [3]int32{1, 1, 0})
	p.Env.HeartbeatURL = own.url()
	h = p.newHeartbeat()
	step(first.url(), [3]int32{1, 1, 1})
}
