//go:build cluster

package cluster

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// What a server says with its 503 is in dmonitor why, also when the results are gone. It is in nothing that others can read.
func TestAFailedReplyStaysInside(t *testing.T) {
	t.Parallel()
	const check, reply = "www.example.com/https", "pool-exhausted"
	wantNoReply := func(what, text string) {
		if strings.Contains(text, reply) {
			t.Errorf("%s has the reply: %s", what, text)
		}
	}
	var down atomic.Bool
	var webhooks atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			body, _ := io.ReadAll(r.Body)
			wantNoReply("a webhook", string(body))
			webhooks.Add(1)
		} else if down.Load() {
			http.Error(w, reply, http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(server.Close)
	s := rig.SetShop(t, "../..", 1, map[string]string{"hosts.d/" + check: "interval: 3s\nurl: " + server.URL + "\n"}, "DMONITOR_AGREE=1")
	node := s.Nodes[0]
	node.WritePrivate("alert.d/webhook/tickets", "url: "+server.URL+"\n")
	s.Start()
	var subscribers []*rig.TextClient
	for _, subject := range []string{events.AllOutages, events.AllRounds, events.AllNotices} {
		subscribers = append(subscribers, rig.Subscribe(t, node.Addr+":4222", subject))
	}
	explained := func() bool {
		out, _ := node.Run("why", check)
		return strings.Contains(out, reply)
	}

	down.Store(true)
	s.AwaitMail("ops@example.com", "DOWN")
	rig.Until(t, "why has the reply", explained)
	rig.Until(t, "the status page shows the outage", func() bool {
		page := s.Shows(node, "", "</html>")
		wantNoReply("the status page", page)
		return !strings.Contains(page, "All services are operational")
	})
	down.Store(false)
	s.AwaitMail("ops@example.com", "UP")
	rig.Until(t, "two webhooks", func() bool { return webhooks.Load() >= 2 })

	wantNoReply("a mail", fmt.Sprint(s.Post.Letters()))
	wantNoReply("the log", node.Log())
	for _, subscriber := range subscribers {
		rig.Until(t, "the messages of the beginning and the end", func() bool { return subscriber.Count() >= 2 })
		for _, m := range subscriber.Events() {
			wantNoReply(m.Subject, string(m.Data))
		}
	}
	if out, code := node.Run("replay", check); code != 0 {
		t.Errorf("replay: %s", out)
	}

	node.Stop() // Results are only in memory.
	node.Start()
	rig.Until(t, "why still has the reply", explained)
}
