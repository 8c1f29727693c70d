package main

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// docs/guides/questions.md shows an answer exactly as the command prints it.
func TestPrintWhy(t *testing.T) {
	t.Parallel()
	at := func(ms int) time.Time {
		return time.Date(2026, 12, 17, 3, 0, 7, 0, time.UTC).Add(time.Duration(ms) * time.Millisecond)
	}
	vote := func(node string, s events.Status, output string, ms, took int) events.NodeVote {
		return events.NodeVote{
			Node: node, Site: node, Vote: s.Vote(), Status: s, Output: output, Time: at(ms), Elapsed: events.Millis(time.Duration(took) * time.Millisecond),
		}
	}
	check := events.Check{Host: "www.example.com", Test: "https"}
	var out bytes.Buffer
	printWhy(&out, why.Explain(why.Evidence{
		Check: check, At: at(-7000), Now: at(3_600_000),
		Definition: &events.Definition{Check: check, Agree: 2, Edited: at(-86_400_000), From: "fra"},
		Rounds: []events.Round{{
			ID: "r", Check: check, Verdict: events.Dismissed, Started: at(0), Ended: at(212), Agree: 2, Able: 3,
			Votes: []events.NodeVote{
				vote("fra", events.Timeout, "no answer within 10s", 0, 10_000), vote("nyc", events.OK, "OK 200 in 0.12 s\nmore", 131, 122), vote("sgp", events.OK, "OK 200 in 0.19 s", 212, 191),
			},
		}},
	}))
	doc, err := os.ReadFile("../../docs/guides/questions.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(doc), "$ dmonitor why www.example.com/https --at 03:00\n"+out.String()+"```") {
		t.Errorf("docs/guides/questions.md does not show this answer:\n%s", out.String())
	}
}

// Nodes that have not answered come last. If a plugin's output begins with its status, the status isn't added again.
func TestVoteRows(t *testing.T) {
	first := time.Now()
	rows := voteRows([]events.NodeVote{
		{Node: "a", Site: "a", Vote: events.None},
		{Node: "b", Site: "b", Status: events.OK, Output: "OK", Time: first.Add(1500 * time.Millisecond), Elapsed: events.Millis(2 * time.Minute)},
		{Node: "c", Site: "c", Status: events.Fail, Output: "no route", Time: first, Elapsed: events.Millis(12 * time.Millisecond)},
	}, "no answer")
	var got []string
	for _, r := range rows {
		got = append(got, strings.Join(r, "|"))
	}
	want := []string{"c|FAIL no route|" + moment(first) + "|12 ms", "b|OK|+1.5 s|2 min", "a|no answer|-|-"}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("%q, want %q", got, want)
	}
}

// If two nodes agree before the third one can answer, that is no timeout of the third one.
func TestPrintWhyNotWaitedFor(t *testing.T) {
	check, now := events.Check{Host: "www.example.com", Test: "ssh"}, time.Now()
	e := why.Evidence{Check: check, At: now, Now: now, Definition: &events.Definition{Check: check, Agree: 2}}
	r := events.Round{ID: "r", Check: check, Verdict: events.DeclaredDown, Started: now, Ended: now, Agree: 2, Able: 3, Outage: "o", Votes: []events.NodeVote{
		{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Time: now},
		{Node: "nyc", Site: "nyc", Vote: events.Down, Status: events.Fail, Time: now},
		{Node: "sgp", Site: "sgp", Vote: events.None},
	}}
	for verdict, want := range map[events.Verdict]string{events.DeclaredDown: "sgp   pending", events.Dismissed: "sgp   no answer"} {
		if r.Verdict = verdict; verdict == events.Dismissed {
			r.Outage, r.Votes[1].Vote, r.Votes[1].Status = "", events.Up, events.OK
		}
		e.Rounds = []events.Round{r}
		var out bytes.Buffer
		if printWhy(&out, why.Explain(e)); !strings.Contains(out.String(), want) {
			t.Errorf("%s: no %q in\n%s", verdict, want, out.String())
		}
	}
}

// The answers for several checks have no lines for people, so each sentence says who was notified.
func TestPrintAnswersNamesRecipients(t *testing.T) {
	t.Parallel()
	check := events.Check{Host: "www.example.com", Test: "ssh"}
	now := time.Now()
	opened := now.Add(-time.Minute)
	e := why.Evidence{Check: check, At: now, Now: now, Definition: &events.Definition{Check: check, Agree: 2}}
	e.Outages = []events.Outage{{ID: "o-opened", Outage: "o", Event: events.Opened, Check: check, Time: opened, Opened: opened, Agree: 2, Able: 3}}
	for _, node := range []string{"fra", "nyc"} {
		e.Nodes = append(e.Nodes, events.Presence{Node: node, Site: node})
		e.Outages[0].Votes = append(e.Outages[0].Votes, events.NodeVote{Node: node, Site: node, Vote: events.Down, Status: events.Fail, Time: opened})
	}
	e.Rounds = []events.Round{{
		ID: "r", Check: check, Verdict: events.DeclaredDown, Started: opened, Ended: opened, Agree: 2, Able: 2, Outage: "o", Votes: e.Outages[0].Votes,
	}}
	e.Recipients = []string{"ann@x", "bob@x", "cy@x"}
	for _, to := range e.Recipients {
		e.Deliveries = append(e.Deliveries, events.Delivery{Outcome: events.Sent, Outage: "o", Event: events.Opened, Check: check, Recipient: to, Time: opened})
	}
	var out bytes.Buffer
	printAnswers(&out, []why.Answer{why.Explain(e)})
	if !strings.Contains(out.String(), "bob@x") {
		t.Error(out.String())
	}
}

func TestPrintWhySaysTheStateNow(t *testing.T) {
	t.Parallel()
	for want, a := range map[string]why.Answer{
		"\nstate now: OK\n":                 {State: events.StateOK},
		"\nstate now: blind: nyc is down\n": {State: events.StateBlind, Obstacles: "nyc is down"},
	} {
		var out bytes.Buffer
		if printWhy(&out, a); !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, out.String())
		}
	}
}
