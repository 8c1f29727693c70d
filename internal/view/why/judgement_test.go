package why_test

import (
	"net/netip"
	"testing"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// silent is a result of a node that hears nothing from a private address.
func silent(node string, seconds float64) events.NodeVote {
	v := vote(node, events.Timeout, seconds)
	v.Probe = &events.Probe{Address: netip.MustParseAddr("192.168.7.20"), Failed: events.PhaseConnect, Fault: events.FaultTimeout}
	return v
}

// private is a healthy host that only fra has ever reached.
func private() why.Evidence {
	e := calm()
	e.Results = []events.NodeVote{silent("nyc", -60), silent("sgp", -59), vote("fra", events.OK, -2), silent("nyc", 0), silent("sgp", 1)}
	return e
}

func TestAnswerFitsTheState(t *testing.T) {
	t.Parallel()
	const never = "nyc and sgp have never reached this private host"
	for _, c := range []struct {
		name   string
		base   func() why.Evidence
		change func(*why.Evidence)
		state  events.CheckState
		want   string
	}{
		{
			"a private host is healthy", private, func(*why.Evidence) {},
			events.StateOK, "no node reported DOWN: the latest result of fra is OK, 14 s ago; " + never,
		},
		{
			"it was healthy a minute ago", private, func(e *why.Evidence) { e.Now = at(72) },
			"", "no node reported DOWN: around 03:00:12 the result of fra was OK; " + never,
		},
		{
			"its insider was away a minute ago", private, func(e *why.Evidence) {
				e.Now = at(72)
				e.Results = []events.NodeVote{silent("nyc", 0), silent("sgp", 1)}
				e.Judgement = events.Judgement{State: events.StateOK, Outsiders: []string{"nyc", "sgp"}}
			},
			"", "blind: no node can run this check, and 2 nodes have to agree; " + never,
		},
		{
			"a job has never reported", calm, func(e *why.Evidence) {
				e.Judgement = events.Judgement{State: events.StatePending, Able: []string{"fra", "nyc"}, Needed: 2, AwaitsBeat: true}
			},
			events.StatePending, "no node reported DOWN: the job hasn't reported yet, and isn't overdue",
		},
		{
			"a node waits for its remote prober", calm, func(e *why.Evidence) {
				e.Nodes = e.Nodes[:1]
				e.Definition.Fallback = []string{"fra"}
				e.Results = []events.NodeVote{vote("fra", events.Fail, -20)}
			},
			events.StateSuspected,
			"not notified yet: fra reported DOWN at 02:59:40 (no route to host); it decides alone when its remote probers' votes are a minute overdue",
		},
		{
			"only the remote prober fails", calm, func(e *why.Evidence) {
				e.Nodes = e.Nodes[:2]
				e.Definition.Fallback = []string{"fra"}
				e.Results = []events.NodeVote{vote("nyc", events.Fail, -20), vote("fra", events.OK, -20)}
			},
			events.StateSuspected, "not notified: only nyc reported DOWN (1 node, 2 needed); fra reported OK at once",
		},
		{
			"the node has recovered before its prober was overdue", calm, func(e *why.Evidence) {
				e.Nodes = e.Nodes[:1]
				e.Definition.Fallback = []string{"fra"}
				e.Results = []events.NodeVote{vote("fra", events.Fail, -20), vote("fra", events.OK, 10)}
			},
			events.StateOK, "not notified: no outage was declared",
		},
		{
			"its insider is away", private, func(e *why.Evidence) { e.Nodes = e.Nodes[1:] },
			events.StateBlind, "blind: no node can run this check, and 2 nodes have to agree; fra is down; " + never,
		},
		{
			"a round had only an outsider's DOWN", private, func(e *why.Evidence) {
				e.Rounds = []events.Round{round(events.Dismissed, silent("nyc", -90), vote("fra", events.OK, -90))}
			},
			events.StateOK, "not notified: only nyc reported DOWN (1 node, 2 needed), but nyc has never reached this private host; fra reported OK at once",
		},
		{
			"a round had two, who don't run the check any more", calm, func(e *why.Evidence) {
				e.Rounds = []events.Round{round(events.Dismissed, silent("nyc", 7), silent("sgp", 7), vote("fra", events.OK, 7))}
				e.Rounds[0].Reason = "only nyc and sgp report DOWN, but " + never
			},
			events.StateOK, "not notified: only nyc and sgp report DOWN, but " + never,
		},
		{
			"two sites reported DOWN long ago, without a round", private, func(e *why.Evidence) {
				e.Now = at(600)
				e.Judgement = events.Judgement{State: events.StateOK}
			},
			"", "not notified: no outage was declared",
		},
		{
			"it has become blind since a dismissed round", alone, func(e *why.Evidence) { e.Nodes = e.Nodes[:1] },
			events.StateBlind, "blind: only fra can run this check, and 2 nodes have to agree; nyc and sgp are down",
		},
		{
			"the arbiter knows better than the results", calm, func(e *why.Evidence) {
				e.Judgement = events.Judgement{State: events.StateBlind, Able: []string{"nyc"}, Needed: 2}
			},
			events.StateBlind, "blind: only nyc can run this check, and 2 nodes have to agree",
		},
	} {
		e := c.base()
		c.change(&e)
		a := explain(e)
		if a.State != c.state || a.Answer != c.want {
			t.Errorf("%s:\n got %s, %s\nwant %s, %s", c.name, a.State, a.Answer, c.state, c.want)
		}
		if c.state == events.StateBlind && a.Round != "" {
			t.Errorf("%s: the answer is about the round %s", c.name, a.Round)
		}
	}
}

func TestBlindCheckSaysWhyBesideItsLastOutage(t *testing.T) {
	t.Parallel()
	e := notified()
	e.Judgement = events.Judgement{State: events.StateBlind, Needed: 2, Obstacles: []events.Obstacle{{Node: "nyc", Code: events.ObstacleDown}}}
	if a := explain(e); !a.Notified || a.Obstacles != "nyc is down" {
		t.Errorf("got %q, and %q", a.Answer, a.Obstacles)
	}
}

func TestRetiredNodeIsNotMissed(t *testing.T) {
	t.Parallel()
	e := calm()
	e.Judgement = events.Judgement{
		State: events.StateOK, Able: []string{"fra", "nyc", "sgp"}, Needed: 2, Obstacles: []events.Obstacle{{Node: "old", Code: events.ObstacleDown}},
	}
	if got := explain(e).Gates[1].Why; got != "fra, nyc and sgp run it" {
		t.Errorf("got %q", got)
	}
	for _, named := range []*[]string{&e.Definition.Nodes, &e.Definition.Alone} {
		*named = []string{"fra", "nyc", "old", "sgp"}
		if got := explain(e).Gates[1].Why; got != "fra, nyc and sgp run it; old is down" {
			t.Errorf("if the check names it: %q", got)
		}
		*named = nil
	}
}

// No node judges an alert, so it would always be pending.
func TestAlertHasNoState(t *testing.T) {
	t.Parallel()
	e := calm()
	e.Alert = &events.Alert{Title: "No orders"}
	e.Results = nil
	if got := explain(e).State; got != "" {
		t.Errorf("got %q", got)
	}
}
