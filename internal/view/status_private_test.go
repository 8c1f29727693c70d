package view

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An arbiter of 1.4 sends no judgement. The only insider abstains now, so only that arbiter knows that it has reached the host. One note has all hosts, each once.
func TestStatusAboutPrivateHosts(t *testing.T) {
	t.Parallel()
	now := time.Unix(1e9, 0)
	silence := &events.Probe{Address: netip.MustParseAddr("10.0.0.7"), Failed: events.PhaseConnect, Fault: events.FaultTimeout}
	nas := events.DescribedCheck{Host: "nas", Test: "ssh", Plugin: "ssh", Agree: 2, Insiders: []string{"home"}}
	part := events.States{Suggested: []events.CheckFrom{{Hosts: []string{"tv", "nas", "nas"}, Nodes: []string{"home"}}}}
	for _, node := range []string{"fra", "home", "nyc"} {
		part.Present = append(part.Present, events.Presence{Node: node, Site: node, Plugins: []string{"ssh"}})
		nas.Votes = append(nas.Votes, events.NodeVote{Node: node, Site: node, Status: events.Timeout, Output: "no answer", Probe: silence, Time: now})
	}
	nas.Votes[1] = events.NodeVote{Node: "home", Site: "home", Status: events.Unknown, Time: now}
	part.Described = []events.DescribedCheck{nas}
	var answer events.States
	answer.Add(&part)

	s := StatusOf(&Facts{Known: KnownFrom(&answer)}, now)
	if len(s.Notes) != 1 || !strings.HasSuffix(s.Notes[0], `check_from: [{hosts: ["nas", "tv"], nodes: [home]}]`) {
		t.Errorf("notes: %q", s.Notes)
	}
	if lines := s.findBlind(now); len(lines) != 1 || !strings.HasSuffix(lines[0].Text, "; DOWN for fra, nyc: no answer") {
		t.Errorf("blind: %+v", lines)
	}
}

// By the results alone, the check would be suspected.
func TestCommandsShowTheArbitersJudgement(t *testing.T) {
	t.Parallel()
	now := time.Unix(1e9, 0)
	nas := events.DescribedCheck{Host: "nas", Test: "ssh", Plugin: "ssh", Agree: 2}
	nas.Judgement = events.Judgement{State: events.StateBlind, Needed: 2, Obstacles: []events.Obstacle{{Node: "home", Code: events.ObstacleDown}}}
	var answer events.States
	for _, node := range []string{"fra", "nyc"} {
		answer.Present = append(answer.Present, events.Presence{Node: node, Site: node, Plugins: []string{"ssh"}})
		nas.Votes = append(nas.Votes, events.NodeVote{Node: node, Site: node, Status: events.Timeout, Time: now})
	}
	answer.Described = []events.DescribedCheck{nas}
	k := KnownFrom(&answer)

	if s := StatusOf(&Facts{Known: k}, now); len(s.Suspected) > 0 || len(s.Blind) != 1 || s.Blind[0].Because() != ": home is down" {
		t.Errorf("status has %+v as suspected, and %+v as blind", s.Suspected, s.Blind)
	}
	inventory := InventoryOf(&k, nil, now)
	if rows := inventory.Checks("", now); rows[0].State != events.StateBlind {
		t.Errorf("checks has %+v", rows)
	}
	if j := k.About(now)(nas.Check).Judgement; j.State != events.StateBlind {
		t.Errorf("why gets %+v", j)
	}
}
