package proc

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

// from is a connection that seems to come from another address.
type from struct {
	net.Conn
	addr string
}

func (f from) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(f.addr))
}

// arriving is a listener to whom a test brings connections.
type arriving chan net.Conn

func (a arriving) Accept() (net.Conn, error) {
	if c, ok := <-a; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}
func (a arriving) Close() error { return nil }
func (arriving) Addr() net.Addr { return nil }

// full returns a listener whose room for other machines is full, a function that connects to it, and the server's ends of the connections.
func full(t *testing.T, c *crowd) (connect func(addr string) net.Conn, inside []net.Conn) {
	door := make(arriving, 1)
	l := c.limit(door)
	connect = func(addr string) net.Conn {
		here, there := net.Pipe()
		go func() { _, _ = io.Copy(io.Discard, here) }()
		t.Cleanup(func() { _ = here.Close() })
		door <- from{there, addr}
		c, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	for range cap(l.(*limited).others.places) {
		inside = append(inside, connect("192.0.2.1:9"))
		time.Sleep(time.Microsecond)
	}
	return connect, inside
}

func isOpen(c net.Conn) bool { _, err := c.Write([]byte("x")); return err == nil }

// However many connections others keep open, a new one gets the place of the idlest at once. Their number never grows.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c crowd
		connect, inside := full(t, &c)
		time.Sleep(time.Minute)
		isOpen(inside[0])
		began := time.Now()
		connect("127.0.0.1:9") // This machine has a room of its own.
		connect("192.0.2.2:9")
		if !isOpen(inside[0]) || isOpen(inside[1]) || !isOpen(inside[2]) || time.Since(began) > 0 || c.refused.Load() {
			t.Errorf("want only the idlest connection closed, at once; took %v, refused %v", time.Since(began), c.refused.Load())
		}
		_ = inside[1].Close() // as its server does
		connect("192.0.2.2:9")
		if isOpen(inside[3]) {
			t.Error("one that was closed twice made room for two")
		}
	})
}

// Busy clients are asked to close their connections. If none does, one loses its place, and the node knows that it may have missed a beat.
func TestBusyConnectionsMakeRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c crowd
		closes := func() bool {
			w := httptest.NewRecorder()
			c.thinned(http.NotFoundHandler()).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
			return w.Header().Get("Connection") == "close"
		}
		connect, inside := full(t, &c)
		if closes() {
			t.Error("connections are closed although nobody waits")
		}
		time.AfterFunc(connGrace/2, func() { _ = inside[7].Close() })
		connect("192.0.2.2:9")
		if !closes() || !isOpen(inside[0]) || c.refused.Load() {
			t.Error("want clients asked to close, and the place of the one that did")
		}
		connect("192.0.2.2:9")
		if isOpen(inside[1]) || !c.refused.Load() {
			t.Error("want the idlest connection closed, and that noted")
		}
		if time.Sleep(2 * connGrace); closes() {
			t.Error("connections are still closed after the crowd")
		}
	})
}
