package plugins

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// resolutionDelay is how long an IPv4 address waits for the IPv6 ones (RFC 8305, section 3).
	resolutionDelay = 50 * time.Millisecond
	// slowLookup is how long a lookup may take before it causes further queries, or an eighth of the run's time if that is less.
	slowLookup     = time.Second
	resolverConfig = "/etc/resolv.conf"
	maxNdots       = 15 // resolv.conf(5)
	maxFullNames   = 16 // that a host's name may stand for
	maxAnswers     = 2 * maxFullNames
)

// search looks up the addresses of a host. It queries both address families in parallel and returns each answer at once (RFC
// 8305), because some name servers ignore queries for IPv6 addresses.
type search struct {
	call    *call
	host    string
	answers chan found // closed after the last one
	lookup  *lookup    // nil if the host is an address, or is pinned to one

	began   time.Time  // of the queries; zero if there is none
	literal netip.Addr // set if the host is one address, or has one in /etc/hosts

	open  int          // families that may still answer
	left  int          // how many more addresses may be tried
	queue []netip.Addr // the addresses to try next, in this order
	seen  []netip.Addr
	noWay error   // why an address can't be reached from here
	wrong []error // failed lookups; "not found" is no failure

	doubtful bool // an answer is second-hand; with split DNS, only the first resolver knows the name

	queries *queries     // nil if there is no query, like inquire
	inquire func() error // begins the inquiry unless it has begun, and waits for its result
}

// found is the answer to one lookup.
type found struct {
	addrs []netip.Addr
	err   error
	late  bool // it came only after a resolver had stayed silent

	secondHand bool // the first resolver gave no reply, and a later one was asked
}

// search starts the lookups for at most limit addresses. They may take half of the run's time, so that the host has the other
// half to answer. If they fail or are slow, an inquiry finds out why.
func (c *call) search(ctx context.Context, host string, limit int) (s *search, stop func()) {
	if c.address != "" && strings.EqualFold(host, c.host) {
		host = c.address
	}
	s = &search{call: c, host: host, left: limit, open: len(c.families())}
	known := []netip.Addr{c.pinned}
	if !c.pinned.IsValid() || !c.isTarget(host) {
		known = knownAddresses(ctx, host)
		if len(known) == 0 || !isAddress(host) {
			s.lookup = c.newLookup()
		}
	}
	if len(known) > 0 {
		if s.lookup != nil {
			s.lookup.add(found{addrs: known})
			close(s.lookup.done)
		}
		s.open = 0
		if len(known) == 1 {
			s.literal = known[0].Unmap()
		}
		s.answers = make(chan found, 1)
		s.answers <- found{addrs: known}
		close(s.answers)
		return s, func() {}
	}
	s.began = time.Now()
	inquire, dismiss := c.inquireIfSlow(ctx, host)
	s.inquire = inquire
	s.queries = c.newQueries(ctx, host, c.families(), dismiss)
	ctx, release := c.outlasting(ctx)
	s.answers = make(chan found, maxAnswers) // has room for all answers, as the reader may stop early
	go func() {
		defer close(s.answers)
		defer close(s.lookup.done)
		s.queries.run(ctx, func(f found) {
			s.lookup.add(f)
			s.answers <- f
		})
	}()
	return s, func() {
		release()
		dismiss()
		s.queries.unneeded.Store(true)
	}
}

// resolverSettings returns the text of resolv.conf and this machine's name. If one is missing, the defaults count.
func (c *call) resolverSettings() (config, hostname string) {
	hostname, _ = os.Hostname()
	if shared, inWorker := c.names.(workerResolver); inWorker {
		return shared.config, hostname
	}
	return readResolverConfig(), hostname
}

func readResolverConfig() string {
	text, _ := os.ReadFile(resolverConfig)
	return string(text)
}

// took returns how long the name servers took, if the first address was tried at the given time. It leaves out resolverWait.
func (s *search) took(until time.Time) time.Duration {
	if s.began.IsZero() {
		return 1
	}
	return max(until.Sub(s.began)-time.Duration(s.queries.stalled.Load()), 1)
}

// only returns the address of a host that has just one, which needs no query. Then nothing has to happen at the same time, and
// the route matters only if the attempt fails.
func (s *search) only(ctx context.Context) (a netip.Addr, ok bool) {
	if !s.literal.IsValid() || s.literal.Zone() != "" || ctx.Err() != nil || s.call.v4 || s.call.v6 {
		return netip.Addr{}, false
	}
	return s.literal, true
}

// noWay returns the error for an address without a route.
func noWay(a netip.Addr, err error) error { return own("no way from here to %s: %s", a, reason(err)) }

// families returns the address families to query.
func (c *call) families() []string {
	switch {
	case c.v4:
		return []string{"ip4"}
	case c.v6:
		return []string{"ip6"}
	}
	return []string{"ip6", "ip4"}
}

// knownAddresses returns the addresses that need no query: the host itself if it is an address, or its entry in /etc/hosts.
func knownAddresses(ctx context.Context, host string) []netip.Addr {
	if a, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{a}
	}
	file := net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) { return nil, errNoDNS }}
	addrs, err := file.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil
	}
	return addrs
}

func isAddress(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil
}

var errNoDNS = errors.New("DNS is not used")

// fullNames returns the fully qualified names for a host, in the order in which the system's resolver tries them
// (resolv.conf(5)). The resolver can't do that for a query of one family: if the first name had no address of that family, it
// would continue with the next name and return the address of another host.
func fullNames(host, config, hostname string) []string {
	if strings.HasSuffix(host, ".") {
		return []string{host}
	}
	_, domain, _ := strings.Cut(hostname, ".")
	domains, ndots := strings.Fields(domain), 1
	for line := range strings.Lines(config) {
		words := strings.Fields(line)
		if len(words) < 2 {
			continue
		}
		switch words[0] {
		case "domain":
			domains = words[1:2]
		case "search":
			domains = words[1:]
		case "options":
			for _, w := range words[1:] {
				if n, err := strconv.Atoi(strings.TrimPrefix(w, "ndots:")); err == nil && strings.HasPrefix(w, "ndots:") {
					ndots = min(max(n, 0), maxNdots)
				}
			}
		}
	}
	var names []string
	for _, d := range domains {
		if d = strings.Trim(d, "."); d != "" {
			names = append(names, host+"."+d+".")
		}
	}
	names = names[:min(len(names), maxFullNames-1)]
	if strings.Count(host, ".") >= ndots {
		return slices.Insert(names, 0, host+".")
	}
	return append(names, host+".")
}

// addAddresses adds the addresses of one answer to the queue if this node has a route to them. It returns how long to wait for the other
// family before the first attempt.
func (s *search) addAddresses(ctx context.Context, f found) time.Duration {
	if f.failed() {
		s.wrong = append(s.wrong, f.err)
	}
	s.doubtful = s.doubtful || f.secondHand
	s.open--
	for _, a := range f.addrs {
		a = a.Unmap()
		if slices.Contains(s.seen, a) || s.call.v4 && !a.Is4() || s.call.v6 && a.Is4() {
			if !slices.Contains(s.seen, a) {
				s.noWay = orFirst(s.noWay, nameError{fmt.Errorf("%s has no %s address, only %s", s.host, s.call.family(), a), faultNoAddress})
			}
			continue
		}
		s.seen = append(s.seen, a)
		if err := routed(ctx, a); err != nil {
			s.call.noteShortage(err)
			s.noWay = noWay(a, err)
			continue
		}
		s.queue = append(s.queue, a)
	}
	slices.SortStableFunc(s.queue, func(a, b netip.Addr) int { return b.BitLen() - a.BitLen() }) // IPv6 first
	s.queue = takeTurns(s.queue)
	s.queue = s.queue[:min(len(s.queue), s.left)]
	if s.open > 0 && len(s.queue) > 0 && s.queue[0].Is4() {
		return resolutionDelay
	}
	return 0
}

func orFirst(first, err error) error {
	if first != nil {
		return first
	}
	return err
}

// family names the address family that -4 or -6 selected.
func (c *call) family() string {
	if c.v4 {
		return "IPv4"
	}
	return "IPv6"
}

// next removes the first address from the queue.
func (s *search) next() netip.Addr {
	a := s.queue[0]
	s.queue = s.queue[1:]
	s.left--
	return a
}

// nothing returns the error of a search without an address to try. A name that doesn't exist or whose DNS is broken is the host's
// fault. A missing route and a resolver that doesn't work are this node's fault.
func (s *search) nothing() error {
	var dns *net.DNSError
	switch {
	case s.noWay != nil:
		return s.noWay
	case len(s.wrong) == 0 && (strings.Contains(s.host+".", "-.") || strings.Contains("."+s.host, ".-")):
		return own("a name with a hyphen at an end of a part, as in %s, can't be looked up here; give its address", s.host)
	case len(s.wrong) == 0 && !s.doubtful:
		return s.notFound()
	}
	if err := s.inquire(); err != nil {
		return err
	}
	if len(s.wrong) == 0 {
		return own("the first resolver, %s, gave no answer about %s, and a later one doesn't know the name", s.queries.resolvers[0].Addr(), s.host)
	}
	err := s.wrong[0]
	switch {
	case errors.As(err, &dns) && !dns.IsTimeout:
		return own("the resolver can't say where %s is: %s", s.host, resolverSaid(dns))
	case timedOut(err), dns != nil:
		return own("the resolver gave no answer about %s within %s", s.host, fineSpan(s.call.budget/2))
	}
	return own("the resolver can't say where %s is: %w", s.host, err)
}

// notFound returns the error for a name that the resolvers have denied.
func (s *search) notFound() error {
	if _, domain, _ := strings.Cut(strings.TrimSuffix(s.host, "."), "."); strings.EqualFold(domain, "local") {
		return own("no resolver knows %s, and names from Avahi or Bonjour can't be looked up here; give the host an address in its _host", s.host)
	}
	or := "no address for it"
	if s.call.v4 || s.call.v6 {
		or = "it has no " + s.call.family() + " address"
	}
	err := fmt.Errorf("host name %s not found: DNS has no such name, or %s", s.host, or)
	return nameError{err, s.queries.lacks()}
}

func resolverSaid(dns *net.DNSError) string {
	if dns.Server == "" {
		return dns.Err
	}
	return fmt.Sprintf("%s (asked %s)", dns.Err, dns.Server)
}
