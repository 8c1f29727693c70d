package embed

import (
	"context"
	"errors"
	"net/http/httptrace"
	"sync"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
)

// A hundred outages at once are more than a long line with losses carries, unless the members compress what they send. But compression
// doubles an idle node's own memory, and can't be switched on without closing the connections. So a member decides when it starts, by how
// long it takes to reach the others. One end of a connection is enough: the other one follows, also in older releases.

// distance measures round trips by the connections that are made anyway.
type distance struct {
	mu    sync.Mutex
	began map[string]time.Time     // by address
	trips map[string]time.Duration // the shortest one to each address
}

// measure returns a context in which each attempt to connect is measured, without the search for the host's name.
func (d *distance) measure(ctx context.Context) context.Context {
	d.began = map[string]time.Time{}
	d.trips = map[string]time.Duration{}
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
	answered := err == nil || errors.Is(err, syscall.ECONNREFUSED) // A host whose member hasn't started yet answers, too.
	if !answered {
		return
	}
	trip := time.Since(d.began[addr])
	if before, known := d.trips[addr]; !known || trip < before {
		d.trips[addr] = trip
	}
}

// seemFar returns the addresses that are worth measuring again: a busy machine or a lost packet also makes a round trip long.
func (d *distance) seemFar() (addrs []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for addr, trip := range d.trips {
		if trip >= replica.LongLine {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// farthest returns the round trip to the farthest address.
func (d *distance) farthest() (longest time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, trip := range d.trips {
		longest = max(longest, trip)
	}
	return longest
}
