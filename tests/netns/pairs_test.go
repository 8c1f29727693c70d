//go:build netns

package netns

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// What is untrue of several causes.
const (
	hostIsUp       = `(host|server|machine) is (up|running|alive)`
	hostIsOff      = `(host|server|machine) is (down|off|dead|gone)`
	serverActs     = `the (server|application)\b`
	filterActs     = `firewall (rejects|drops|blocks)|filter (rejects|drops|blocks)|is filtered`
	nothingListens = `nothing listens`
	packetsAreLost = `packets are lost`
)

var newAddress = pair{
	kind: events.WhereName, says: `^The name now leads to {B}; until [-\d]+ [:\d]+ UTC it led to {A}`, atOnce: true,
	causes: [2]fault{
		// The record leads to a machine without a web server.
		{name: "wrong-record", play: newRecord, second: farInside, untrue: `has moved|not ready|` + serverActs},
		// The record is right, and the new server isn't ready.
		{name: "early-move", play: newRecord, untrue: `mistake|wrong (address|record)|` + nothingListens},
	},
}

var oneOfTwoAddresses = pair{
	kind: events.WhereAddress, says: `^{A} fails; {B} answered when it was last tried`, first: `{A}`, firstKind: events.WhereApplication,
	causes: [2]fault{
		{name: "broken-backend", play: firstOfTwoCrashes, untrue: filterActs},
		{name: "filtered-backend", play: twoAddresses, at: hosts, rule: request + " reject with tcp reset", untrue: serverActs},
	},
}

var endOfThePath = pair{
	kind: events.WherePath, says: "no further than " + near4 + `\.`,
	causes: [2]fault{
		{ // The router sends the packets on, and they never arrive.
			name: "cut", pinged: true, at: near, start: "ip route add %s via " + deadEnd, end: "ip route del %s",
			shares: near4, crowd: 2, untrue: filterActs + "|" + hostIsOff,
		},
		{name: "router-filter", at: near, rule: "drop", shares: near4, crowd: 2, untrue: `is (cut|broken|down)|no route`},
	},
}

var lostPackets = pair{
	kind: events.WherePath, says: packetsAreLost,
	causes: [2]fault{
		{name: "black-hole", play: longPage, at: near, back: true, rule: "meta length > 1300 drop", untrue: `server|application|overload`},
		{ // Chance would let some runs through. So each request is among the lost packets.
			name: "lossy-line", pinged: true, at: near, rule: request + " drop; icmp type echo-request numgen inc mod 4 0 drop",
			untrue: `server|application|only large packets`,
		},
	},
}

var silentAddress = pair{
	kind: events.WhereHost, says: "Nothing answers at this address",
	causes: [2]fault{
		{
			name: "switched-off", at: hosts, start: "ip address del %s/32 dev in", end: "ip address add %s dev in",
			untrue: filterActs + "|" + hostIsUp,
		},
		{name: "walled-in", v6: true, at: hosts, rule: "drop", says: ", not even ping", untrue: hostIsOff},
	},
}

var silentPort = pair{
	kind: events.WherePort, says: "The address answers pings, but .*no answer on port 80",
	causes: [2]fault{
		{name: "filtered-port", at: hosts, rule: "tcp dport 80 drop", untrue: hostIsOff + "|" + nothingListens},
		// The server behind a port forward is off, and the router answers the pings.
		{name: "off-behind-router", forwarded: true, address: public, at: hosts, rule: "drop", untrue: hostIsUp + "|" + filterActs},
	},
}

var refusedPort = pair{
	kind: events.WherePort, says: "refused on port 80", atOnce: true,
	causes: [2]fault{
		{ // All hosts share one web server, so this host's connections go to a port without one.
			name: "no-listener", at: hosts, end: "nft delete table ip stopped # %s",
			start: natRule("stopped", "ip daddr %[1]s tcp dport 80 dnat to %[1]s:"+closedPort), untrue: `: a firewall|^A firewall`,
		},
		{name: "rejecting-firewall", v6: true, at: hosts, rule: reset, untrue: nothingListens + "|" + hostIsUp + "|" + serverActs},
	},
}

var closedBeforeTLS = pair{
	kind: events.WherePort, says: "the connection is closed before TLS begins", atOnce: true,
	causes: [2]fault{
		{name: "empty-balancer", plugin: "https", play: emptyBalancer, untrue: `TLS fails|certificate|` + serverActs},
		{name: "dropped-hello", plugin: "https", play: droppedHello, untrue: `balancer has no|` + nothingListens},
	},
}

var unknownIssuer = pair{
	kind: events.WhereTLS, says: `intermediate.*(authority|issuer)|(authority|issuer).*intermediate`, atOnce: true,
	causes: [2]fault{
		{name: "no-intermediate", plugin: "https", play: noIntermediate, untrue: `^No authority|self-signed|signed itself`},
		{name: "unknown-authority", plugin: "https", play: unknownAuthority, untrue: `^(An|The) intermediate( certificate)? is missing\.`},
	},
}

var badGateway = pair{
	kind: events.WhereApplication, says: "status 502", atOnce: true,
	causes: [2]fault{
		{name: "own-502", play: status502, untrue: `proxy|backend`},
		{name: "proxy-502", play: proxyWithoutBackend, untrue: serverActs},
	},
}

var endlessWait = pair{
	kind: events.WhereApplication, says: "but no answer comes",
	causes: [2]fault{
		{name: "hanging", play: noAnswer, untrue: `proxy|backend|` + packetsAreLost},
		{name: "waiting-proxy", play: waitingProxy, untrue: serverActs + "|" + packetsAreLost},
	},
}

func TestEachKindHasAPairInALab(t *testing.T) {
	var covered []events.WhereKind
	for _, lab := range plans {
		for _, p := range lab.pairs {
			covered = append(covered, p.kind)
			for _, f := range p.causes {
				if f.untrue == "" {
					t.Errorf("%s doesn't say what would be untrue of it", f.name)
				}
			}
		}
	}
	for _, kind := range []events.WhereKind{
		events.WhereName, events.WhereAddress, events.WherePath, events.WhereHost, events.WherePort, events.WhereTLS, events.WhereApplication,
	} {
		if !slices.Contains(covered, kind) {
			t.Errorf("no lab has a pair of the kind %q", kind)
		}
	}
}
