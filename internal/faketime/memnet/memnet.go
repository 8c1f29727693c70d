// Package memnet is the network of the mocks. In fake time it is in memory, because the clock can't move while a goroutine waits for a socket.
// Otherwise it is the loopback interface. So one mock serves both kinds of tests.
package memnet

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

var (
	listeners sync.Map // by address
	opened    atomic.Uint32
)

// The ports of the listeners in memory.
const firstPort, ports = 10_000, 50_000

// Listen listens on a free port of 127.0.0.1. The caller closes the listener.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	if !testrun.InFakeTime() {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	l := &listener{
		addr:  &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: firstPort + int(opened.Add(1)%ports)},
		conns: make(chan net.Conn), closed: make(chan struct{}),
	}
	listeners.Store(l.addr.String(), l)
	return l
}

// Server is httptest.NewServer on this network. The caller closes the server.
func Server(t testing.TB, h http.Handler) *httptest.Server {
	t.Helper()
	s := &httptest.Server{Listener: Listen(t), Config: &http.Server{Handler: h}}
	s.Start()
	s.Client().Transport = &http.Transport{DialContext: Dial}
	return s
}

// Dial connects to an address that Listen has given out. In fake time, every other address refuses the connection.
func Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	if !testrun.InFakeTime() {
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	to, _ := netip.ParseAddrPort(addr) // It is only for the error's text.
	refused := &net.OpError{Op: "dial", Net: network, Addr: net.TCPAddrFromAddrPort(to), Err: syscall.ECONNREFUSED}
	found, _ := listeners.Load(addr)
	l, ok := found.(*listener)
	if !ok {
		return nil, refused
	}
	near, far := bufferedPipe()
	select {
	case l.conns <- conn{far, l.addr}:
		return conn{near, l.addr}, nil
	case <-l.closed:
		_, _ = near.Close(), far.Close()
		return nil, refused
	case <-ctx.Done():
		_, _ = near.Close(), far.Close()
		return nil, ctx.Err()
	}
}

// Dialer is Dial for a client of the bus.
type Dialer struct{}

// Dial implements nats.CustomDialer.
func (Dialer) Dial(network, addr string) (net.Conn, error) {
	return Dial(context.Background(), network, addr)
}

// bufferedPipe is net.Pipe with room for one write in each direction. Without that, two ends that say goodbye at once would wait for each other.
func bufferedPipe() (near, far net.Conn) {
	near, nearInside := net.Pipe()
	far, farInside := net.Pipe()
	carry := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		_ = to.Close()
	}
	go carry(farInside, nearInside)
	go carry(nearInside, farInside)
	return near, far
}

// conn has the listener's address at both ends.
type conn struct {
	net.Conn
	addr net.Addr
}

// Read reports a timeout in the words of TCP, because they end up in the product's messages.
func (c conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if failed, ok := errors.AsType[*net.OpError](err); ok {
		failed.Net = "tcp"
	}
	return n, err
}

func (c conn) LocalAddr() net.Addr  { return c.addr }
func (c conn) RemoteAddr() net.Addr { return c.addr }

type listener struct {
	addr    net.Addr
	conns   chan net.Conn
	closed  chan struct{}
	closing sync.Once
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.closing.Do(func() {
		listeners.Delete(l.addr.String())
		close(l.closed)
	})
	return nil
}

func (l *listener) Addr() net.Addr { return l.addr }
