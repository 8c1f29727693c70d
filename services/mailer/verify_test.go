package mailer

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// A service that refuses a token is found without a notification, by one of the mailers, which asks once. A corrected token ends the problem.
func TestRefusedToken(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var asked atomic.Int32
		var token atomic.Value
		token.Store("1:old")
		srv := memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			asked.Add(1)
			if r.URL.Path != "/bot1:new/getMe" {
				w.WriteHeader(http.StatusUnauthorized)
				fmt.Fprint(w, `{"ok":false,"error_code":401,"description":"Unauthorized"}`)
				return
			}
			fmt.Fprint(w, `{"ok":true}`)
		}))
		t.Cleanup(srv.Close)
		b := faketime.Member(t).Bus(0)
		addRecipients(t, b, "telegram/ops")
		problems := &problemtest.List{}
		for _, node := range []string{"fra", "nyc"} {
			start(t, b, node, transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, func(o *Options) {
				o.Problems = problems
				o.Settings = func(events.Recipient) (events.ChannelSettings, error) {
					return events.ChannelSettings{URL: srv.URL, Values: map[string]string{"token": token.Load().(string), "chat": "5"}}, nil
				}
			})
		}
		testkit.Eventually(t, "the problem is reported", func() bool {
			p, ok := problems.Get("notify telegram/ops")
			return ok && p.Urgent && p.Recipient == "telegram/ops" && strings.Contains(p.Text, "Unauthorized")
		})
		if n := asked.Load(); n != 1 {
			t.Errorf("asked %d times", n)
		}
		token.Store("1:new")
		testkit.Eventually(t, "the problem is resolved", func() bool { _, ok := problems.Get("notify telegram/ops"); return !ok })
		if n := asked.Load(); n != 2 {
			t.Errorf("asked %d times in all", n)
		}
	})
}

// A service may refuse a token by mistake, while it has a fault. The next notification that it accepts ends the problem.
func TestAcceptedAfterRefusal(t *testing.T) {
	t.Parallel()
	m, _ := idle(t, nil, "127.0.0.1:1")
	now := time.Now()
	m.channels.refuses(map[string]channelState{"slack/ops": {why: &outbox.Failure{Fault: outbox.BadSettings, Text: "Unauthorized"}, since: now, last: now}})
	if m.channels.refusal("slack/ops") == nil {
		t.Error("the refusal isn't known")
	}
	m.channels.delivered("Slack/ops", time.Now())
	if m.channels.refusal("slack/ops") != nil {
		t.Error("the refusal is still reported")
	}
}

// A server gets one refused login in each round, however many of its recipients have a revoked token. In the end all are found.
func TestRefusedTokensTakeTurns(t *testing.T) {
	t.Parallel()
	var asked atomic.Int32
	srv := memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		asked.Add(1)
		w.WriteHeader(http.StatusUnauthorized)
	}))
	t.Cleanup(srv.Close)
	m, _ := idle(t, nil, "127.0.0.1:1", func(o *Options) {
		o.Settings = func(events.Recipient) (events.ChannelSettings, error) {
			return events.ChannelSettings{URL: srv.URL + "/topic", Values: map[string]string{"token": "revoked"}}, nil
		}
	})
	m.catalog.Store(&events.Catalog{Recipients: []events.Recipient{{Address: "ntfy/a"}, {Address: "ntfy/b"}, {Address: "ntfy/c"}}})
	v := verifier{m: m}
	for round, want := range []int32{1, 2, 3, 3} {
		if v.verify(t.Context(), time.Now()); asked.Load() != want {
			t.Fatalf("round %d: asked %d times", round, asked.Load())
		}
	}
	if m.channels.refusal("ntfy/a") == nil || m.channels.refusal("ntfy/b") == nil || m.channels.refusal("ntfy/c") == nil {
		t.Error("a refusal isn't known")
	}
}
