package proc

import (
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Each address has room for a limited number of connections, because checks need file descriptors, too. A crowd at a status page must not use
// up that room, or jobs couldn't report. So a new connection takes the place of the one that has got nothing for the longest time.

const (
	maxConns   = 500             // of other machines, and as many of this one, such as those of a proxy
	connGrace  = time.Second     // a connection keeps its place for so long after it began or got something
	connLively = 3 * time.Second // one that loses it sooner may have been a beat
)

// crowd says how full the addresses of a process were.
type crowd struct {
	until   atomic.Int64 // in Unix nanoseconds: up to then, connections are closed after each reply
	refused atomic.Bool  // a lively connection lost its place since Accepts was called
}

// thinned makes clients give up their connections while others wait for room.
func (c *crowd) thinned(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if time.Now().UnixNano() < c.until.Load() {
			w.Header().Set("Connection", "close")
		}
		next.ServeHTTP(w, r)
	})
}

// limited is a listener with two rooms.
type limited struct {
	net.Listener
	local, others *room
}

// limit returns a listener that limits the connections of l.
func (c *crowd) limit(l net.Listener) net.Listener {
	const share = 8 // Two addresses with two rooms each take half of the descriptors at most.
	size := uint64(maxConns)
	if files := new(syscall.Rlimit); syscall.Getrlimit(syscall.RLIMIT_NOFILE, files) == nil {
		size = min(size, max(files.Cur/share, 1))
	}
	newRoom := func() *room { return &room{crowd: c, places: make(chan struct{}, size), guests: map[*guest]bool{}} }
	return &limited{l, newRoom(), newRoom()}
}

// Accept implements net.Listener. While it waits for room, the kernel keeps further connections.
func (l *limited) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	if isLoopback(c.RemoteAddr().String()) {
		return l.local.enter(c), nil
	}
	return l.others.enter(c), nil
}

type room struct {
	crowd  *crowd
	places chan struct{} // one token for each guest

	mu     sync.Mutex
	guests map[*guest]bool
}

// guest is a connection that has a place.
type guest struct {
	net.Conn
	served atomic.Pointer[time.Time] // when it began, or last got something
	leave  func()
}

func (g *guest) Write(p []byte) (int, error) {
	g.served.Store(new(time.Now()))
	return g.Conn.Write(p)
}

// Close implements net.Conn.
func (g *guest) Close() error {
	defer g.leave()
	return g.Conn.Close()
}

// CloseWrite lets the server finish a reply to a client that is still sending.
func (g *guest) CloseWrite() error {
	if c, ok := g.Conn.(interface{ CloseWrite() error }); ok {
		return c.CloseWrite()
	}
	return nil
}

// enter gives a connection a place, within connGrace. One goroutine calls it.
func (r *room) enter(c net.Conn) net.Conn {
	select {
	case r.places <- struct{}{}:
	default:
		r.makeRoom()
	}
	g := &guest{Conn: c}
	g.served.Store(new(time.Now()))
	g.leave = sync.OnceFunc(func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.guests, g)
		<-r.places
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	r.guests[g] = true
	return g
}

// makeRoom takes a place that becomes free, or else that of the idlest guest.
func (r *room) makeRoom() {
	r.crowd.until.Store(time.Now().Add(2 * connGrace).UnixNano())
	_, idle := r.idlest()
	select {
	case r.places <- struct{}{}:
		return
	case <-time.After(connGrace - idle):
	}
	if g, idle := r.idlest(); g != nil {
		if idle < connLively {
			r.crowd.refused.Store(true)
		}
		_ = g.Close() // Its server finds that out.
	}
	r.places <- struct{}{}
}

func (r *room) idlest() (found *guest, idle time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	for g := range r.guests {
		if since := now.Sub(*g.served.Load()); found == nil || since > idle {
			found, idle = g, since
		}
	}
	return found, idle
}
