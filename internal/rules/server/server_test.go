package server

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var v4, v6 = netip.MustParseAddr("192.0.2.7"), netip.MustParseAddr("2001:db8::7")

func TestDead(t *testing.T) {
	down := func(p *events.Probe) events.NodeVote { return events.NodeVote{Vote: events.Down, Probe: p} }
	refused := down(&events.Probe{Address: v4, Failed: events.PhaseConnect, Fault: events.FaultRefused})
	silent := down(&events.Probe{Address: v6, Named: []netip.Addr{v4, v6}, Failed: events.PhaseConnect, Fault: events.FaultTimeout})
	unavailable := down(&events.Probe{Address: v4, Failed: events.PhaseAnswer, Status: 503})
	for name, c := range map[string]struct {
		votes []events.NodeVote
		want  string
	}{
		"refused":                          {[]events.NodeVote{refused, refused, {}}, "[192.0.2.7]"},
		"a name with two addresses":        {[]events.NodeVote{silent}, "[192.0.2.7 2001:db8::7]"},
		"a 503":                            {[]events.NodeVote{unavailable}, "[]"},
		"a 503 for the node that's let in": {[]events.NodeVote{silent, unavailable}, "[]"},
		"somebody's own plugin":            {[]events.NodeVote{down(nil)}, "[]"},
	} {
		if got := fmt.Sprint(Dead(&events.Outage{Votes: c.votes})); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestIndexFollowsACheckThatMoves(t *testing.T) {
	checks := []events.Check{{Host: "b", Test: "ssh"}, {Host: "a", Test: "ssh"}, {Host: "b", Test: "http"}}
	var x Index
	for _, c := range checks {
		x.Set(c, v4)
	}
	if got := x.Hosts(v4); !slices.Equal(got, []string{"a", "b"}) || len(x.Checks(v4)) != 3 {
		t.Errorf("%v: %v", got, x.Checks(v4))
	}
	x.Set(checks[1], v6)
	if !slices.Equal(x.Hosts(v4), []string{"b"}) || x.Of(checks[1]) != v6 {
		t.Errorf("after the move: %v", x)
	}
	for _, c := range checks {
		x.Set(c, netip.Addr{})
	}
	if x.Len()+len(x.checks) > 0 {
		t.Errorf("left over: %v", x)
	}
}
