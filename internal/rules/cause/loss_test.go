package cause_test

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	lossy   = "path: All nodes get through, but packets are lost, and the check times out."
	hanging = "application: All nodes connect in 20 ms, but no answer comes."
)

func lost(p *events.Probe) { p.Lost = true }

// lostPings returns a run of the ping check, which loses some pings, for each of some nodes.
func lostPings(start float64, nodes []string, c ...change) (all results) {
	for _, node := range nodes {
		all = append(all, sibling("ping", ok(node, start, append(c, icmp, lost)...)))
	}
	return all
}

func TestLostPacketsExplainATimeout(t *testing.T) {
	pinged := func(start float64, c ...change) results { return lostPings(start, []string{"fra", "nyc"}, c...) }
	hangs := func() votes { return both(answer, timeout) }
	tell(t, []story{
		{
			name: "one node sees it", votes: votes{run("fra", 0, answer, timeout), run("nyc", 10, answer, timeout, lost)},
			want: "path: All nodes get through, but packets are lost for nyc, and the check times out.",
		},
		{name: "the ping check does", votes: hangs(), results: pinged(5), want: lossy},
		{name: "before the failure", votes: hangs(), results: pinged(-5), want: hanging},
		{name: "to another address", votes: hangs(), results: pinged(5, address(second)), want: hanging},
		{name: "long ago", votes: votes{run("fra", 0, answer, timeout), run("nyc", 700, answer, timeout)}, results: pinged(5), want: hanging},
		{name: "TLS", votes: both(handshake, timeout, lost), want: "path: All nodes connect, but packets are lost, and TLS times out."},
		{name: "a status stays", votes: both(answer, events.FaultWrong, status(502), lost), results: pinged(5), want: badGateway},
		{name: "no connection", votes: timeouts(), results: pinged(6), want: "path: The check times out for fra and nyc, and packets are lost."},
		{name: "the host went off between two pings", votes: timeouts(), results: pinged(-0.01)},
	})
}

func TestEveryLineLosesAPingNowAndThen(t *testing.T) {
	fra := []string{"fra"}
	hangs := func() votes { return both(answer, timeout) }
	twice := func() results { return slices.Concat(lostPings(5, fra), lostPings(8, fra)) }
	tell(t, []story{
		{name: "one run", votes: hangs(), results: lostPings(5, fra), want: hanging},
		{name: "one run that was also kept", votes: hangs(), results: slices.Concat(lostPings(5, fra), lostPings(5, fra)), want: hanging},
		{name: "another node loses none", votes: hangs(), results: append(twice(), sibling("ping", ok("nyc", 6, icmp))), want: hanging},
		{
			name: "the only node that pings loses them again", votes: hangs(), results: twice(),
			want: "path: All nodes get through, but packets are lost for fra, and the check times out.",
		},
		{name: "the port is silent", votes: timeouts(lost), results: lostPings(6, fra), want: filtered},
		{
			name: "pings are blocked", votes: hangs(), want: hanging,
			results: results{sibling("ping", silent("fra", 5, icmp)), sibling("ping", silent("nyc", 5, icmp))},
		},
		{
			name: "the broker has answered, and the sensor is silent", votes: both(answer, events.FaultNoMessage),
			results: lostPings(5, []string{"fra", "nyc"}), want: "application: All nodes connect in 20 ms, but no message comes.",
		},
	})
}

func TestTwoRunsThatLostPingsAreKept(t *testing.T) {
	fra := []string{"fra"}
	e := cause.Evidence{Test: "https", Votes: both(answer, timeout), Results: slices.Concat(lostPings(1, fra), lostPings(2, fra), lostPings(3, fra))}
	e.Results = cause.Locate(e).Keep
	if found := cause.Locate(e); len(e.Results) != 2 || found.Where.Kind != events.WherePath {
		t.Errorf("%d results are kept, and give %q", len(e.Results), found.Where.Text)
	}
}
