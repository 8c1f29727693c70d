package cause_test

import (
	"net/netip"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// In these tests the check https fails from second 0 on. A run that times out takes 10 s.

var (
	zero = time.Date(2026, 3, 14, 3, 12, 0, 0, time.UTC)

	host, second, v6 = netip.MustParseAddr("192.0.2.7"), netip.MustParseAddr("192.0.2.8"), netip.MustParseAddr("2001:db8::7")
	// The routers on the way to the host.
	gateway, middle, last = netip.MustParseAddr("203.0.113.1"), netip.MustParseAddr("198.51.100.1"), netip.MustParseAddr("192.0.2.1")
	mute                  = netip.Addr{}
)

const ms = events.Millis(time.Millisecond)

func at(s float64) time.Time { return zero.Add(time.Duration(s * float64(time.Second))) }

type (
	vote   = events.NodeVote
	change = func(*events.Probe)
)

func address(a netip.Addr) change { return func(p *events.Probe) { p.Address = a } }
func port(n uint16) change        { return func(p *events.Probe) { p.Port = n } }
func icmp(p *events.Probe)        { p.Port, p.Transport = 0, events.TransportICMP }
func udp(p *events.Probe)         { p.Port, p.Transport = 53, events.TransportUDP }
func elsewhere(p *events.Probe)   { p.Elsewhere = true }
func other(a events.Attempt) change {
	return func(p *events.Probe) { p.Others = append(p.Others, a) }
}

// run returns the vote of a run that starts at a second. An empty phase is a run that works.
func run(node string, start float64, phase events.Phase, fault events.Fault, changes ...change) vote {
	p := &events.Probe{Connect: 20 * ms, Address: host, Port: 443, Failed: phase, Fault: fault}
	v := vote{Node: node, Site: node, Vote: events.Down, Status: events.Fail, Elapsed: 20 * ms, Probe: p}
	if fault == events.FaultTimeout {
		v.Elapsed = 10_000 * ms
		*map[events.Phase]*events.Millis{"name": &p.Name, "connect": &p.Connect, "tls": &p.TLS, "answer": &p.Answer}[phase] = v.Elapsed
	}
	if phase == events.PhaseName {
		p.Address, p.Connect = netip.Addr{}, 0
	}
	if phase == "" {
		v.Vote, v.Status = events.Up, events.OK
	}
	for _, c := range changes {
		c(p)
	}
	v.Time = at(start).Add(v.Elapsed.Duration())
	return v
}

func ok(node string, start float64, c ...change) vote { return run(node, start, "", "", c...) }
func silent(node string, start float64, c ...change) vote {
	return run(node, start, events.PhaseConnect, events.FaultTimeout, c...)
}
func pending(node string) vote { return vote{Node: node, Site: node, Vote: events.None} }

// both returns the votes of fra, which fails at second 0, and of nyc, which is asked at second 10, and further ones.
func both(phase events.Phase, fault events.Fault, c ...change) votes {
	return votes{run("fra", 0, phase, fault, c...), run("nyc", 10, phase, fault, c...)}
}

type votes []vote

func (v votes) and(more ...vote) votes { return append(v, more...) }

func timeouts(c ...change) votes { return both(events.PhaseConnect, events.FaultTimeout, c...) }

// lasting returns timeouts of a failure that has lasted for a minute.
func lasting() votes { return votes{silent("fra", 0), silent("nyc", 60)} }

func without(v vote) vote { v.Probe = nil; return v }

// sibling returns a result of another check that has worked before.
func sibling(test string, v vote) cause.Result {
	return cause.Result{Test: test, NodeVote: v, Worked: host, WorkedAt: at(-30), Lossless: at(-30)}
}

func hops(routers ...netip.Addr) (all []events.Hop) {
	for _, r := range routers {
		all = append(all, events.Hop{Address: r})
	}
	return all
}

type trace events.Trace

// traced returns a trace of second 10, without a ping and without a usual path.
func traced(end events.TraceEnd, routers ...netip.Addr) trace {
	return trace{Time: at(10), Address: host, Port: 443, End: end, Hops: hops(routers...)}
}

func (t trace) usual(routers ...netip.Addr) trace {
	t.Usual = &events.Usual{Time: at(-3600), Hops: hops(routers...)}
	return t
}

func (t trace) known() trace { return t.usual(gateway, middle, last) }

func (t trace) echo(then, now events.Echo) trace {
	if t.Echo = now; t.Usual != nil {
		t.Usual = &events.Usual{Time: t.Usual.Time, Hops: t.Usual.Hops, Echo: then}
	}
	return t
}

func (t trace) when(s float64) trace { t.Time = at(s); return t }

func (t trace) to(a netip.Addr) trace { t.Address = a; return t }

func (t trace) by(nodes ...string) (all []events.Trace) {
	for _, t.Node = range nodes {
		all = append(all, events.Trace(t))
	}
	return all
}
