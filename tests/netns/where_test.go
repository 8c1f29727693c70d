//go:build netns

package netns

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Parts of nftables rules.
const (
	reset    = "tcp dport 80 reject with tcp reset"
	request  = "tcp dport 80 tcp flags psh" // and not the packets that open the connection
	notThree = "ip saddr != 10.77.0.3 drop"
)

const (
	twins     = "10.79.2.100"
	orNone    = "|no answer from any router"
	refused   = "refused on port 80"
	allSilent = "Nothing answers at this address, not even ping"
)

// plans has the labs. Each is small, because a node traces only nine new hosts at once, and a router answers only a few traces.
var plans = []plan{
	{name: "servers", singles: []fault{
		{name: "no-name", play: noName, kind: events.WhereName, says: `the DNS[^.]*\. Until .* it led to {A}\.`, atOnce: true},
		{
			name: "one-address", play: otherAddress, at: hosts, rule: reset,
			kind: events.WhereAddress, says: `{A} fails for node-1 and node-2; 10\.79\.2\.2 answers node-3\.`,
		},
		{
			name: "expired", plugin: "https", play: expired,
			kind: events.WhereTLS, says: "certificate.* expired at", untrue: "intermediate|root", atOnce: true,
		},
		{
			name: "expired-intermediate", plugin: "https", play: expiredIntermediate,
			kind: events.WhereTLS, says: `intermediate certificate.* 2 .*expired at`, atOnce: true,
			untrue: "(The|a) certificate (has |that )?expired|root",
		},
		{name: "wrong-name", plugin: "https", v6: true, play: wrongName, kind: events.WhereTLS, says: "for another name", atOnce: true},
		{name: "no-handshake", plugin: "https", play: noHandshake, kind: events.WhereTLS, says: "the TLS handshake doesn't finish"},
		{name: "no-tls", plugin: "https", play: noTLS, kind: events.WhereTLS, says: "the answer is not TLS", untrue: "certificate", atOnce: true},
		{name: "twin-1", address: twins, at: hosts, rule: reset, kind: events.WherePort, says: refused, shares: twins, crowd: 2},
		{name: "twin-2", address: twins, kind: events.WherePort, says: refused, shares: twins, crowd: 2},
		{name: "dead-ipv6", play: deadIPv6, at: hosts, rule: reset, kind: events.WherePort, says: refused},
		{name: "each-its-own", play: eachItsOwn},
		{name: "own-plugin", plugin: "own", at: hosts, rule: reset},
	}},
	{name: "pages", singles: []fault{
		{name: "cut-page", play: cutPage, kind: events.WhereApplication, says: "the connection is closed", atOnce: true},
		{name: "stuck-page", play: stuckPage, kind: events.WhereApplication, says: "no complete answer comes"},
		{name: "limited-pings", pinged: true, limited: true, play: noAnswer, kind: events.WhereApplication, says: "no answer comes"},
		{
			name: "to-no-name", play: redirectToNoName,
			kind: events.WhereName, says: `another host, gone\.example\.com\. .*the DNS`, untrue: "{A}", atOnce: true,
		},
		{
			name: "to-closed-port", play: redirectToClosedPort,
			kind: events.WherePort, says: `another host, {B}\. .*refused on port 81`, untrue: "{A}", atOnce: true,
		},
	}},
	{name: "fronts", pairs: []pair{refusedPort, closedBeforeTLS, unknownIssuer, badGateway, endlessWait}},
	{name: "detours", pairs: []pair{newAddress, oneOfTwoAddresses, silentPort, lostPackets}},
	{name: "silence", traced: true, pairs: []pair{endOfThePath}, singles: []fault{
		{
			name: "cut-for-two", at: near, rule: notThree, kind: events.WherePath, shares: near4, crowd: 2,
			says: "node-1 and node-2 get no further than " + near4 + "; node-3 gets through", first: "node-3 gets through",
		},
		{
			name: "cut-for-one", v6: true, at: near, rule: "ip6 saddr fd77::2 drop", kind: events.WherePath, oneNode: true,
			says: "node-2 gets no further than " + near6 + "; node-1 and node-3 get through", first: "gets? through",
		},
		{name: "silent", at: hosts, rule: "drop", kind: events.WhereHost, says: allSilent, untrue: hostIsOff},
		{name: "deaf-routers", deaf: true, at: near, rule: "drop"},
		{name: "never-reached", neverUp: true, at: near, rule: "drop"},
	}},
	// The routers' errors use up the ICMP messages that they may send, so they answer fewer traces.
	{name: "errors", traced: true, pairs: []pair{silentAddress}, singles: []fault{
		{
			name: "no-route", at: near, start: "ip route add unreachable %s", end: "ip route del unreachable %s",
			kind: events.WherePath, says: "no further than " + near4 + orNone,
		},
		{
			name: "rejected", v6: true, at: near, rule: "reject with icmpx host-unreachable",
			kind: events.WherePath, says: "no further than " + near6 + orNone,
		},
	}},
	{name: "loop", traced: true, singles: []fault{
		{
			name: "loop", at: far, start: "ip route add %s via 10.79.1.1", end: "ip route del %s",
			kind: events.WherePath, says: "into a routing loop at " + near4 + " and " + far4,
		},
		{
			name: "prohibited", at: hosts, rule: "tcp dport 80 reject with icmp type host-prohibited",
			kind: events.WherePort, says: refused, first: "port 80", untrue: nothingListens,
		},
		{name: "silent", pinged: true, at: hosts, rule: "drop", kind: events.WhereHost, says: allSilent, untrue: hostIsOff},
	}},
}

func TestWhereItBreaks(t *testing.T) {
	t.Parallel()
	for _, p := range plans {
		t.Run(p.name, func(t *testing.T) {
			l := newLab(t, p.faults())
			if p.traced {
				l.awaitUsualPaths()
			}
			l.run()
		})
	}
}
