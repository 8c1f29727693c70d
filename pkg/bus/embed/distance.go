package embed

import (
	"context"
	"errors"
	"net/http/httptrace"
	"sync"
	"syscall"
	"time"
)

// A hundred outages at once are more than a long line with losses carries, unless the members compress what they send. But compression
// doubles an idle node's own memory, and can't be switched on without closing the connections. So a member decides when it starts, by how
// long it takes to reach the others. One end of a connection is enough: the other one follows, also in older releases.

// distance measures round trips by the connections that are made anyway.
type distance struct {
	mu      sync.Mutex
	began   map[string]time.Time // by address
	longest time.Duration
}

// measure returns a context in which each attempt to connect is measured, without the search for the host's name.
func (d *distance) measure(ctx context.Context) context.Context {
	d.began = map[string]time.Time{}
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{ConnectStart: d.begin, ConnectDone: d.end})
}

func (d *distance) begin(_, addr string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.began[addr] = time.Now()
}

func (d *distance) end(_, addr string, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err == nil || errors.Is(err, syscall.ECONNREFUSED) { // A host whose member hasn't started yet answers, too.
		d.longest = max(d.longest, time.Since(d.began[addr]))
	}
}

// farthest returns the longest round trip so far.
func (d *distance) farthest() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.longest
}
