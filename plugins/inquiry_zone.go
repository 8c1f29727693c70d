package plugins

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

// Only many unanswered queries show that a name is silent, and that no packets were lost. If each check of a silent domain sent them, a resolver
// such as Pi-hole would refuse this node, and hide all other outages. So the checks of a worker show that once for their domain, with a random
// name. While the domain is silent, each check still asks for its own name, but rarely.
const (
	sendsIfSilent = 2 // of a lookup
	sendEvery     = 7 // Of an inquiry's maxSends, two then follow the first control questions, when the resolver is known to work.
	maxZoneWait   = 4 * time.Second
	silentFor     = time.Minute      // how long a domain or a resolver counts as silent
	clearedFor    = 10 * time.Second // how long nobody asks again about a domain that is cleared
)

// zoneWatches has the recent questions about domains. A nil pointer has none, and asks none: a single run has nobody to share with.
type zoneWatches struct {
	mu  sync.Mutex
	all map[zoneAt]*zoneWatch
}

// zoneWatch is the question whether a resolver answers for any name in a domain. It is open at first, and then has one of two outcomes:
//
//   - Cleared: the domain has answered, or the resolver fails for other domains, too. Checks send all their queries.
//   - Silent: the time was over without a reply. Checks leave out most repetitions, and may still call the domain broken.
//
// While it is open, checks leave out repetitions, too. A check that has left out most judges only if the domain has turned out silent.
type zoneWatch struct {
	began   time.Time
	cleared atomic.Bool
	silent  atomic.Bool
}

// mayBeSilent reports whether the domain is silent, or has been so far.
func (w *zoneWatch) mayBeSilent() bool { return w != nil && !w.cleared.Load() }

// discard ends the suspicion against the domain.
func (w *zoneWatch) discard() {
	if w != nil {
		w.cleared.Store(true)
	}
}

func (w *zoneWatch) isStale() bool {
	age := time.Since(w.began)
	return age > silentFor || age > clearedFor && w.cleared.Load()
}

// domainOf returns the zone that a full name shares with its neighbours: "shop.example." for itself, and for "www.shop.example.".
func domainOf(name string) string {
	name = strings.ToLower(name)
	if _, parent, _ := strings.Cut(name, "."); strings.Count(parent, ".") > 1 {
		return parent
	}
	return name
}

// find returns the recent question about the domain of a full name; nil if there is none.
func (z *zoneWatches) find(name string, resolver netip.AddrPort) *zoneWatch {
	if z == nil {
		return nil
	}
	z.mu.Lock()
	defer z.mu.Unlock()
	if w := z.all[zoneAt{domainOf(name), resolver}]; w != nil && !w.isStale() {
		return w
	}
	return nil
}

// watch is find for an inquiry's likeliest name, but asks the question if there is none. The resolver then has the time wait.
func (z *zoneWatches) watch(q inquiry, resolver netip.AddrPort, wait time.Duration) *zoneWatch {
	if z == nil || isSingleWord(q.names[0]) || wait < leastSilence {
		return nil
	}
	about := zoneAt{domainOf(q.names[0]), resolver}
	random, err := randomNameIn(about.zone)
	if err != nil {
		return nil // The zone is too long for a name below it.
	}
	z.mu.Lock()
	defer z.mu.Unlock()
	maps.DeleteFunc(z.all, func(_ zoneAt, w *zoneWatch) bool { return w.isStale() })
	if z.all == nil {
		z.all = map[zoneAt]*zoneWatch{}
	}
	if z.all[about] == nil {
		z.all[about] = &zoneWatch{began: time.Now()}
		go z.all[about].ask(q, resolver, random, min(wait, maxZoneWait))
	}
	return z.all[about]
}

// ask outlasts the run that has begun it, by maxZoneWait at most.
func (w *zoneWatch) ask(q inquiry, resolver netip.AddrPort, name dnsmessage.Name, wait time.Duration) {
	ctx, stop := context.WithTimeout(context.Background(), wait)
	defer stop()
	inParallel([]dnsmessage.Type{dnsmessage.TypeA, dnsmessage.TypeAAAA}, func(typ dnsmessage.Type) (none struct{}) {
		if q.askWithin(ctx, resolver, []dnsQuestion{{name: name, typ: dnsType(typ)}}, wait)[0].says != saysNothing {
			w.discard()
			stop()
		}
		return none
	})
	w.silent.Store(!w.cleared.Load())
}

// sparing returns the inquiry for the lookups. It leaves out repetitions while the domain may be silent, and sets spared if that were most.
func (q inquiry) sparing(zone *zoneWatch, spared *atomic.Bool) inquiry {
	dial := q.dial
	q.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &sparingConn{Conn: conn, zone: zone, spared: spared}, nil
	}
	return q
}

// sparingConn carries one question of an inquiry.
type sparingConn struct {
	net.Conn
	zone    *zoneWatch
	spared  *atomic.Bool
	due     int // sends, with those that were left out
	leftOut int
}

// Write implements io.Writer.
func (c *sparingConn) Write(p []byte) (int, error) {
	needed := c.due%sendEvery == 0 || !c.zone.mayBeSilent()
	c.due++
	if needed {
		return c.Conn.Write(p)
	}
	if c.leftOut++; c.leftOut > maxSends/2 {
		c.spared.Store(true)
	}
	return len(p), nil
}
