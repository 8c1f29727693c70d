package plugins

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
)

// maxEach is how many addresses a name may have for a check that tries all of them.
const maxEach = 16

// survey is the result of trying all addresses of a name.
type survey[T any] struct {
	tried  []attempt[T]  // sorted by address
	missed []string      // why the name may have addresses that weren't tried; always this node's fault
	lookup time.Duration // until the first address was known
	named  *lookup       // nil if the host is an address
}

// tryAll tries all addresses of a host at once, each as soon as it is known. It returns an error if there is none to try, or if there
// are more than maxEach.
func tryAll[T any](ctx context.Context, c *call, host string, try func(context.Context, netip.Addr) (T, error)) (survey[T], error) {
	s, stop := c.search(ctx, host, maxEach+1)
	defer stop()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var running sync.WaitGroup
	tried := make([]attempt[T], 0, maxEach) // never grows, so each attempt can write its own element
	for f := range s.answers {
		s.addAddresses(ctx, f)
		if len(tried)+len(s.queue) > maxEach {
			cancel()
			running.Wait()
			return survey[T]{}, own("%s has more than %d addresses, too many to try each; check them by their own names, or use -4 or -6", host, maxEach)
		}
		for len(s.queue) > 0 {
			tried = append(tried, attempt[T]{})
			result, addr := &tried[len(tried)-1], s.next()
			running.Go(func() { *result = trial[T]{try: try}.attempt(ctx, c, addr) })
		}
	}
	running.Wait()
	if len(tried) == 0 {
		err := s.nothing()
		noteAttempts[T](s, service{}, nil, nil, err)
		return survey[T]{}, err
	}
	lookup := s.took(tried[0].began)
	slices.SortFunc(tried, func(a, b attempt[T]) int { return a.addr.Compare(b.addr) })
	all := survey[T]{tried: tried, lookup: lookup, named: s.lookup}
	for _, a := range s.seen {
		if !slices.ContainsFunc(tried, func(t attempt[T]) bool { return t.addr == a }) {
			all.missed = append(all.missed, fmt.Sprintf("%s: this node has no route to it", a))
		}
	}
	if len(s.wrong) > 0 {
		all.missed = append(all.missed, "the resolver didn't answer every query about "+host)
	}
	return all, nil
}

// lacksIPv6 reports whether this node has a route to a public IPv6 address, but no public address of its own. Many machines without
// IPv6 are like that. A router may translate addresses, so trying is worthwhile, but silence says nothing about the host.
func lacksIPv6(to netip.Addr) bool {
	if to.Is4() || !isPublic(to) {
		return false
	}
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(to, 9))) // sends nothing
	if err != nil {
		return true
	}
	defer conn.Close()
	from, ok := conn.LocalAddr().(*net.UDPAddr)
	return !ok || !isPublic(from.AddrPort().Addr())
}

func isPublic(a netip.Addr) bool { return a.IsGlobalUnicast() && !a.IsPrivate() }

// noIPv6 is the reason for an address of which lacksIPv6 is true.
const noIPv6 = "this node has no public IPv6 address"

// ipv6Hint returns what to add to the text about an address that this node didn't reach; usually nothing. The node keeps its vote, because
// behind a router that translates addresses it would otherwise never report an outage.
func ipv6Hint(to netip.Addr) string {
	if !lacksIPv6(to) {
		return ""
	}
	return " (" + noIPv6 + ")"
}

// verdictAt is the outcome of a plugin at one address.
type verdictAt struct {
	outcome
	addr    netip.Addr
	took    time.Duration
	untried bool // this node couldn't reach the address, by its own fault
}

// eachAddress implements --each-address: it runs the whole plugin once for each address of its target.
func (c *call) eachAddress(ctx context.Context, args []string) outcome {
	target := c.targetName()
	all, err := tryAll(ctx, c, target, func(ctx context.Context, addr netip.Addr) (verdictAt, error) {
		one := newCall(c.plugin, c.env, c.names)
		check := c.plugin.open(one)
		if err := one.parse(args); err != nil {
			return verdictAt{}, own("%w", err)
		}
		one.pinned, one.budget = addr, c.budget-one.start.Sub(c.start)
		one.pages = c.pages
		defer one.end()
		v := verdictAt{outcome: check(ctx), addr: addr, took: one.responseTime()}
		v.evidence = one.course.evidence(v.outcome)
		c.learnFrom(one)
		if _, answered := one.course.reach(); !answered {
			if v.exit == exitFail && lacksIPv6(addr) {
				v.outcome = unknown(noIPv6)
			}
			v.untried = v.exit == exitUnknown
		}
		return v, nil
	})
	if err != nil {
		o := broken(err)
		o.evidence = c.course.evidence(o)
		return o
	}
	var verdicts []verdictAt
	for _, a := range all.tried {
		if a.err != nil {
			return broken(a.err)
		}
		verdicts = append(verdicts, a.got)
	}
	o := combine(verdicts, all.missed)
	o.evidence = combineEvidence(verdicts, o.exit)
	if o.evidence != nil {
		o.evidence.took[phaseName] += all.lookup
		if o.exit == exitFail {
			o.evidence.addNamed(all.named)
		}
	}
	return o
}

// learnFrom takes over what has happened at one address, and matters to the whole run.
func (c *call) learnFrom(one *call) {
	c.noRetry.CompareAndSwap(false, one.noRetry.Load())
	c.lostPage.CompareAndSwap(false, one.lostPage.Load())
	c.shortOfFiles.CompareAndSwap(false, one.shortOfFiles.Load())
}

// combineEvidence returns the evidence of the slowest address that works, or else of the first one that failed in a known phase. The
// other addresses are its others, unless it is unclear how they ended.
func combineEvidence(all []verdictAt, exit int) *evidence {
	var main verdictAt
	var endings []ending
	for _, v := range all {
		e, works := v.evidence, v.exit <= exitWarning
		if e == nil {
			continue
		}
		if main.evidence == nil || works && (main.exit > exitWarning || v.took > main.took) || main.exit > exitWarning && e.failed && !main.evidence.failed {
			main = v
		}
		if works || e.failed && !e.elsewhere {
			endings = append(endings, ending{addr: v.addr, phase: e.phase, fault: e.fault, works: works})
		}
	}
	if main.evidence == nil || exit == exitUnknown {
		return nil
	}
	e := *main.evidence
	e.others = slices.DeleteFunc(endings, func(other ending) bool { return other.addr == main.addr })
	return &e
}

// combine returns one outcome for those of all addresses. Addresses that this node couldn't try don't count. The text, the perfdata and
// the further details are those of the worst address, or else of the slowest one.
func combine(all []verdictAt, missed []string) outcome {
	counted := slices.DeleteFunc(slices.Clone(all), func(v verdictAt) bool { return v.untried })
	if len(counted) == 0 {
		return all[0].outcome
	}
	var count [exitUnknown + 1]int
	var addrs []netip.Addr
	worst, severity := counted[0], [...]int{exitOK: 0, exitWarning: 1, exitUnknown: 2, exitFail: 3}
	for _, v := range counted {
		count[v.exit]++
		addrs = append(addrs, v.addr)
		if severity[v.exit] > severity[worst.exit] || v.exit == exitOK && worst.exit == exitOK && v.took > worst.took {
			worst = v
		}
	}
	o, n, up := worst.outcome, len(counted), count[exitOK]+count[exitWarning]
	switch {
	case n == 1:
	case count[exitOK] == n:
		o.text = fmt.Sprintf("all %d addresses are OK; the slowest is %s: %s", n, worst.addr, o.text)
	case count[exitFail] == n:
		o.text = fmt.Sprintf("all %d addresses fail; %s: %s", n, worst.addr, o.text)
	default:
		state := [...]string{exitWarning: "warning", exitUnknown: "no result", exitFail: "failure"}[worst.exit]
		o.exit, o.text = exitWarning, fmt.Sprintf("%s at %d of %d addresses; %s: %s", state, count[worst.exit], n, worst.addr, o.text)
		if up == 0 { // A warning would count as up.
			o.exit = exitUnknown
		}
	}
	if skipped := len(all) - n + len(missed); skipped > 0 {
		o.text += " (this node can't try every address)"
	}
	o.perf = append(slices.Clone(o.perf), fmt.Sprintf("addresses_up=%d;;;0;%d", up, n))
	o.detail = slices.Concat([]string{addressLine(addrs)}, linesOf(all, missed), slices.DeleteFunc(slices.Clone(o.detail), isAddressLine))
	return o
}

// linesOf returns a line of detail for each address.
func linesOf(all []verdictAt, missed []string) (lines []string) {
	for _, v := range all {
		if v.untried {
			lines = append(lines, fmt.Sprintf("not tried: %s: %s", v.addr, v.text))
		} else {
			lines = append(lines, fmt.Sprintf("%s: %s %s", v.addr, [...]string{"OK", "WARNING", "FAIL", "UNKNOWN"}[v.exit], v.text))
		}
	}
	for _, why := range missed {
		lines = append(lines, "not tried: "+why)
	}
	return lines
}

// targetName returns the name whose addresses the plugin connects to.
func (c *call) targetName() string {
	if c.target == nil {
		return cmp.Or(c.address, c.host)
	}
	return cmp.Or(c.address, c.target(), c.host)
}

func (c *call) isTarget(host string) bool { return strings.EqualFold(host, c.targetName()) }
