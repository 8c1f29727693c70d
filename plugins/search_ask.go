package plugins

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"
)

// impatience is by how much a run shortens its wait for a resolver that was silent before. Each redirect needs another lookup.
const impatience = 8

// queries are what a search asks the resolvers.
type queries struct {
	call      *call
	host      string
	names     []string // are tried in this order
	networks  []string // are queried in parallel
	resolvers []netip.AddrPort
	slow      time.Duration // until then, only the first resolver is asked, and only once
	onAddress func()        // is called when any resolver knows an address

	exists, missing atomic.Bool // a name server has said so about the name
	unneeded        atomic.Bool // the search is over, so no query is repeated

	began      time.Time
	unanswered [maxResolvers]atomic.Int32 // how many queries each resolver got since its last reply

	stalled atomic.Int64 // their part of the run's resolverWait
}

func (c *call) newQueries(ctx context.Context, host string, networks []string, onAddress func()) *queries {
	config, hostname := c.resolverSettings()
	return &queries{
		call: c, host: host, names: fullNames(host, config, hostname), networks: networks,
		resolvers: resolversIn(config), slow: slowAfter(ctx), onAddress: onAddress,
	}
}

// slowAfter returns how long a lookup that begins now may take before it causes further queries.
func slowAfter(ctx context.Context) time.Duration {
	return max(min(slowLookup, timeLeft(ctx)/8), time.Millisecond)
}

// allAddresses returns the addresses of a host in both families, whatever the run's options say. It returns nil if it finds none.
func (c *call) allAddresses(ctx context.Context, host string, onAddress func()) (addrs []netip.Addr) {
	q := c.newQueries(ctx, host, []string{"ip6", "ip4"}, onAddress)
	q.run(ctx, func(f found) { addrs = append(addrs, f.addrs...) })
	return addrs
}

// run delivers each answer, and returns after the last one.
func (q *queries) run(ctx context.Context, deliver func(found)) {
	f := failover{resolvers: len(q.resolvers), patience: q.slow, lookUp: q.lookUp}
	if q.call.resolverWait() > 0 {
		f.patience /= impatience
	}
	q.began = time.Now()
	var late, hasAddress bool
	f.run(ctx, func(answer found) {
		late = late || answer.late && answer.secondHand
		endsWait := !hasAddress && len(answer.addrs) > 0
		if endsWait && late {
			q.stalled.Store(int64(time.Since(q.began)))
			q.call.stalled.Add(q.stalled.Load())
		}
		hasAddress = hasAddress || endsWait
		deliver(answer)
	})
}

// lookUp tries the names until one has an address. It leaves out the first resolvers, as many as skipped says.
func (q *queries) lookUp(ctx context.Context, skipped int, report func(found)) {
	for _, name := range q.names {
		each := make(chan found, len(q.networks))
		for _, network := range q.networks {
			go func() { each <- q.ask(ctx, skipped, network, name) }()
		}
		hasAddress := false
		for range q.networks {
			f := <-each
			if len(f.addrs) > 0 {
				hasAddress = true
				q.onAddress()
			}
			report(f)
		}
		if hasAddress {
			return
		}
	}
}

// ask queries one name in one family.
func (q *queries) ask(ctx context.Context, skipped int, network, name string) (f found) {
	defer func() {
		if p := recover(); p != nil { // uncaught it would end the process with what reads as "the host is down"
			f.err = own("%s crashed: %v", q.call.plugin.name, p)
		}
	}()
	one := &addressQuery{queries: q, name: name, skipped: skipped, meant: q.means(name)}
	f.addrs, f.err = one.resolver().LookupNetIP(ctx, network, name)
	f.late = skipped > 0 || one.late.Load()
	f.secondHand = one.askedLater.Load() && !one.firstReplied.Load()
	if dns, ok := errors.AsType[*net.DNSError](f.err); ok {
		dns.Server, _ = one.inOrder(dns.Server)
	}
	// systemd-resolved rejects a single word without asking anybody. Then the answers about the search domains decide.
	bareWord := isSingleWord(name) && len(q.names) > 1
	if bareWord && one.rejected.Load() {
		f.err = nil
	}
	return f
}

// means reports whether a full name may be the one that people mean. A name with a dot is meant as it is, so it says nothing that it
// doesn't exist in a search domain.
func (q *queries) means(name string) bool {
	host := strings.TrimSuffix(q.host, ".")
	return !strings.Contains(host, ".") || name == host+"."
}

// lacks returns the fault of a name for which no address was found. It is empty if the replies don't agree.
func (q *queries) lacks() fault {
	switch exists, missing := q.exists.Load(), q.missing.Load(); {
	case exists && !missing:
		return faultNoAddress
	case missing && !exists:
		return faultNoName
	}
	return ""
}
