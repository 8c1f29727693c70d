package mailer

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestARecipientGetsOneTestAMinute(t *testing.T) {
	t.Parallel()
	all := &trials{last: map[string]time.Time{}}
	now := time.Now()
	for _, c := range []struct{ after, wait time.Duration }{{0, 0}, {59 * time.Second, time.Second}, {time.Minute, 0}} {
		if wait := all.begin("call/ann", now.Add(c.after)); wait != c.wait {
			t.Errorf("after %v she must wait %v, want %v", c.after, wait, c.wait)
		}
	}
}

// nextRequest returns when a server has got its next request.
func nextRequest(t *testing.T, requests <-chan time.Time) time.Time {
	t.Helper()
	select {
	case at := <-requests:
		return at
	case <-time.After(time.Hour):
		t.Fatal("no request has come")
		return time.Time{}
	}
}

// After it has shown an acknowledgement, a mailer rests for 6 s. Then it gathers the next ones for 3 s.
func TestChatRestsBetweenAcknowledgements(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		edits := make(chan time.Time, 100)
		c := newChatRoom(t, "telegram/ops", func(_ http.ResponseWriter, body string) bool {
			if strings.Contains(body, "ACKNOWLEDGED") {
				edits <- time.Now()
			}
			return false
		})
		c.start("fra")
		first, second := hostDown(1, time.Now()), hostDown(2, time.Now())
		c.open(first)
		time.Sleep(time.Minute) // Each outage gets a message of its own.
		commit(t, c.b, second, 0)
		time.Sleep(time.Minute)
		c.do(events.OrderAcknowledge, first.Check)
		shown := nextRequest(t, edits)
		c.do(events.OrderAcknowledge, second.Check)
		if took := nextRequest(t, edits).Sub(shown); took != 9*time.Second {
			t.Errorf("the second edit came %v after the first", took)
		}
	})
}

// If a chat asks for a pause, an edit waits that long, and 3 s more for the notifications that go first.
func TestChatGetsThePauseThatItAsksFor(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		edits := make(chan time.Time, 100)
		var limited atomic.Bool
		c := newChatRoom(t, "telegram/ops", func(w http.ResponseWriter, body string) bool {
			if !strings.Contains(body, "ACKNOWLEDGED") {
				return false
			}
			edits <- time.Now()
			if limited.Swap(true) {
				return false
			}
			w.Header().Set("Retry-After", "20")
			w.WriteHeader(http.StatusTooManyRequests)
			return true
		})
		c.start("fra")
		c.open(alertOf(ssh))
		c.do(events.OrderAcknowledge, ssh)
		refused := nextRequest(t, edits)
		if took := nextRequest(t, edits).Sub(refused); took != 23*time.Second {
			t.Errorf("the edit was repeated after %v", took)
		}
	})
}

// While the answers can't be read, the pause between two attempts doubles, from 5 s up to a minute.
func TestBackoffOfAReader(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		attempts := make(chan time.Time, 100)
		s := &ntfyServer{Server: memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/answers/json" {
				attempts <- time.Now()
			}
			w.WriteHeader(http.StatusBadGateway)
		}))}
		t.Cleanup(s.Close)
		b := faketime.Member(t).Bus(0)
		addRecipients(t, b, "ntfy/oncall")
		start(t, b, "fra", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, s.read(bustest.NewRing(t), &problemtest.List{}))
		want := []float64{5, 10, 20, 40, 60, 60}
		var got []float64
		last := nextRequest(t, attempts)
		for range want {
			at := nextRequest(t, attempts)
			got = append(got, at.Sub(last).Seconds())
			last = at
		}
		if !slices.Equal(got, want) {
			t.Errorf("the pauses are %v s, want %v s", got, want)
		}
	})
}
