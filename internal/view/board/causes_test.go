package board_test

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A client certificate that expires is one warning for all checks. Two hosts with a full disk are two.
func TestSharedWarnings(t *testing.T) {
	t.Parallel()
	warned := func(host, output string) board.Warned {
		return board.Warned{Host: host, Test: "x", Outputs: []board.SharedOutput{{Nodes: []string{"nyc"}, Output: output}}}
	}
	const expires = "WARNING this node's client certificate c.pem expires in 9 days; "
	o := board.Overview{Warnings: []board.Warned{warned("a", expires+"200 in 1 ms"), warned("b", "full"), warned("c", "full"), warned("d", expires+"200 in 2 ms")}}
	got := o.SharedWarnings()
	if len(got) != 3 || !slices.Equal(got[0].Others, []string{"d/x"}) || got[0].Outputs[0].Output != "the node's client certificate c.pem expires in 9 days" {
		t.Errorf("%+v", got)
	}
}

// What a node can't do without a majority is a part of that problem, which is then as urgent.
func TestLostMajorityIsOneProblem(t *testing.T) {
	t.Parallel()
	unqueued := problem.New(problem.QueueFails, events.Problem{
		Urgent: true, Cause: "JetStream system temporarily unavailable", Text: "Notifications can't be queued: JetStream system temporarily unavailable",
	})
	o := board.Overview{Absent: []string{"nyc", "sgp"}, Problems: []board.Problem{{Problem: unqueued, Nodes: []string{"fra"}}}}
	if c := o.Causes(); len(c.Urgent) != 1 || c.Urgent[0].Text != unqueued.Text {
		t.Errorf("with a majority: %+v", c)
	}
	o.Troubles = []board.OpenTrouble{{Kind: events.TroubleMajority, Reason: "no majority"}}
	want := "no majority; no message from nyc and sgp; on fra: Notifications can't be queued"
	if c := o.Causes(); len(c.Troubles) > 0 || len(c.Urgent) != 1 || c.Urgent[0].Text != want {
		t.Errorf("without one: %+v", c)
	}
}

// A node that can't join has other problems because of that, so people read the cause first.
func TestFailedJoinComesFirst(t *testing.T) {
	t.Parallel()
	var o board.Overview
	for _, kind := range []string{"config", "join"} {
		o.Problems = append(o.Problems, board.Problem{Kind: kind, Code: kind, Text: kind, Urgent: true, Nodes: []string{"fra"}})
	}
	if c := o.Causes(); len(c.Urgent) != 2 || c.Urgent[0].Kind != "join" {
		t.Errorf("%+v", c)
	}
}
