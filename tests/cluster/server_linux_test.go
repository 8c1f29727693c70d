//go:build cluster

package cluster

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// sharedServer serves all names at one address.
type sharedServer struct {
	t           *testing.T
	addr        string
	unavailable atomic.Value // the name that gets a 503
	stop        func()
}

func (s *sharedServer) listen() *net.TCPListener {
	l, err := net.Listen("tcp", s.addr)
	if err != nil {
		s.t.Fatal(err)
	}
	s.addr = l.Addr().String()
	s.stop = func() { l.Close() }
	return l.(*net.TCPListener)
}

func (s *sharedServer) serve() {
	web := &http.Server{ReadHeaderTimeout: rig.Patience, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if name, _, _ := strings.Cut(r.Host, ":"); name == s.unavailable.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})}
	go web.Serve(s.listen())
	s.stop = func() { web.Close() }
}

// fallSilent fills the queue of a listener that accepts nothing. Linux then drops each further attempt to connect.
func (s *sharedServer) fallSilent() {
	raw, err := s.listen().SyscallConn()
	if err != nil {
		s.t.Fatal(err)
	}
	raw.Control(func(fd uintptr) { syscall.Listen(int(fd), 0) })
	if conn, err := net.DialTimeout("tcp", s.addr, time.Second); err == nil { // Otherwise a node has filled it.
		s.t.Cleanup(func() { conn.Close() })
	}
}

// TestDeadServerIsOneStory: a server has 14 names and three checks of its own, and no host has parents. Only one site is due soon.
func TestDeadServerIsOneStory(t *testing.T) {
	t.Parallel()
	t.Run("it refuses", func(t *testing.T) { deadServer(t, false) })
	t.Run("it is silent", func(t *testing.T) { deadServer(t, true) })
}

func deadServer(t *testing.T, isSilent bool) {
	t.Parallel()
	server := &sharedServer{t: t, addr: "127.0.0.1:0"}
	server.serve()
	t.Cleanup(func() { server.stop() })
	_, port, _ := net.SplitHostPort(server.addr)
	s := rig.SetStage(t, 3, interval)
	hosts := filepath.Join(s.Nodes[0].Etc(), "hosts.d")
	os.RemoveAll(hosts)
	add := func(host, test, plugin, every string) {
		rig.Write(t, filepath.Join(hosts, host, "_host"), "address: 127.0.0.1\n")
		rig.Write(t, filepath.Join(hosts, host, test), fmt.Sprintf("plugin: %s\ninterval: %s\nargs: [-p, %q]\n", plugin, every, port))
	}
	add("site1.test", "http", "http", "15s")
	for i := 2; i <= 14; i++ {
		add(fmt.Sprintf("site%d.test", i), "http", "http", "24h")
	}
	for _, test := range []string{"ping", "smtp", "ssh"} {
		add("web1.test", test, "tcp", "24h")
	}
	for _, n := range s.Nodes {
		n.Start()
	}
	rig.Until(t, "each check has had its first run", func() bool {
		out, _ := s.Nodes[2].Run("checks")
		return strings.Contains(out, "17 checks: 17 OK")
	})

	var want []string
	expect := func(subjects ...string) {
		t.Helper()
		for _, subject := range subjects {
			want = append(want, subject)
			mailed(t, s, want...)
		}
	}
	if !isSilent {
		server.unavailable.Store("site1.test")
		expect("DOWN http on site1.test (")
		server.unavailable.Store("")
		expect("UP http on site1.test (")
	}
	server.stop()
	if isSilent {
		server.fallSilent()
	}
	expect("DOWN http on site1.test (", "DOWN 17 checks on web1.test")
	server.stop()
	server.serve()
	expect("UP 17 checks on web1.test")
}
