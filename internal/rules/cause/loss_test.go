package cause_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	lossy   = "path: All nodes get through, but packets are lost, and the check times out."
	hanging = "application: All nodes connect in 20 ms, but no answer comes."
)

func lost(p *events.Probe) { p.Lost = true }

func TestLostPacketsExplainATimeout(t *testing.T) {
	pinged := func(start float64, c ...change) results {
		return results{sibling("ping", ok("fra", start, append(c, icmp, lost)...))}
	}
	hangs := func() votes { return both(answer, timeout) }
	tell(t, []story{
		{name: "one node sees it", votes: votes{run("fra", 0, answer, timeout), run("nyc", 10, answer, timeout, lost)}, want: lossy},
		{name: "the ping check does", votes: hangs(), results: pinged(5), want: lossy},
		{name: "it loses all", votes: hangs(), results: results{sibling("ping", silent("fra", 5, icmp))}, want: lossy},
		{name: "before the failure", votes: hangs(), results: pinged(-5), want: hanging},
		{name: "to another address", votes: hangs(), results: pinged(5, address(second)), want: hanging},
		{name: "long ago", votes: votes{run("fra", 0, answer, timeout), run("nyc", 700, answer, timeout)}, results: pinged(5), want: hanging},
		{name: "TLS", votes: both(handshake, timeout, lost), want: "path: All nodes connect, but packets are lost, and TLS times out."},
		{name: "a status stays", votes: both(answer, events.FaultWrong, status(502), lost), results: pinged(5), want: badGateway},
		{name: "no connection", votes: timeouts(), results: pinged(6), want: "path: The check times out for fra and nyc, and packets are lost."},
		{name: "the host went off between two pings", votes: timeouts(), results: pinged(-0.01)},
	})
}
