package why_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func voteAt(node string, s events.Status, address string) events.NodeVote {
	v := vote(node, s, 7)
	v.Address = address
	return v
}

func TestOtherAddress(t *testing.T) {
	const a, b, c, v6 = "192.0.2.1", "192.0.2.2", "192.0.2.3", "2001:db8::1"
	for _, row := range []struct{ rule, fra, nyc, sgp, want string }{ // fra and nyc report DOWN, sgp OK
		{"one server of two", a, a, b, "the failing nodes used another address: fra and nyc reported DOWN at 192.0.2.1; sgp reported OK at 192.0.2.2"},
		{"two of three", a, c, b, "the failing nodes used other addresses: fra and nyc reported DOWN at 192.0.2.1 and 192.0.2.3; sgp reported OK at 192.0.2.2"},
		{"one family", v6, v6, b, "the failing nodes used IPv6: fra and nyc reported DOWN at 2001:db8::1; sgp reported OK at 192.0.2.2"},
		{"the same address", a, a, a, ""},
		{"one of them fails at the good address, too", a, b, b, ""},
		{"it tried the good one as well", a, a + ", " + b, b, ""},
		{"a failing node doesn't say", a, "", b, ""},
		{"the others don't say", a, a, "", ""},
	} {
		got := why.OtherAddress([]events.NodeVote{
			voteAt("fra", events.Fail, row.fra), voteAt("nyc", events.Fail, row.nyc), voteAt("sgp", events.OK, row.sgp), voteAt("syd", events.Unknown, a),
		})
		if got != row.want {
			t.Errorf("%s: %q, want %q", row.rule, got, row.want)
		}
	}
}

// The answer has the addresses from the stored round, and from results that the round didn't wait for.
func TestAnswerNamesTheOtherAddress(t *testing.T) {
	const want = "the failing nodes used another address: fra and nyc reported DOWN at 192.0.2.1; sgp reported OK at 192.0.2.2"
	e := notified()
	votes := e.Rounds[0].Votes
	votes[0].Address, votes[1].Address, votes[2].Address = "192.0.2.1", "192.0.2.1", "192.0.2.2"
	e.Results = nil
	if got := explain(e).Addresses; got != want {
		t.Errorf("from the round: %q", got)
	}
	late := votes[2]
	votes[2] = events.NodeVote{Node: "sgp", Site: "sgp", Vote: events.None}
	e.Results = []events.NodeVote{late}
	if got := explain(e).Addresses; got != want {
		t.Errorf("from a late result: %q", got)
	}
	e.Results[0].Time = at(6)
	if got := explain(e).Addresses; got != "" {
		t.Errorf("a result from before the outage proves nothing: %q", got)
	}
}
