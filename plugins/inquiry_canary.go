package plugins

import (
	"context"
	"math/bits"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

// An overloaded resolver can't recover if thousands of checks repeat their queries. So when lookups are slow, the runs of a worker ask it
// one question together, the canary. Until the canary has a reply, inquiries ask nothing, and lookups back off.
//
// The canary is a random name in distantZone. So dead domains don't make a resolver look silent, however many there are, and a cache
// doesn't hide a dead uplink. A lookup always sends its first queries, so a resolver that comes back is used at once.
const (
	canaryFreshFor = time.Second // how long a reply counts
	canarySlowdown = 2           // After a canary without a reply, the next one is repeated half as often.
	freeQueries    = 4           // of a lookup to each resolver: two in each family
)

// queriesIfSilent returns how many queries in a row a lookup may have sent to a silent resolver. With the default timeout, it gets one
// more after 3 s, 6 s, 12 s and so on.
func queriesIfSilent(waited, slow time.Duration) int {
	return freeQueries + bits.Len(uint(waited/(3*slow)))
}

// canaries has the latest canary of each resolver. A nil pointer has none: a single run has nobody to share with.
type canaries struct {
	mu     sync.Mutex
	latest map[netip.AddrPort]*canary
}

// canary is the question whether a resolver replies. To read its result, hold the mutex or wait for done.
type canary struct {
	done  chan struct{}
	ended time.Time // zero while it is asked
	says  meaning
}

// newerThan reports whether the canary is still asked, or was within the given time.
func (c *canary) newerThan(age time.Duration) bool {
	return c != nil && (c.ended.IsZero() || time.Since(c.ended) < age)
}

func (c *canary) unanswered() bool { return c.newerThan(silentFor) && c.says == saysNothing }

// silent reports whether a resolver owes the reply to its canary.
func (cs *canaries) silent(resolver netip.AddrPort) bool {
	if cs == nil {
		return false
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return cs.latest[resolver].unanswered()
}

// await returns what a resolver says to a canary within the time wait.
func (cs *canaries) await(ctx context.Context, q inquiry, resolver netip.AddrPort, wait time.Duration) meaning {
	ctx, stop := context.WithTimeout(ctx, wait)
	defer stop()
	for {
		c := cs.current(q, resolver)
		select {
		case <-ctx.Done():
			return saysNothing
		case <-c.done:
		}
		if c.says != saysNothing || ctx.Err() != nil {
			return c.says
		}
	}
}

// current returns the canary that is being asked, or has a fresh reply. If there is none, it begins one.
func (cs *canaries) current(q inquiry, resolver netip.AddrPort) *canary {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	pace := maxControlWait
	switch last := cs.latest[resolver]; {
	case last.unanswered() && !last.ended.IsZero():
		pace *= canarySlowdown
	case last.newerThan(canaryFreshFor):
		return last
	}
	if cs.latest == nil {
		cs.latest = map[netip.AddrPort]*canary{}
	}
	c := &canary{done: make(chan struct{}), says: saysNothing}
	cs.latest[resolver] = c
	go cs.ask(c, q, resolver, pace)
	return c
}

// ask outlasts the run that has begun it, which ends early if another resolver knows the address.
func (cs *canaries) ask(c *canary, q inquiry, resolver netip.AddrPort, pace time.Duration) {
	ctx, stop := context.WithTimeout(context.Background(), maxControlWait)
	defer stop()
	name, _ := randomNameIn(distantZone) // That zone is short enough.
	reply := q.askWithin(ctx, resolver, []dnsQuestion{{name: name, typ: dnsType(dnsmessage.TypeA)}}, pace)[0]
	cs.mu.Lock()
	defer cs.mu.Unlock()
	c.says = reply.says
	c.ended = time.Now()
	close(c.done)
}
