package embed

import (
	"maps"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// After a break, two members call each other at the same moment. Each keeps the connection that it made itself, and closes the other one
// as a duplicate. So both are gone, and both members call again a second later. The server varies that second by a tenth, which separates
// the calls of neighbours. Between continents they go on crossing for minutes.
//
// So if a member keeps calling, the one with the greater id answers late. By then the caller has closed that member's own connection, and
// the call is no duplicate any more.
const (
	crossingAfter = 2 * time.Second         // calls that go on for longer have crossed
	crossingGap   = 6 * time.Second         // a call after such a pause begins anew
	giveWay       = 1500 * time.Millisecond // up to two round trips are needed; after 2 s the caller hangs up
)

// mostCallers is how many callers are remembered. A caller can give any id.
const mostCallers = 256

// crossing sees every call of another member. It refuses none: the cluster key is checked by TLS.
type crossing struct {
	id      string // of this server; each start has another one
	stopped chan struct{}
	stop    func() // ends all waiting, so that the server can stop

	mu    sync.Mutex
	calls map[string]series // by the caller's id
}

// series is the calls of one member that follow each other closely.
type series struct{ first, last time.Time }

func newCrossing() *crossing {
	stopped := make(chan struct{})
	return &crossing{calls: map[string]series{}, stopped: stopped, stop: sync.OnceFunc(func() { close(stopped) })}
}

// Check is called by the server before it reads anything else from the caller.
func (c *crossing) Check(caller server.ClientAuthentication) bool {
	select {
	case <-time.After(c.delay(caller.GetOpts().Name, time.Now())):
	case <-c.stopped:
	}
	return true
}

// delay records a call, and returns how long it has to wait.
func (c *crossing) delay(caller string, now time.Time) time.Duration {
	if caller >= c.id {
		return 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.calls, func(_ string, s series) bool { return now.Sub(s.last) >= crossingGap })
	s, known := c.calls[caller]
	if !known {
		if len(c.calls) >= mostCallers {
			return 0
		}
		s.first = now
	}
	s.last = now
	c.calls[caller] = s
	if now.Sub(s.first) < crossingAfter {
		return 0
	}
	return giveWay
}
