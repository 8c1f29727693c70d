package plugins

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

const (
	maxInquiry         = 15 * time.Second
	maxControlWait     = 2 * time.Second
	cachedFailurePause = 500 * time.Millisecond // between two queries, while a SERVFAIL may be cached
	maxResolvers       = 3                      // resolv.conf(5)
)

// inquiry finds out who is at fault when a lookup fails: the name's DNS, or this node's resolvers. It asks each resolver about the name
// again, between control questions about random names. inquiry_judge.go says what the replies prove.
type inquiry struct {
	resolvers []netip.AddrPort
	names     []string // the host's full names; the one that is most likely meant comes first
	types     []dnsType
	dial      func(ctx context.Context, network, address string) (net.Conn, error)
	random    *randomQuestions
	zones     *zoneWatches // may be nil
	canaries  *canaries    // likewise
}

// inquireIfSlow prepares an inquiry beside a lookup that begins now. A lookup that ends in time causes no further query. Otherwise the
// inquiry begins early, because a resolver may wait for a domain's dead servers far longer than a check lasts. The function result begins
// it at once, and waits for it.
func (c *call) inquireIfSlow(ctx context.Context, host string) (result func() error, dismiss func()) {
	ctx, cancel := context.WithCancel(ctx)
	result = sync.OnceValue(func() error { return c.inquire(ctx, host) })
	early := time.AfterFunc(slowAfter(ctx), func() { _ = result() })
	return result, func() {
		early.Stop()
		cancel()
	}
}

// inquire returns an error if the DNS of a host is broken, and nil if that isn't proven.
func (c *call) inquire(ctx context.Context, host string) error {
	system, random := systemResolver(c.names)
	if system == nil || c.aside {
		return nil
	}
	config, hostname := c.resolverSettings()
	q := inquiry{resolvers: resolversIn(config), names: likeliestFirst(host, fullNames(host, config, hostname)), dial: dialOf(system), random: random}
	q.zones = c.shared().zones
	q.canaries = c.shared().canaries
	if !c.v6 {
		q.types = append(q.types, dnsType(dnsmessage.TypeA))
	}
	if !c.v4 {
		q.types = append(q.types, dnsType(dnsmessage.TypeAAAA))
	}
	return q.run(ctx)
}

// resolversIn returns the name servers that the text of resolv.conf names, or else the system's default.
func resolversIn(config string) (all []netip.AddrPort) {
	for line := range strings.Lines(config) {
		words := strings.Fields(line)
		if len(words) < 2 || words[0] != "nameserver" {
			continue
		}
		if a, err := netip.ParseAddr(words[1]); err == nil {
			all = append(all, netip.AddrPortFrom(a, dnsPort))
		}
	}
	if len(all) == 0 {
		return []netip.AddrPort{netip.MustParseAddrPort("127.0.0.1:53"), netip.MustParseAddrPort("[::1]:53")}
	}
	return all[:min(len(all), maxResolvers)]
}

// likeliestFirst moves a host's own name before those with a search domain, if it has a dot.
func likeliestFirst(host string, names []string) []string {
	i := slices.Index(names, host+".")
	if i <= 0 || !strings.Contains(host, ".") {
		return names
	}
	return slices.Concat(names[i:i+1], names[:i], names[i+1:])
}

// run examines all resolvers at once, so that a dead one takes no time from the others. It ends a little before its context.
func (q inquiry) run(ctx context.Context) error {
	allowed := min(timeLeft(ctx)*19/20, maxInquiry)
	ctx, cancel := context.WithTimeout(ctx, allowed)
	defer cancel()
	replies := inParallel(q.resolvers, func(resolver netip.AddrPort) resolverReplies {
		if !q.worthAsking(ctx, resolver, min(allowed/3, maxControlWait)) {
			return resolverReplies{resolver: resolver.Addr(), lookups: []response{{name: q.names[0], says: saysNothing}}}
		}
		return q.examine(ctx, resolver, timeLeft(ctx))
	})
	return brokenDNS(q.names, replies)
}

// worthAsking waits for a resolver's canary, and reports whether further replies could change the verdict.
func (q inquiry) worthAsking(ctx context.Context, resolver netip.AddrPort, wait time.Duration) bool {
	if q.canaries == nil {
		return true
	}
	says := q.canaries.await(ctx, q, resolver, wait)
	if says == saysFailure { // It can prove nothing, but an address from it would refute another resolver.
		return len(q.resolvers) > 1
	}
	return says != saysNothing
}

// examine collects the replies of one resolver. The name has four fifths of the time, and the rest is for the last control questions.
func (q inquiry) examine(ctx context.Context, resolver netip.AddrPort, allowed time.Duration) resolverReplies {
	t := resolverReplies{resolver: resolver.Addr(), waited: allowed * 4 / 5}
	listening, stop := context.WithTimeout(ctx, t.waited)
	defer stop()

	var asking sync.WaitGroup
	var spared atomic.Bool
	zone := q.zones.watch(q, resolver, t.waited*3/4)
	sparing := q.sparing(zone, &spared)
	asking.Go(func() { t.lookups = sparing.askAll(listening, resolver, q.lookups()) })
	t.before = q.control(ctx, resolver, allowed/3)
	if !reachesOut(t.before) { // This resolver can prove nothing, but it may know an address.
		zone.discard()
		defer time.AfterFunc(allowed/10, stop).Stop()
		asking.Wait()
		return t
	}
	asking.Wait()
	t.askedTooRarely = spared.Load() && !zone.silent.Load()
	// The first SERVFAIL may be from a moment before the resolver's uplink came back. Resolvers even repeat it from their cache, most of
	// them for five seconds. So if the domain answers for a new name, its own name gets all the time.
	patient := t.stillFails() && q.answersBelow(listening, resolver, t.lookups)
	for t.stillFails() && listening.Err() == nil {
		t.update(q.askAll(listening, resolver, q.lookups()))
		if !patient {
			break
		}
		select {
		case <-listening.Done():
		case <-time.After(cachedFailurePause):
		}
	}
	if t.stillFails() {
		t.after = q.control(ctx, resolver, allowed)
	}
	return t
}

// answersBelow reports whether a resolver answers for a random name below one for which it has replied SERVFAIL.
func (q inquiry) answersBelow(ctx context.Context, resolver netip.AddrPort, lookups []response) bool {
	var failed []string
	for _, r := range lookups {
		if r.says == saysFailure && !isSingleWord(r.name) {
			failed = append(failed, r.name)
		}
	}
	return slices.ContainsFunc(q.askRandom(ctx, resolver, slices.Compact(failed), timeLeft(ctx)/3), response.answers)
}
