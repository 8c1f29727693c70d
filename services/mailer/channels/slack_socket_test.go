package channels

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/channels/slacktest"
)

func slackReader(server *slacktest.Server, more ...string) *Reader {
	r := NewReader("slack", "slack/ops", Settings(server.Settings(more...)))
	r.Works = func() {}
	r.Shared = func() {}
	return r
}

// listenToSlack returns when a reader is connected. The channel gets its result.
func listenToSlack(ctx context.Context, t *testing.T, server *slacktest.Server, r *Reader) <-chan *Failure {
	t.Helper()
	before := server.Now().Opened
	ended := make(chan *Failure, 1)
	go func() { ended <- r.Read(ctx) }()
	testkit.Eventually(t, "the socket is open", func() bool { return server.Now().Opened > before })
	return ended
}

// Without a majority a press hangs until the lease ends. Slack gets its confirmations at once, and each person learns of the failure.
func TestSlackPressThatFails(t *testing.T) {
	server := slacktest.New(t, nil)
	r := slackReader(server)
	r.Handle = func(ctx context.Context, _ Answer) (string, error) { <-ctx.Done(); return "", ctx.Err() }
	lease, end := context.WithCancel(t.Context())
	defer end()
	ended := listenToSlack(lease, t, server, r)
	m := postToSlack(t, server, withTokens(opened("slack")))
	m.Buttons = append(m.Buttons, slacktest.Button{ID: "not ours"})
	for i := range m.Buttons {
		server.Press(m, i, "ann")
	}
	testkit.Eventually(t, "all are confirmed", func() bool { return len(server.Now().Confirmed) == 3 })
	if got := server.Now().Replies; len(got) > 0 {
		t.Errorf("before the result: %q", got)
	}
	end()
	<-ended
	if got := server.Now().Replies; len(got) != 2 || !strings.Contains(got[1], "failed") {
		t.Errorf("got %q", got)
	}
}

func TestSlackEndsTheSocket(t *testing.T) {
	for reason, want := range map[string]string{
		"warning": "<nil>", "refresh_requested": "<nil>", "link_disabled": "Socket Mode is off", "too_many_websockets": "too_many", slacktest.Ticket + "1": "[hidden]",
	} {
		server := slacktest.New(t, nil)
		ended := listenToSlack(t.Context(), t, server, slackReader(server))
		server.Disconnect(reason)
		if got := fmt.Sprint(<-ended); !strings.Contains(got, want) {
			t.Errorf("%s: got %s", reason, got)
		}
	}
}

func TestSlackGoesSilent(t *testing.T) {
	server := slacktest.New(t, nil)
	r := slackReader(server)
	r.ping = 50 * time.Millisecond
	ended := listenToSlack(t.Context(), t, server, r)
	server.Silence()
	if f := <-ended; f == nil || !strings.Contains(f.Text, "silent") {
		t.Errorf("got %v", f)
	}
}

// The reader notices a second connection to its app, and also that it is gone.
func TestSlackSecondConnection(t *testing.T) {
	server := slacktest.New(t, nil)
	other, stop := context.WithCancel(t.Context())
	defer stop()
	listenToSlack(other, t, server, slackReader(server))
	var shared atomic.Bool
	r := slackReader(server)
	r.ping = 50 * time.Millisecond
	r.Shared = func() { shared.Store(true) }
	r.Works = func() { shared.Store(false) }
	go func() {
		for ; t.Context().Err() == nil; time.Sleep(r.ping) {
			_ = r.Read(t.Context())
		}
	}()
	testkit.Eventually(t, "it is noticed", shared.Load)
	stop()
	testkit.Eventually(t, "it is gone", func() bool { return !shared.Load() })
}

// Whatever goes wrong with the socket's address, the failure doesn't have its ticket.
func TestSlackHidesTheTicket(t *testing.T) {
	for _, address := range []string{"ws://HOST/", "wss://HOST/", "ws://HOST/%zz", "ftp://HOST/"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			reply(w, http.StatusOK, object{"ok": true, "url": strings.Replace(address, "HOST", r.Host, 1) + "?ticket=" + slacktest.Ticket})
		}))
		if f := slackReader(&slacktest.Server{Server: server}).Read(t.Context()); f == nil || strings.Contains(f.Text, slacktest.Ticket) {
			t.Errorf("%s: got %v", address, f)
		}
		server.Close()
	}
}

// The socket goes through the same proxy as other requests, and trusts the same authorities.
func TestSlackBehindAProxy(t *testing.T) {
	server := slacktest.NewTLS(t, nil)
	var tunnels atomic.Int64
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		tunnels.Add(1)
		out, err := net.Dial("tcp", server.Listener.Addr().String())
		if err != nil {
			return
		}
		in, _, _ := http.NewResponseController(w).Hijack()
		defer in.Close()
		io.WriteString(in, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { io.Copy(out, in); out.Close() }()
		io.Copy(in, out)
	}))
	defer proxy.Close()
	c := newCall(&slack, Settings(server.Settings()), opened("slack"))
	defer c.client.CloseIdleConnections()
	transport := c.client.Transport.(*http.Transport)
	transport.Proxy = func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) }
	transport.TLSClientConfig.RootCAs = server.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs
	socket, f := c.dialSlack(t.Context(), nil)
	if f != nil || tunnels.Load() != 2 { // one with HTTP/2 for the API, and one for the socket
		t.Fatalf("got %v, through %d tunnels", f, tunnels.Load())
	}
	socket.conn.CloseNow()
}

// FuzzSlackPress: whatever an envelope has, a press acknowledges for good or for an hour, at our own time.
func FuzzSlackPress(f *testing.F) {
	f.Add(`{"type":"block_actions","user":{"id":"U1"},"actions":[{"action_id":"remind","value":"x"}]}`)
	f.Add(`{"type":"block_actions","actions":[]}`)
	f.Add(`[null]`)
	f.Fuzz(func(t *testing.T, payload string) {
		p, ok := parseSlackPress([]byte(payload), began)
		if ok && (p.For != 0 && p.For != time.Hour || !p.Time.Equal(began)) {
			t.Errorf("got %+v", p)
		}
	})
}
