package cause_test

import (
	"net/netip"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	moved      = "name: The name now leads to 192.0.2.8; until 2026-03-14 03:11 UTC it led to 192.0.2.7."
	badGateway = "application: All nodes get an answer with status 502."
	lastTried  = " answered when it was last tried, which may be minutes ago."
)

func named(all ...netip.Addr) change { return func(p *events.Probe) { p.Named = all } }

func movedTo(a netip.Addr) change {
	return func(p *events.Probe) { p.Address, p.Named = a, []netip.Addr{a} }
}

// workedAt returns what fra, nyc and tokyo remember: the address with which the check last worked.
func workedAt(a netip.Addr) (all results) {
	for _, node := range []string{"fra", "nyc", "tokyo"} {
		all = append(all, cause.Result{Test: "https", NodeVote: ok(node, -30, address(a)), Worked: a, WorkedAt: at(-30)})
	}
	return all
}

func TestANewAddressComesFirst(t *testing.T) {
	const lastWorked = " The check fails at 192.0.2.8; it last worked at 192.0.2.7."
	first := run("fra", 0, connect, refused, movedTo(second))
	atNew := func() votes { return both(connect, refused, movedTo(second)) }
	roaming := workedAt(host)
	roaming[0].Pool = netip.PrefixFrom(host, 29) // without the second address
	tell(t, []story{
		{name: "nothing else is known", votes: timeouts(movedTo(second)), results: workedAt(host), want: moved},
		{
			name: "TLS fails there", votes: both(handshake, events.FaultWrongName, movedTo(second)), results: workedAt(host),
			want: moved + " All nodes get a certificate for another name.",
		},
		{name: "a node is pending", votes: atNew().and(pending("tokyo")), results: workedAt(host), want: moved + " fra and nyc are refused on port 443."},
		{
			name: "a node has the old address in its cache", votes: atNew().and(ok("tokyo", 5)), results: workedAt(host),
			want: moved + " 192.0.2.8 fails for fra and nyc; 192.0.2.7 answers tokyo.",
		},
		{
			name: "one prober is older", votes: votes{first, run("nyc", 10, connect, refused, address(second))}, results: workedAt(host),
			want: moved + " All nodes are refused on port 443.",
		},
		{
			name: "and fails at the old address", votes: votes{first, run("nyc", 10, connect, refused)}, results: workedAt(host),
			want: closed + " The check fails at 192.0.2.7 and 192.0.2.8.",
		},
		{name: "all are older", votes: both(connect, refused, address(second)), results: workedAt(host), want: closed + lastWorked},
		{name: "a CDN answers", votes: both(answer, events.FaultWrong, status(502), movedTo(second)), results: roaming, want: badGateway + lastWorked},
		{name: "a name that leaves its pool is refused", votes: atNew(), results: roaming, want: moved + " All nodes are refused on port 443."},
		{name: "or silent", votes: timeouts(movedTo(second)), results: roaming, want: moved},
		{name: "the check has worked at the new address", votes: atNew(), results: workedAt(second), want: closed},
		{name: "it has never worked", votes: atNew(), want: closed},
		{name: "a proxy has moved", votes: both(connect, refused, movedTo(second), elsewhere), results: workedAt(host)},
		{
			name: "round robin, or a new family", votes: both(connect, refused, address(v6), named(host, v6)), results: workedAt(host),
			want: closed + " The check fails at 2001:db8::7, one of the name's addresses.",
		},
	})
}

func TestTheAddressThatFailsIsNamed(t *testing.T) {
	gets502 := func(c ...change) votes { return both(answer, events.FaultWrong, append(c, status(502))...) }
	tell(t, []story{
		{name: "the only one isn't", votes: gets502(named(host)), want: badGateway},
		{
			name: "the other works", votes: gets502(named(host, v6), attempt(v6, "", "")),
			want: "address: 192.0.2.7 fails; 2001:db8::7" + lastTried + " 192.0.2.7 returns status 502.",
		},
		{
			name: "one has missed the renewal", want: "address: 192.0.2.7 fails; 192.0.2.8" + lastTried + " At 192.0.2.7, all nodes get a certificate that has expired.",
			votes: both(handshake, events.FaultExpired, named(host, second), attempt(second, "", ""), func(p *events.Probe) { p.Place = 1 }),
		},
		{
			name: "and a node's vote says so", votes: gets502(named(host, v6), attempt(v6, "", "")).and(ok("tokyo", 5, address(v6))),
			want: "address: Only 192.0.2.7 fails; 2001:db8::7 answers. 192.0.2.7 returns status 502.",
		},
		{
			name: "a third wasn't tried", votes: both(connect, refused, named(host, second, v6), attempt(second, "", "")),
			want: "address: 192.0.2.7 fails; 192.0.2.8 answers.",
		},
		{
			name: "both fail", votes: gets502(named(host, v6), attempt(v6, answer, events.FaultWrong)),
			want: badGateway + " The check fails at 192.0.2.7 and 2001:db8::7.",
		},
		{name: "a ping check is over its limit, and IPv6 is dead", votes: both(answer, "", firstWorks, icmp, attempt(v6, connect, timeout))},
	})
}

func TestAnAddressAnswersUntilANodeFailsThere(t *testing.T) {
	tried := cause.AddTried(nil, run("fra", 0, connect, refused, attempt(second, "", "")))
	tried = cause.AddTried(tried, run("nyc", 5, connect, refused, address(second)))
	found := cause.Locate(cause.Evidence{Test: "https", Votes: both(connect, refused), Tried: tried})
	if got, want := said(cause.Diagnosis{Where: found.Where}), closed+" The check fails at 192.0.2.7 and 192.0.2.8."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnAnswerIsRememberedForTenMinutes(t *testing.T) {
	const only = "address: Only 192.0.2.7 fails; 192.0.2.8 answers."
	for fault, later := range map[events.Fault]string{refused: closed + " The check fails at 192.0.2.7, one of the name's addresses.", timeout: ""} {
		fails := func(start float64, c ...change) votes {
			c = append(c, named(host, second))
			return votes{run("fra", start, connect, fault, c...), run("nyc", start, connect, fault, c...)}
		}
		e := cause.Evidence{Test: "https", Since: at(0), Watched: at(0), Tried: cause.AddTried(nil, fails(0, attempt(second, "", ""))[0])}
		var d cause.Diagnosis
		for i, want := range []string{only, "address: 192.0.2.7 fails; 192.0.2.8" + lastTried, later} {
			start := float64(i) * 400
			e.Votes = fails(start)
			if i == 0 {
				e.Votes = fails(start, attempt(second, "", ""))
			}
			d, _ = d.Revise(cause.Locate(e), nil, at(start))
			if got := said(d); got != want {
				t.Errorf("%s after %v s: got %q, want %q", fault, start, got, want)
			}
		}
	}
}
