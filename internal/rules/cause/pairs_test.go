package cause_test

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func status(code uint16) change { return func(p *events.Probe) { p.Status = code } }

// Each story names two causes that give its evidence. Its sentence must be true for both.
func TestOneSentenceForTwoCauses(t *testing.T) {
	expired := func(place uint8, root bool) votes {
		return both(handshake, events.FaultExpired, func(p *events.Probe) { p.Expired, p.Place, p.Root = at(-720), place, root })
	}
	const connects, when = "All nodes connect in 20 ms, but ", " expired at 2026-03-14 03:00 UTC."
	tell(t, []story{
		{
			name: "a wrong record, or a move to a server that isn't ready", votes: both(connect, refused, movedTo(second)), results: workedAt(host),
			want: moved + " All nodes are refused on port 443.",
		},
		{
			name: "one server is broken, or its record should be gone", votes: both(connect, refused, named(host, second), attempt(second, "", "")),
			want: "address: Only 192.0.2.7 fails; 192.0.2.8 answers.",
		},
		{
			name: "a cut cable, or a filter", votes: timeouts(), traces: traced(fades, gateway).known().by("fra", "nyc"),
			want: "path: fra and nyc get no further than 203.0.113.1.",
		},
		{name: "a bad line, or a tunnel that drops large packets", votes: both(answer, timeout, lost), want: lossy},
		{name: "no power, or a firewall that drops all", votes: lasting(), results: results{sibling("ping", silent("fra", 5, icmp))}, want: hostGone},
		{name: "a stopped service, or a firewall that rejects", votes: both(connect, refused), want: closed},
		{name: "a filter, or a dead server behind a port forward", votes: timeouts(), results: results{sibling("ping", ok("fra", 5, icmp))}, want: filtered},
		{
			name: "a balancer without a backend, or a limit on connections", votes: both(handshake, events.FaultHungUp),
			want: "port: " + connects + "the connection is closed before TLS begins.",
		},
		{
			name: "an older prober sees that, or a crash in the handshake", votes: both(handshake, events.FaultHungUp).and(run("tokyo", 10, handshake, events.FaultClosed)),
			want: "tls: " + connects + "the connection is closed before TLS is set up.",
		},
		{name: "TLS is switched off, or the port is forwarded wrongly", votes: both(handshake, events.FaultNoTLS), want: "tls: " + connects + "the answer is not TLS."},
		{name: "no renewal, or a proxy with an old copy", votes: expired(1, false), want: "tls: All nodes get a certificate that" + when},
		{
			name: "an old chain file, or an authority that has ended", votes: expired(2, false),
			want: "tls: All nodes find that the intermediate certificate, number 2 in the chain," + when,
		},
		{
			name: "the nodes have an old root, or the authority has ended", votes: expired(0, true),
			want: "tls: All nodes find that the root certificate of the chain" + when,
		},
		{
			name: "the server sends an old root, or the nodes have one", votes: expired(3, true),
			want: "tls: All nodes find that the root certificate, number 3 in the chain," + when,
		},
		{
			name: "an older prober sees either certificate", votes: slices.Concat(expired(1, false)[:1], expired(0, false)[1:]),
			want: "tls: All nodes find that a certificate of the chain" + when,
		},
		{
			name: "a forgotten chain, or a private authority", votes: both(handshake, events.FaultNoIntermediate),
			want: "tls: All nodes get a certificate without its issuer: an intermediate certificate is missing, or the authority is unknown.",
		},
		{
			name: "an older prober sees either", votes: both(handshake, events.FaultNoIntermediate).and(run("tokyo", 10, handshake, events.FaultUntrusted)),
			want: "tls: All nodes get a certificate whose chain leads to no known authority.",
		},
		{name: "a default certificate, or an interceptor", votes: both(handshake, events.FaultSelfSigned), want: "tls: All nodes get a self-signed certificate."},
		{name: "the application says it, or its proxy", votes: both(answer, events.FaultWrong, status(502)), want: badGateway},
		{
			name: "two proxies, or two moments", votes: both(answer, events.FaultWrong, status(503)).and(run("tokyo", 10, answer, events.FaultWrong, status(502))),
			want: "application: All nodes get an answer with status 502 or 503.",
		},
		{
			name: "an older prober gets that status, or a wrong page", votes: both(answer, events.FaultWrong, status(502)).and(run("tokyo", 10, answer, events.FaultWrong)),
			want: wrongAnswer,
		},
		{name: "a server that hangs, or a request that vanishes", votes: both(answer, timeout), want: hanging},
		{
			name: "an empty battery, or a broker that forwards nothing", votes: both(answer, events.FaultNoMessage, func(p *events.Probe) { p.Answer = 59_900 * ms }),
			want: "application: " + connects + "no message comes for 60 s.",
		},
	})
}
