package why_test

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	www = events.Check{Host: "www.example.com", Test: "http"}
	// three is the time of the events in these tests, and at returns a time that many seconds later.
	three = time.Date(2026, 12, 17, 3, 0, 0, 0, time.UTC)
)

func at(seconds float64) time.Time {
	return three.Add(time.Duration(seconds * float64(time.Second)))
}

// explain adds the judgement of the web page's board, unless the evidence has one.
func explain(e why.Evidence) why.Answer {
	if e.Definition == nil || e.Judgement.State != "" {
		return why.Explain(e)
	}
	b := board.New()
	b.Catalog(events.Catalog{Checks: map[events.Check]events.Definition{e.Check: *e.Definition}})
	for _, p := range e.Nodes {
		b.Presence(board.LastPresence{Presence: p, Time: e.Now})
	}
	for _, v := range e.Results {
		b.Result(&events.Result{Node: v.Node, Site: v.Site, Check: e.Check, Status: v.Status, Output: v.Output, Probe: v.Probe}, v.Time)
	}
	for i := range e.Outages {
		b.Outage(&e.Outages[i])
	}
	e.Judgement = b.Judgements(e.Now)(e.Check)
	return why.Explain(e)
}

// calm is the evidence for a check that is up. Three nodes run it every minute, and the question is about 03:00:12.
func calm() why.Evidence {
	e := why.Evidence{
		Check: www, At: at(12), Now: at(12),
		Definition: &events.Definition{
			Check: www, Plugin: "http", Timeout: events.Millis(10 * time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, Edited: three.Add(-72 * time.Hour), From: "fra",
		},
		Recipients:   []string{"ops@example.com"},
		OldestResult: three.Add(-20 * time.Hour),
	}
	for i, n := range []string{"fra", "nyc", "sgp"} {
		e.Nodes = append(e.Nodes, events.Presence{Node: n, Site: n, Plugins: []string{"http", "ssh"}})
		e.Results = append(e.Results, vote(n, events.OK, float64(i)-2))
	}
	return e
}

func vote(node string, s events.Status, seconds float64) events.NodeVote {
	out := map[events.Status]string{events.OK: "OK", events.Fail: "FAIL no route to host", events.Unknown: "UNKNOWN no network here"}[s]
	return events.NodeVote{
		Node: node, Site: node, Vote: s.Vote(), Status: s, Output: out, Time: at(seconds), Elapsed: events.Millis(40 * time.Millisecond),
		Result: node + at(seconds).String(),
	}
}

func round(v events.Verdict, votes ...events.NodeVote) events.Round {
	r := events.Round{ID: "r-" + votes[0].Result, Check: www, Verdict: v, Started: votes[0].Time, Agree: 2, Able: 3, Votes: votes, By: "fra"}
	for _, v := range votes {
		if v.Time.After(r.Ended) {
			r.Ended = v.Time
		}
	}
	if v == events.DeclaredDown {
		r.Outage = "o1"
	}
	return r
}

// alone adds a round in which only fra reported DOWN.
func alone() why.Evidence {
	e := calm()
	e.Rounds = []events.Round{round(events.Dismissed, vote("fra", events.Fail, 7), vote("nyc", events.OK, 7.1), vote("sgp", events.OK, 7.2))}
	return e
}

// agreed adds a round in which two nodes reported DOWN, without its outage.
func agreed() why.Evidence {
	e := calm()
	e.Rounds = []events.Round{round(events.DeclaredDown, vote("fra", events.Fail, 7), vote("nyc", events.Fail, 7.1), vote("sgp", events.OK, 7.2))}
	return e
}

// declared is an outage of which nobody has been notified half an hour later.
func declared() why.Evidence {
	e := agreed()
	e.Now = at(1800)
	e.At = e.Now
	e.Outages = []events.Outage{{
		ID: "o1-opened", Outage: "o1", Event: events.Opened, Check: www, Time: at(7.15), Opened: at(7.15), Agree: 2, Able: 3,
		Votes: e.Rounds[0].Votes[:2], By: "nyc",
	}}
	return e
}

func delivery(o events.Outcome, to, answer string, seconds float64) events.Delivery {
	return events.Delivery{Outcome: o, Outage: "o1", Event: events.Opened, Check: www, Recipient: to, Time: at(seconds), Attempts: 3, Answer: answer}
}

// notified is an outage with a mail that was sent.
func notified() why.Evidence {
	e := declared()
	e.Deliveries = []events.Delivery{delivery(events.Sent, "ops@example.com", "250 queued", 8)}
	return e
}

func suppressed(c events.Cause, reason string) events.Remark {
	return events.Remark{Outage: "o1", Check: www, Kind: events.Suppressed, Step: 1, Event: events.Opened, Cause: c, Time: at(7.3), By: "nyc", Reason: reason}
}

var byAnn = events.Silence{ID: "s1", Pattern: "www.*", From: three.Add(-time.Hour), Until: three.Add(time.Hour), Because: "new firewall", By: "ann"}
