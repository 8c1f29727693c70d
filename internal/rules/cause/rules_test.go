package cause_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type (
	results = []cause.Result
	story   struct {
		name    string
		votes   votes
		results results
		traces  []events.Trace
		want    string // kind: text; empty if there is no conclusion
	}
)

const (
	name, connect, handshake, answer = events.PhaseName, events.PhaseConnect, events.PhaseTLS, events.PhaseAnswer
	refused, unreachable, timeout    = events.FaultRefused, events.FaultUnreachable, events.FaultTimeout
	fades, bounces                   = events.TraceSilent, events.TraceUnreachable
	yes, no                          = events.EchoAnswered, events.EchoSilent

	hostGone    = "host: Nothing answers at this address, not even ping."
	closed      = "port: All nodes are refused on port 443."
	closedSoFar = "port: fra and nyc are refused on port 443."
	filtered    = "port: The address answers pings, but the nodes get no answer on port 443."
	wrongAnswer = "application: All nodes get an answer, but not the expected one."
)

func (s story) locate() cause.Finding {
	return cause.Locate(cause.Evidence{Test: "https", Votes: s.votes, Results: s.results, Traces: s.traces})
}

func tell(t *testing.T, stories []story) {
	t.Helper()
	for _, s := range stories {
		var got string
		if w := s.locate().Where; w != nil {
			got = string(w.Kind) + ": " + w.Text
			if all := strings.Join(w.Evidence, "\n"); all == "" || strings.ContainsAny(all, "|%") || strings.Contains(all, "invalid") {
				t.Errorf("%s: the evidence is %q", s.name, all)
			}
		}
		if got != s.want {
			t.Errorf("%s:\n got %q\nwant %q", s.name, got, s.want)
		}
	}
}

func TestName(t *testing.T) {
	gone := func() votes { return both(name, events.FaultNoName) }
	before := sibling("https", gone()[0])
	const until = "name: The name doesn't exist in the DNS. Until 2026-03-14 03:11 UTC it led to 192.0.2.7"
	tell(t, []story{
		{name: "it is gone", votes: gone(), want: "name: The name doesn't exist in the DNS."},
		{name: "no address", votes: both(name, events.FaultNoAddress), want: "name: The name has no address in the DNS."},
		{
			name: "its DNS is broken", votes: both(name, events.FaultBrokenDNS),
			want: "name: The DNS of the name is broken: the nodes' resolvers fail for it, but work for other names.",
		},
		{
			name: "a node still has it in its cache", votes: both(name, events.FaultBrokenDNS).and(ok("tokyo", 5)),
			want: "name: fra and nyc fail to look up the name, but can look up other names; tokyo finds 192.0.2.7.",
		},
		{name: "the resolver is silent", votes: both(name, timeout), want: "name: All nodes fail to look up the name."},
		{name: "the last address is known", votes: gone(), results: results{before}, want: until + "."},
		{name: "and answers", votes: gone(), results: results{before, sibling("ssh", ok("fra", 6, port(22)))}, want: until + ", which still answers."},
		{name: "and answered before", votes: gone(), results: results{before, sibling("ssh", ok("fra", -5, port(22)))}, want: until + "."},
		{name: "another one answers", votes: gone(), results: results{before, sibling("ssh", ok("fra", 6, address(second)))}, want: until + "."},
		{name: "a node is pending", votes: gone().and(pending("tokyo")), want: "name: fra and nyc don't find the name in the DNS."},
		{
			name: "split DNS", votes: gone().and(ok("tokyo", 5)), results: results{before},
			want: "name: fra and nyc don't find the name in the DNS; tokyo finds 192.0.2.7.",
		},
		{name: "the name of a redirect's target", votes: both(name, events.FaultNoName, elsewhere)},
		{
			name: "no address so far", votes: both(name, events.FaultNoAddress).and(pending("tokyo")),
			want: "name: fra and nyc find no address for the name in the DNS.",
		},
		{name: "only another check's address is known", votes: gone(), results: results{sibling("ssh", gone()[0])}, want: "name: The name doesn't exist in the DNS."},
		{name: "or that of a node without a vote", votes: gone(), results: results{sibling("https", ok("wien", -5))}, want: "name: The name doesn't exist in the DNS."},
	})
}

func TestAddress(t *testing.T) {
	lost := events.Attempt{Address: second, Failed: connect, Fault: timeout}
	each := both(answer, "", func(p *events.Probe) { p.Failed = "" }, other(lost))
	tell(t, []story{
		{name: "one of two fails", votes: each, want: "address: Only 192.0.2.8 fails; 192.0.2.7 answers."},
		{
			name: "geo DNS", votes: timeouts().and(ok("tokyo", 10, address(second))), traces: traced(fades, gateway).known().by("fra", "nyc"),
			want: "path: fra and nyc get no further than 203.0.113.1.",
		},
		{
			name: "and the path is whole", votes: timeouts().and(ok("tokyo", 10, address(second))), traces: traced(fades, gateway, middle, last).known().by("fra"),
			want: "address: 192.0.2.7 fails for fra and nyc; 192.0.2.8 answers tokyo.",
		},
		{name: "or unknown", votes: timeouts(address(v6)).and(ok("tokyo", 10))},
		{name: "the other address may be the recovery", votes: timeouts().and(ok("tokyo", 19, address(second)))},
		{
			name: "the node with the other address is pending", votes: both(connect, refused).and(pending("tokyo")),
			results: results{{Test: "https", NodeVote: ok("tokyo", -5, address(second)), Worked: second}},
		},
		{
			name: "one with the same address is", votes: both(connect, refused).and(pending("tokyo")), results: results{sibling("https", ok("tokyo", -5))},
			want: closedSoFar,
		},
		{name: "both fail", votes: timeouts(other(lost))},
	})
}

func TestPath(t *testing.T) {
	through := func() votes { return timeouts().and(ok("tokyo", 10)) }
	early := traced(fades, gateway, middle).known()
	tell(t, []story{
		{name: "another node gets through", votes: through(), want: "path: fra and nyc don't reach the host; tokyo gets through."},
		{name: "with traces", votes: through(), traces: early.by("fra", "nyc"), want: "path: fra and nyc get no further than 198.51.100.1; tokyo gets through."},
		{
			name: "the routers behind may never answer", votes: through(), traces: traced(fades, gateway).by("fra"),
			want: "path: fra gets no answer beyond 203.0.113.1; nyc doesn't reach the host; tokyo gets through.",
		},
		{
			name: "a filter for some nodes", votes: through(), traces: early.echo(yes, yes).by("fra"),
			want: "path: fra and nyc get no answer on port 443; tokyo gets through.",
		},
		{name: "one that rejects", votes: both(connect, refused).and(ok("tokyo", 5)), want: "path: fra and nyc are refused on port 443; tokyo gets through."},
		{name: "the other node's OK is older than the failure", votes: timeouts().and(ok("tokyo", -1))},
		{name: "it began before the failure", votes: timeouts().and(ok("tokyo", -0.01))},
		{name: "it may be the recovery", votes: timeouts().and(ok("tokyo", 16))},
		{
			name: "but an earlier one isn't", votes: timeouts().and(ok("tokyo", 16)), results: results{sibling("https", ok("tokyo", 2))},
			want: "path: fra and nyc don't reach the host; tokyo gets through.",
		},
		{name: "its address is unknown", votes: timeouts().and(without(ok("tokyo", 10))), traces: early.by("fra", "nyc")},
		{name: "it uses a proxy", votes: timeouts().and(ok("tokyo", 10, elsewhere))},
		{name: "the trace gets through after all", votes: through(), traces: traced(events.TraceConnected, gateway).by("fra")},

		{name: "traces end early", votes: timeouts(), traces: early.by("fra", "nyc"), want: "path: fra and nyc get no further than 198.51.100.1."},
		{name: "one router is silent once", votes: timeouts(), traces: early.by("fra")},
		{name: "two are", votes: timeouts(), traces: traced(fades, gateway).known().by("fra"), want: "path: fra gets no further than 203.0.113.1."},
		{name: "the last router never answers", votes: timeouts(), traces: early.usual(gateway, middle, mute).by("fra", "nyc")},
		{name: "no usual path", votes: timeouts(), traces: traced(fades, gateway, middle).by("fra", "nyc")},
		{name: "another route", votes: timeouts(), traces: traced(fades, gateway, second).known().by("fra", "nyc")},
		{name: "a circle", votes: timeouts(), traces: traced(fades, gateway, middle, last, middle).known().by("fra", "nyc")},
		{name: "traces from before the failure", votes: timeouts(), traces: early.when(-60).by("fra", "nyc")},
		{name: "traces to another address", votes: timeouts(address(second)), traces: early.by("fra", "nyc")},
		{name: "traces to another port", votes: timeouts(port(80)), traces: early.by("fra", "nyc")},
		{name: "an end of a later release", votes: timeouts(), traces: traced("new", gateway).known().by("fra", "nyc")},
		{
			name: "a router in the middle says unreachable", votes: both(connect, unreachable), traces: traced(bounces, gateway, middle).known().by("fra"),
			want: "path: fra gets no further than 198.51.100.1.",
		},
		{
			name: "only another node knows the path", votes: both(connect, unreachable),
			traces: slices.Concat(traced(bounces, gateway, middle).by("fra"), traced(fades).known().when(-60).by("tokyo")),
			want:   "path: fra gets no further than 198.51.100.1.",
		},
		{name: "the nodes' own network", votes: both(connect, unreachable), traces: traced(bounces).known().by("fra", "nyc"), want: "path: fra and nyc have no route to the host."},
		{name: "no router answers", votes: timeouts(), traces: traced(fades).known().by("fra"), want: "path: fra gets no answer from any router."},
		{
			name: "another node's trace shows the whole path", votes: both(connect, unreachable),
			traces: slices.Concat(traced(bounces, gateway, middle).by("fra"), traced(events.TraceConnected, gateway, middle, last).when(-60).by("tokyo")),
			want:   "path: fra gets no further than 198.51.100.1.",
		},
		{
			name: "but not one to another address", votes: both(connect, unreachable),
			traces: slices.Concat(traced(bounces, gateway, middle).by("fra"), traced(fades).known().to(second).by("tokyo")),
		},
		{
			name: "a router says unreachable before silent ones", votes: both(connect, unreachable),
			traces: traced(bounces, gateway).usual(gateway, mute).by("fra"), want: "path: fra gets no further than 203.0.113.1.",
		},
		{
			name: "silent routers are no loop", votes: timeouts(), traces: traced(fades, mute, gateway, mute, middle).known().by("fra", "nyc"),
			want: "path: fra and nyc get no further than 198.51.100.1.",
		},
		{name: "a route without any usual router", votes: timeouts(), traces: traced(fades, second).known().by("fra", "nyc")},
		{name: "the routers have another order", votes: timeouts(), traces: traced(fades, middle, gateway).known().by("fra", "nyc")},
		{name: "traces of a node without a vote", votes: timeouts(), traces: traced(fades, gateway).known().by("wien")},
		{
			name: "one node gets to the last router", votes: timeouts(),
			traces: slices.Concat(traced(fades, gateway, middle, last).known().by("fra"), traced(bounces, second).usual(second, last).by("nyc")),
		},
		{
			name: "or to the host", votes: timeouts(),
			traces: slices.Concat(traced(events.TraceConnected, gateway).by("fra"), traced(bounces, second).usual(second, last).by("nyc")),
		},
		{name: "the check itself reaches the host", votes: both(answer, events.FaultWrong), traces: early.by("fra", "nyc"), want: wrongAnswer},
		{name: "a further OK may be the recovery", votes: through().and(ok("wien", 16))},
		{name: "nobody gets through to one of the addresses", votes: through().and(silent("wien", 10, address(second)))},
		{
			name: "the routers behind have never answered", votes: through(), traces: early.usual(gateway, middle, mute).by("fra", "nyc"),
			want: "path: fra and nyc get no answer beyond 198.51.100.1; tokyo gets through.",
		},
		{name: "old traces still count", votes: failingUntil(700), traces: early.by("fra", "nyc"), want: "path: fra and nyc get no further than 198.51.100.1."},
	})
}

func TestHost(t *testing.T) {
	whole := traced(fades, gateway, middle, last).known()
	missed := traced(bounces, gateway, middle, last).known()
	pings := results{sibling("ping", silent("fra", 5, icmp))}
	tell(t, []story{
		{name: "the last router misses it", votes: both(connect, unreachable), traces: missed.by("fra", "nyc"), want: "host: Nothing answers at this address."},
		{name: "and a ping was tried", votes: both(connect, unreachable), traces: missed.echo("", no).by("fra", "nyc"), want: hostGone},
		{name: "an unknown router misses it", votes: both(connect, unreachable), results: pings, traces: traced(bounces, gateway, last).by("fra", "nyc")},
		{name: "unreachable, says somebody", votes: both(connect, unreachable), results: pings},
		{name: "it used to answer pings", votes: timeouts(), traces: whole.echo(yes, no).by("fra", "nyc"), want: hostGone},
		{name: "it never did", votes: timeouts(), traces: whole.echo(no, no).by("fra", "nyc")},
		{name: "nor did its ping check", votes: lasting(), results: results{{Test: "ping", NodeVote: silent("fra", 5, icmp)}}},
		{name: "its ping check fails too", votes: timeouts(), results: pings, traces: traced(fades, gateway).by("fra"), want: hostGone},
		{name: "the traces are yet to come", votes: timeouts(), results: pings},
		{name: "none has come", votes: lasting(), results: pings, want: hostGone},
		{name: "no router ever answers", votes: lasting(), results: pings, traces: traced(fades).usual(mute, mute).echo(yes, no).by("fra", "nyc")},
		{name: "there is no router", votes: timeouts(), traces: traced(fades).usual().echo(yes, no).by("fra", "nyc"), want: hostGone},
		{name: "ssh fails too", votes: lasting(), results: results{sibling("ssh", silent("fra", 5, port(22)))}, want: "host: Nothing answers at this address."},
		{name: "only the same port does", votes: lasting(), results: results{sibling("cert", silent("fra", 5))}},
		{name: "all is silent, and nothing else is known", votes: timeouts(), traces: traced(fades).by("fra", "nyc")},
		{name: "no traces either", votes: lasting()},
		{name: "a node is pending", votes: lasting().and(pending("tokyo")), results: pings},
		{name: "but its trace fails too", votes: timeouts().and(pending("tokyo")), traces: whole.echo(yes, no).by("fra", "nyc", "tokyo"), want: hostGone},
		{name: "it answers another node's ping", votes: lasting(), results: append(pings, sibling("ping", ok("tokyo", 5, icmp)))},
		{name: "it is back", votes: timeouts(), results: pings, traces: traced(events.TraceConnected, gateway).when(19).by("nyc")},
		{name: "traces disagree", votes: timeouts(), results: pings, traces: slices.Concat(whole.by("fra"), traced(fades, second).usual(second, last).by("nyc"))},
		{name: "a filter says no", votes: both(connect, unreachable), results: pings, traces: traced(events.TraceProhibited, gateway, middle, last).known().by("fra")},
		{name: "it has left the nodes' network", votes: both(connect, unreachable), traces: traced(bounces).usual().by("fra", "nyc"), want: "host: Nothing answers at this address."},
		{name: "or the only node has", votes: both(connect, unreachable)[:1], traces: traced(bounces).usual().by("fra")},
	})
}

func TestPort(t *testing.T) {
	byPing := traced(events.TraceConnected, gateway).echo(yes, yes)
	byPing.Port, byPing.Transport = 0, events.TransportICMP
	pinged := func(start float64, c ...change) results {
		return results{sibling("ping", ok("fra", start, append(c, icmp)...))}
	}
	tell(t, []story{
		{name: "refused", votes: both(connect, refused).and(pending("tokyo")), want: closedSoFar},
		{name: "UDP", votes: both(connect, refused, udp), want: "port: All nodes are refused on UDP port 53."},
		{name: "the server is back for the third node", votes: both(connect, refused).and(ok("tokyo", 10.5))},
		{name: "UDP is silent", votes: timeouts(udp), traces: byPing.by("fra"), want: "port: The address answers pings, but the nodes get no answer on UDP port 53."},
		{name: "ping answers", votes: timeouts(), results: pinged(5), want: filtered},
		{name: "a firewall in the middle", votes: timeouts(), traces: traced(fades, gateway).known().echo(yes, yes).by("fra", "nyc"), want: filtered},
		{name: "another port is refused", votes: timeouts(), results: results{sibling("ssh", run("fra", 5, connect, refused, port(22)))}},
		{name: "only ping is silent", votes: timeouts(icmp), results: results{sibling("ssh", ok("fra", 5))}, want: "port: The address answers on port 443, but the nodes get no answer to ping."},
		{name: "ping answered before the failure", votes: timeouts(), results: pinged(-1)},
		{name: "ping is the first to recover", votes: timeouts(), results: pinged(17)},
		{name: "ping has another address", votes: timeouts(), results: pinged(5, address(second))},
		{name: "the other check's proxy answers", votes: timeouts(), results: pinged(5, elsewhere)},
		{name: "the other check wants silence", votes: timeouts(), results: pinged(5, func(p *events.Probe) { p.Connect = 0 })},
		{name: "ping has fallen silent since", votes: lasting(), results: append(pinged(1), sibling("ping", silent("fra", 5, icmp))), want: hostGone},
		{name: "the same port answers another check", votes: timeouts(), results: append(pinged(5), sibling("tcp", ok("fra", 5)))},
		{name: "the port is secret", votes: both(connect, refused, port(0))},
		{name: "ping answers, and the server hangs for some", votes: votes{silent("fra", 0), run("nyc", 10, answer, timeout)}, results: pinged(5)},
	})
}

func TestTLSAndApplication(t *testing.T) {
	expired := func(s float64) change { return func(p *events.Probe) { p.Expired = at(s) } }
	hangs := func() votes { return both(answer, timeout) }
	dropped := vote{Node: "tokyo", Vote: events.None, Status: events.Unknown, Output: events.OutputDropped, Time: at(11)}
	const soFar = "application: fra and nyc connect in 20 ms, but no answer comes."
	const some = "application: fra and nyc connect in 20 ms, but no answer comes."
	tell(t, []story{
		{name: "expired", votes: both(handshake, events.FaultExpired, expired(-720)), want: "tls: All nodes find that a certificate of the chain expired at 2026-03-14 03:00 UTC."},
		{name: "by a wrong clock", votes: both(handshake, events.FaultExpired, expired(720))},
		{name: "at an unknown time", votes: both(handshake, events.FaultExpired), want: "tls: All nodes find that a certificate of the chain has expired."},
		{
			name: "or at two", votes: both(handshake, events.FaultExpired, expired(-720)).and(run("tokyo", 10, handshake, events.FaultExpired, expired(-60))),
			want: "tls: All nodes find that a certificate of the chain has expired.",
		},
		{name: "wrong name", votes: both(handshake, events.FaultWrongName), want: "tls: All nodes get a certificate for another name."},
		{name: "no handshake", votes: both(handshake, timeout), want: "tls: All nodes connect in 20 ms, but the TLS handshake doesn't finish."},
		{name: "another node trusts it", votes: both(handshake, events.FaultUntrusted).and(ok("tokyo", 5))},
		{name: "hangs", votes: hangs(), want: "application: All nodes connect in 20 ms, but no answer comes."},
		{name: "a lone node", votes: hangs()[:1], want: "application: fra connects in 20 ms, but no answer comes."},
		{name: "a node is pending", votes: hangs().and(pending("tokyo")), want: soFar},
		{name: "its OK is from before", votes: hangs().and(ok("tokyo", 3)), want: soFar},
		{name: "it has dropped the run", votes: hangs().and(dropped), want: some},
		{name: "it has no probe", votes: hangs().and(without(run("tokyo", 10, answer, timeout))), want: some},
		{name: "wrong", votes: both(answer, events.FaultWrong), want: wrongAnswer},
		{name: "closed", votes: both(answer, events.FaultClosed), want: "application: All nodes connect in 20 ms, but the connection is closed."},
		{name: "it works for another node", votes: both(answer, events.FaultWrong).and(ok("tokyo", 5))},
		{name: "lost pings", votes: both(answer, events.FaultWrong, icmp)},
	})
}

func TestVotesThatSayNothing(t *testing.T) {
	busy := func(p *events.Probe) { p.Connect = 300 * ms }
	tell(t, []story{
		{name: "no votes"},
		{name: "no probes", votes: votes{without(silent("fra", 0)), without(silent("nyc", 10))}, results: results{sibling("ping", ok("fra", 12, icmp))}},
		{name: "a proxy refuses", votes: both(connect, refused, elsewhere)},
		{name: "one node is redirected", votes: both(connect, refused).and(run("tokyo", 10, connect, refused, elsewhere))},
		{name: "too slow", votes: both(answer, "", func(p *events.Probe) { p.Failed = "" })},
		{name: "a phase of a later release", votes: both("login", events.FaultWrong)},
		{name: "witnesses disagree", votes: votes{run("fra", 0, connect, refused), silent("nyc", 10)}},
		{name: "about the phase", votes: votes{run("fra", 0, answer, timeout), run("nyc", 10, name, events.FaultNoName)}},
		{name: "the nodes were too busy to wait", votes: timeouts(busy).and(ok("tokyo", 10))},
	})
}

func TestASentenceNamesFourNodesAtMost(t *testing.T) {
	// Each node's trace ends at a router of its own.
	apart := func(nodes ...string) (s story) {
		for i, node := range nodes {
			router := netip.AddrFrom4([4]byte{10, 0, 0, byte(i + 1)})
			s.votes = append(s.votes, silent(node, 0))
			s.traces = append(s.traces, traced(bounces, router).usual(router, last).by(node)...)
		}
		return s
	}
	four, five := apart("a", "b", "c", "d"), apart("a", "b", "c", "d", "e")
	four.want = "path: a gets no further than 10.0.0.1; b gets no further than 10.0.0.2; c gets no further than 10.0.0.3; d gets no further than 10.0.0.4."
	five.want = "path: a, b, c and 2 more don't reach the host."
	alike := story{votes: four.votes, traces: traced(fades, gateway).known().by("a", "b", "c", "d"), want: "path: a, b, c and d get no further than 203.0.113.1."}
	tell(t, []story{four, five, alike})
}

func TestEvidenceLines(t *testing.T) {
	found := story{votes: timeouts().and(ok("tokyo", 10)), traces: traced(bounces, gateway, mute, middle).known().echo(yes, no).by("fra", "nyc")}.locate()
	want := []string{
		"fra and nyc get no answer from 192.0.2.7 on port 443.",
		"tokyo gets the expected answer from 192.0.2.7.",
		"fra and nyc trace the path as far as 198.51.100.1, short of the host's last router; it reports that the host is unreachable.",
		"fra and nyc get no answer from 192.0.2.7 to ping.",
	}
	if !slices.Equal(found.Where.Evidence, want) {
		t.Errorf("got %q", found.Where.Evidence)
	}
}

func TestTheRouterThatHostsCanShare(t *testing.T) {
	pings := results{sibling("ping", silent("fra", 5, icmp))}
	apart := slices.Concat(traced(bounces, gateway).known().by("fra"), traced(bounces, second).usual(second, last).by("nyc"))
	for want, traces := range map[netip.Addr][]events.Trace{
		middle: traced(fades, gateway, middle).known().by("fra", "nyc"),
		last:   traced(fades, gateway, middle, last).known().by("fra", "nyc"),
		mute:   apart, // The sentence names other routers than the host's last one.
	} {
		if got := (story{votes: timeouts(), results: pings, traces: traces}).locate(); got.Router != want || got.Address != host {
			t.Errorf("router %v and address %v, want %v", got.Router, got.Address, want)
		}
	}
}
