package view

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Three nodes, recipients and checks share four causes. People read four lines, and programs still get an entry for each.
func TestOneCauseIsOneLine(t *testing.T) {
	now := time.Now()
	s := Status{Scheduler: "fra"}
	for _, node := range []string{"fra", "nyc", "sgp"} {
		check, to := events.Check{Host: node + ".test", Test: "https"}, node+"@x"
		s.Problems = append(s.Problems, NodeProblem{node, events.Problem{Kind: "mail", Text: "no mail server", Recipient: events.EverybodyByMail}})
		s.Blind = append(s.Blind, board.BlindCheck{Check: check, Agree: 2}.With(events.Obstacle{Node: "fra", Code: events.ObstacleNoVote, Status: events.Unknown, Output: "no certificate for " + check.Host}))
		s.Failed = append(s.Failed, events.Delivery{Event: events.Opened, Check: check, Recipient: to, Answer: "550 <" + to + "> no", Time: now})
		s.Nodes = append(s.Nodes, events.Presence{Node: node, Site: node, Withheld: []events.Withheld{{Plugin: "ping", Why: "no right"}}})
	}
	s.Troubles = []events.Trouble{
		{Kind: events.TroubleBlind, Reason: "too few nodes can run 3 checks"},
		{Kind: events.TroubleReach, Recipients: []string{events.EverybodyByMail}, Reason: "node nyc reports: no mail server"},
	}
	want := []string{
		"false MAIL fra, nyc, sgp  no mail server", // The trouble makes it urgent.
		"false BLIND fra.test/https  too few nodes can run this check: 0 of 2 nodes: fra reports UNKNOWN (no certificate for fra.test); " +
			"the same for nyc.test/https and sgp.test/https",
		"false NOT SENT opened fra.test/https to fra@x: 550 <fra@x> no; 3 notifications failed like this, to fra@x, nyc@x and sgp@x, about fra.test/https, nyc",
		"true UNFIT fra, nyc, sgp  check_ping does not work there",
	}
	got := s.ByCause(now)
	if len(got) != len(want) {
		t.Fatalf("%+v", got)
	}
	for i, f := range got {
		if line := fmt.Sprint(f.Later, " ", f.What, " ", f.Text); !strings.HasPrefix(line, want[i]) {
			t.Errorf("\n got %s\nwant %s", line, want[i])
		}
	}
	if s.CheckItself(now); s.Well || len(s.Itself) != 14 {
		t.Errorf("well: %t, with %d entries", s.Well, len(s.Itself))
	}
}

// A lost majority is one line, which names the members that don't answer. One with another cluster key has another cause.
func TestLostMajorityIsOneLine(t *testing.T) {
	s := Status{Trouble: NoMajority, Troubles: []events.Trouble{{Kind: events.TroubleMajority}}}
	s.Members.Nodes = []Node{{Node: "nyc", Address: "n:1"}, {Address: "s:1"}, {Address: "t:1", Untrusted: "it has another cluster key"}}
	s.Problems = []NodeProblem{{"fra", problem.New(problem.QueueFails, events.Problem{
		Urgent: true, Cause: "JetStream system temporarily unavailable", Text: "no queue: JetStream system temporarily unavailable",
	})}}
	got := s.ByCause(time.Now())
	if len(got) != 2 || !strings.HasSuffix(got[0].Text, "; no answer from nyc (n:1) and s:1; on fra: no queue") || !strings.HasPrefix(got[1].Text, "t:1 is in nodes.txt, but") {
		t.Errorf("%+v", got)
	}
}

func TestASingleNodeBlamesItsDisk(t *testing.T) {
	one := Nodes{Nodes: []Node{{Node: "fra", Member: true, Up: true}, {Node: "a remote prober", Up: true}}}
	stored := events.Trouble{Kind: events.TroubleMajority, Code: "lone", By: "fra"}
	for _, s := range []Status{{Members: one, Trouble: one.whyNoLeader()}, {Members: one, Troubles: []events.Trouble{stored}}} {
		f := s.ByCause(time.Now())[0]
		if !strings.Contains(f.Text, "disk") || !strings.Contains(f.Remedy, "disk") || strings.Contains(f.Text+f.Remedy, "majority") {
			t.Errorf("%+v", f)
		}
	}
	if two := (Nodes{Nodes: []Node{one.Nodes[0], {Address: "nyc:2929"}}}); two.whyNoLeader() != NoMajority {
		t.Errorf("a node that misses its peer says: %s", two.whyNoLeader())
	}
}

func TestSlowLeaderIsNoLostMajority(t *testing.T) {
	up := Node{Node: "fra", Member: true, Up: true}
	away := Node{Address: "nyc:2929"}
	for name, c := range map[string]struct {
		nodes  []Node
		err    error
		stores bool
		want   string
	}{
		"a busy cluster":             {[]Node{up, up, away}, context.DeadlineExceeded, true, ""},
		"a slow disk":                {[]Node{up}, context.DeadlineExceeded, true, ""},
		"nothing is stored":          {[]Node{up, up, up}, context.DeadlineExceeded, false, NoMajority},
		"two nodes have just died":   {[]Node{up, away, away}, context.DeadlineExceeded, true, NoMajority},
		"the bus knows of no leader": {[]Node{up, up, up}, errors.New("no leader"), true, NoMajority},
	} {
		s := Status{Members: Nodes{Nodes: c.nodes}}
		s.withoutQueue(c.err, []events.Health{{}, {Stores: c.stores}})
		if s.Trouble != c.want || (len(s.Notes) == 1) != (c.want == "") || s.findScheduler(time.Now()) != nil {
			t.Errorf("%s: trouble %q, notes %q, %v", name, s.Trouble, s.Notes, s.findScheduler(time.Now()))
		}
	}
}

// Another node would not help a check whose plugin says UNKNOWN. It would help one whose node is down.
func TestEachBlindCauseHasItsRemedy(t *testing.T) {
	s := Status{Troubles: []events.Trouble{{Kind: events.TroubleBlind}}}
	for _, why := range []events.Obstacle{{Node: "nyc", Code: events.ObstacleDown}, {Node: "fra", Code: events.ObstacleNoVote, Status: events.Unknown, Output: "c.pem has expired"}} {
		s.Blind = append(s.Blind, board.BlindCheck{Host: "db", Test: "https", Agree: 2}.With(why))
	}
	got := s.blindOnce(time.Now())
	if len(got) != 2 || !strings.HasPrefix(got[0].Remedy, "start or add a node") || !strings.HasPrefix(got[1].Remedy, "repair what the plugin") {
		t.Errorf("%+v", got)
	}
}
