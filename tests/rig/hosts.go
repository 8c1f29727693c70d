package rig

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"

	"github.com/nats-io/nats.go"
)

// NewHosts returns a space in which each address of 10.0.0.0/8 is a host that answers pings. Addresses of loopback wouldn't do, because
// nodes trace no path to them. No packet leaves the space.
func NewHosts(t testing.TB) *Space {
	t.Helper()
	s := NewSpace(t, "the hosts")
	s.Run("address add 10.0.0.1/32 dev lo\nroute add local 10.0.0.0/8 dev lo src 10.0.0.1\n", "ip", "-batch", "-")
	s.Run("0 2147483647", "tee", "/proc/sys/net/ipv4/ping_group_range") // as systemd sets it
	return s
}

// Host returns the address of the host with a number in 10.network.0.0/16.
func Host(network, number int) string {
	return fmt.Sprintf("10.%d.%d.%d", network, number/250, number%250+1)
}

// Listen listens on a TCP address in the space, until the test ends.
func (s *Space) Listen(addr string) (l net.Listener) {
	s.t.Helper()
	var err error
	s.Inside(func() { l, err = net.Listen("tcp4", addr) })
	must(s.t, err)
	s.t.Cleanup(func() { l.Close() })
	return l
}

// Serve runs a web server in the space, until it is closed or the test ends.
func (s *Space) Serve(addr string, handler http.HandlerFunc) io.Closer {
	s.t.Helper()
	l := s.Listen(addr)
	server := &http.Server{Handler: handler, ReadHeaderTimeout: Patience}
	go func() { _ = server.Serve(l) }() // It ends with Close.
	s.t.Cleanup(func() { server.Close() })
	return server
}

// Dial connects to an IP address in the space. A nil space is the test's own network.
func (s *Space) Dial(network, addr string) (conn net.Conn, err error) {
	s.Inside(func() { conn, err = net.DialTimeout(network, addr, Patience) })
	return conn, err
}

// Enter makes the node run in a space, from its next start on.
func (n *Node) Enter(s *Space) { n.space = s }

// Get asks the node's web server for a path, in the node's network, with the token of Token. It follows no redirect, so the login form is
// never taken for the page. Without an answer, it returns 0 and the error. Strangers use the function Get.
func (n *Node) Get(path string) (code int, body string) {
	n.t.Helper()
	return n.get(path, n.Token())
}

func (n *Node) get(path, token string) (code int, body string) {
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.Addr+":8080"+path, nil)
	if err != nil {
		return 0, err.Error()
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	dial := func(_ context.Context, network, addr string) (net.Conn, error) { return n.space.Dial(network, addr) }
	resp, err := (&http.Transport{DialContext: dial, DisableKeepAlives: true}).RoundTrip(r)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	data, _ := io.ReadAll(resp.Body) // A test will miss the rest.
	return resp.StatusCode, string(data)
}

// AwaitReady waits until the node says that it is ready. It asks without a token, as a load balancer does.
func (n *Node) AwaitReady() {
	n.t.Helper()
	Until(n.t, n.Name+" is ready", func() bool {
		code, _ := n.get("/readyz", "")
		return code == http.StatusOK
	})
}

// Connect returns a client of the node's bus that may do everything. It reconnects until the test ends.
func (n *Node) Connect() *nats.Conn {
	n.t.Helper()
	nc, err := nats.Connect("nats://"+n.Addr+":4222", append(Login(n.t), nats.MaxReconnects(-1), nats.SetCustomDialer(n.space))...)
	must(n.t, err)
	n.t.Cleanup(nc.Close)
	return nc
}

// Hear calls f with each message on a subject, one at a time.
func Hear[T any](t testing.TB, nc *nats.Conn, subject string, f func(T)) {
	t.Helper()
	_, err := nc.Subscribe(subject, func(m *nats.Msg) {
		var message T
		if err := json.Unmarshal(m.Data, &message); err != nil {
			t.Errorf("read a message on %s: %v", m.Subject, err)
			return
		}
		f(message)
	})
	must(t, err)
}
