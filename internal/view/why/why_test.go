package why_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// scenario has some evidence and the expected answer.
type scenario struct {
	name  string
	known why.Evidence
	with  func(*why.Evidence) // changes the evidence
	ended why.Name            // the gate that stopped the notification; empty: none did
	want  string
}

func (s scenario) answer() why.Answer {
	if s.with != nil {
		s.with(&s.known)
	}
	return explain(s.known)
}

// gone is an outage that ended because its check was removed.
func gone() why.Evidence {
	e := notified()
	e.Definition = nil
	e.Outages = append(e.Outages, events.Outage{
		ID: "o1-removed", Outage: "o1", Event: events.Removed, Check: www, Time: at(900), Opened: at(7.15), Agree: 2, By: "nyc",
		Reason: "removed from the configuration at 2026-12-17 03:14:00 UTC",
	})
	end := delivery(events.Sent, "ops@example.com", "250 queued", 901)
	end.Event = events.Removed
	e.Deliveries = append(e.Deliveries, end)
	return e
}

// A check that was removed while it was down: the answer says so, and that people were notified.
func TestRemoved(t *testing.T) {
	t.Parallel()
	a := explain(gone())
	if !a.Notified || !strings.HasSuffix(a.Gates[len(a.Gates)-1].Why, "; and of the removal at 03:15:01") {
		t.Errorf("%+v", a.Gates[len(a.Gates)-1])
	}
	if got, want := a.Gates[0].Why, "it was; removed from the configuration at 2026-12-17 03:14:00 UTC"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

// Each gate stops a notification at least once, and gives the reason in one sentence.
var stopped = []scenario{
	{
		"no such check", calm(), func(e *why.Evidence) {
			e.Definition, e.Results, e.Suggestions = nil, nil, []string{"www.example.com/https"}
		},
		why.Configured, "not checked: no such check is configured; did you mean www.example.com/https?",
	},
	{
		"no node", calm(), func(e *why.Evidence) { e.Nodes, e.Results = nil, nil },
		why.Checked, "not checked: no node is up",
	},
	{
		"no plugin", calm(), func(e *why.Evidence) {
			e.Results, e.Nodes = nil, e.Nodes[:2]
			e.Nodes[0].Plugins = nil
			e.Nodes[1].Plugins, e.Nodes[1].Withheld = nil, []events.Withheld{{Plugin: "http", Why: "it may not open sockets"}}
		},
		why.Checked, "not checked: fra has no check_http it can run; nyc has no check_http it can run (it may not open sockets)",
	},
	{
		"jobs come too late", calm(), func(e *why.Evidence) { e.Results, e.Nodes[1].Late = nil, 341 },
		why.Checked, "not checked: no results from fra, nyc and sgp in the last 2 min 12 s, though it should run every 1 min; nyc is overloaded: it dropped 341 late runs",
	},
	{
		"new", calm(), func(e *why.Evidence) { e.Results, e.Definition.Edited = nil, at(9) },
		why.Checked, "not checked: it was configured 3 s ago, and runs every 1 min",
	},
	{
		"no node ran the check in the night", calm(), func(e *why.Evidence) { e.Now = at(7200); e.Results = nil },
		why.Checked, "not checked: no results from 02:58:00 to 03:02:24",
	},
	{
		"up", calm(), nil,
		why.Seen, "no node reported DOWN: the latest result of all 3 nodes is OK, 12 s ago",
	},
	{
		"a warning", calm(), func(e *why.Evidence) {
			for i := range e.Results {
				e.Results[i].Status = events.Warning
			}
		},
		why.Seen, "no node reported DOWN: the latest result of all 3 nodes is WARNING, 12 s ago",
	},
	{
		"up in the night", calm(), func(e *why.Evidence) { e.Now = at(7200) },
		why.Seen, "no node reported DOWN: around 03:00:12 the result of all 3 nodes was OK",
	},
	{
		"too long ago for results", calm(), func(e *why.Evidence) { e.Now, e.OldestResult, e.Results = at(1e6), at(9e5), nil },
		why.Seen, "no node reported DOWN: if one node reports DOWN, all others check at once, and that did not happen from 02:00:12 to 04:00:12",
	},
	{
		"a night in which no node ran", calm(), func(e *why.Evidence) { e.Now, e.OldestResult, e.Results, e.Idle = at(1e5), at(9e4), nil, true },
		why.Checked, "not checked: it was new, or no node was up",
	},
	{
		"blind", calm(), func(e *why.Evidence) {
			e.Nodes = e.Nodes[:2]
			e.Results = []events.NodeVote{vote("fra", events.OK, 0), vote("nyc", events.Unknown, 1)}
		},
		why.Able, "blind: only fra can run this check, and 2 nodes have to agree; nyc reports UNKNOWN (no network here)",
	},
	{
		"blind, and the only one sees it down", calm(), func(e *why.Evidence) {
			r := round(events.Dismissed, vote("fra", events.Fail, 7))
			r.Able = 1
			e.Rounds = []events.Round{r}
		},
		why.Able, "blind: only fra can run this check, and 2 nodes have to agree",
	},
	{
		"only one", alone(), nil,
		why.Agreed, "not notified: only fra reported DOWN (1 node, 2 needed); nyc and sgp reported OK 0.2 s later",
	},
	{
		"only one, and the others are quick", alone(), func(e *why.Evidence) { e.Rounds[0].Votes[1].Time, e.Rounds[0].Votes[2].Time = at(7.001), at(7.004) },
		why.Agreed, "not notified: only fra reported DOWN (1 node, 2 needed); nyc and sgp reported OK at once",
	},
	{
		"two glitches", alone(), func(e *why.Evidence) {
			e.Rounds = append(e.Rounds, round(events.Dismissed, vote("nyc", events.Fail, 69), vote("fra", events.OK, 69.1)))
		},
		why.Agreed, "not notified: only fra reported DOWN (1 node, 2 needed); nyc and sgp reported OK 0.2 s later; nyc reported DOWN too, but 1 min 2 s later",
	},
	{
		"two nodes of one site", alone(), func(e *why.Evidence) {
			v := vote("fra-2", events.Fail, 7.1)
			v.Site = "fra"
			e.Rounds[0].Votes = []events.NodeVote{vote("fra", events.Fail, 7), v, vote("nyc", events.Unknown, 7.3), {Node: "sgp", Site: "sgp"}}
		},
		why.Agreed, "not notified: only fra and fra-2 reported DOWN (1 site, 2 needed); nyc could not check it (UNKNOWN no network here); sgp did not answer in time",
	},
	{
		"being decided", calm(), func(e *why.Evidence) { e.Results = append(e.Results, vote("fra", events.Fail, 11)) },
		why.Agreed, "not notified yet: fra reported DOWN at 03:00:11 (no route to host); the other nodes run the check now",
	},
	{
		"fails alone again and again", alone(), func(e *why.Evidence) {
			e.Now, e.At = at(200), at(200)
			e.Results = []events.NodeVote{vote("nyc", events.OK, 170), vote("fra", events.Fail, 180)}
		},
		why.Agreed, "not notified: only fra reported DOWN (1 node, 2 needed); nyc had reported OK 10 s before; it was the only one at 03:00:07 as well, so the other nodes weren't asked again",
	},
	{
		"failed alone just now, and not for the first time", calm(), func(e *why.Evidence) {
			e.Results = append(e.Results, vote("fra", events.Fail, 5), vote("nyc", events.OK, 10), vote("fra", events.Fail, 11))
		},
		why.Agreed, "not notified: only fra reported DOWN (1 node, 2 needed); nyc and sgp had reported OK 11 s before",
	},
	{
		"failed once, and then no more", calm(), func(e *why.Evidence) {
			e.Now = at(40)
			e.At = e.Now
			e.Results = append(e.Results, vote("fra", events.Fail, 5), vote("nyc", events.OK, 5.3), vote("fra", events.OK, 11))
		},
		why.Agreed, "not notified: only fra reported DOWN (1 node, 2 needed); nyc reported OK 0.3 s later; sgp had reported OK 5 s before",
	},
	{
		"no majority", agreed(), func(e *why.Evidence) { e.Unread = []why.Source{why.Notices} },
		why.Committed, "not notified yet: the outage can't be committed, because a disk fails or too few nodes are up; if two nodes agree, or there is only one, people are notified after 30 s",
	},
	{
		"no majority in the night", agreed(), func(e *why.Evidence) {
			e.Now = at(7200)
			e.Troubles = []events.Trouble{{Kind: events.TroubleMajority, Event: events.Began, Began: at(-5), Time: at(-5)}}
		},
		why.Committed, "not notified yet: the outage can't be committed, because a disk fails or too few nodes are up; if two nodes agree, or there is only one, people are notified after 30 s",
	},
	{
		"silenced", declared(), func(e *why.Evidence) {
			e.Remarks, e.Silences = []events.Remark{suppressed(events.BySilence, "silenced by ann")}, []events.Silence{byAnn}
		},
		why.Wanted, "not notified so far: ann has silenced www.* until 04:00 (new firewall)",
	},
	{
		"silenced, and no mailer has stored that yet", declared(), func(e *why.Evidence) { e.Silences = []events.Silence{byAnn} },
		why.Wanted, "not notified so far: ann has silenced www.* until 04:00 (new firewall)",
	},
	{
		"maintenance", declared(), func(e *why.Evidence) {
			e.Windows = []events.Window{{From: at(-600), Until: at(5400), Because: "new disks"}}
		},
		why.Wanted, "not notified so far: www.example.com has a maintenance window until 04:30 (new disks)",
	},
	{
		"its parent is down", declared(), func(e *why.Evidence) {
			e.Remarks = []events.Remark{suppressed(events.ByParent, "gw.example.com, by which it is reached, is down itself")}
		},
		why.Wanted, "not notified so far: gw.example.com, by which it is reached, is down itself",
	},
	{
		"it flapped, and is up", declared(), func(e *why.Evidence) {
			e.Remarks = []events.Remark{suppressed(events.ByFlapping, "flapping since 02:40")}
			e.Outages = append(e.Outages, events.Outage{Outage: "o1", Event: events.Closed, Opened: at(7.15), Time: at(60)})
		},
		why.Wanted, "not notified: flapping since 02:40",
	},
	{
		"nobody wants it", declared(), func(e *why.Evidence) { e.Recipients = nil },
		why.Wanted, "not notified: it has no recipients: no file in alert.d matches, and the check names none",
	},
	{
		"its only recipient was removed", declared(), func(e *why.Evidence) {
			e.Recipients = nil
			e.Deliveries = []events.Delivery{delivery(events.Failed, "slack/ops", "the recipient was removed from the configuration", 9)}
		},
		why.Wanted, "not notified: it has no recipients: no file in alert.d matches, and the check names none; " +
			"gave up the notification to slack/ops after 3 attempts (the recipient was removed from the configuration)",
	},
	{
		"its file wants nobody", declared(), func(e *why.Evidence) { e.Recipients, e.Definition.NoRecipients = nil, true },
		why.Wanted, `not notified: nobody is wanted: its file says "recipients: none"`,
	},
	{
		"it goes to the operators", declared(), func(e *why.Evidence) {
			e.Recipients, e.Outages[0].Format = nil, events.Format
			e.Catalog.Checks = map[events.Check]events.Definition{e.Check: *e.Definition}
			e.Catalog.Recipients = []events.Recipient{{Address: "ops@example.com", Hosts: []string{"gw"}, Operator: true, After: events.Millis(time.Hour)}}
		},
		why.Wanted, "not notified so far: ops@example.com is notified after 1 h: due 04:00",
	},
	{
		"a moment ago", declared(), func(e *why.Evidence) { e.Now, e.At = at(8.15), at(8.15) },
		why.Sent, "not notified yet: declared DOWN 1 s ago, and the notification is being sent",
	},
	{
		"the mail server is away", declared(), func(e *why.Evidence) { e.Waiting = 1 },
		why.Sent, "not notified yet: the notification to ops@example.com has waited for 29 min 53 s: the mail server has not accepted it yet; the logs of the nodes have the reason",
	},
	{
		"refused", declared(), func(e *why.Evidence) {
			e.Deliveries = []events.Delivery{delivery(events.Failed, "ops@example.com", "550 no such user", 9)}
		},
		why.Sent, "not notified: gave up the notification to ops@example.com after 3 attempts (550 no such user)",
	},
	{
		"a call has no verdict yet", declared(), func(e *why.Evidence) {
			e.Waiting, e.Recipients = 1, []string{"call/ann"}
			e.Catalog.Recipients = []events.Recipient{{Address: "call/ann"}}
		},
		why.Sent, "not notified yet: the call to call/ann has had no result for 29 min 53 s: it waits for an acknowledgement, its next try, or Twilio",
	},
}

func TestStopped(t *testing.T) {
	seen := map[why.Name]bool{}
	for _, s := range stopped {
		t.Run(s.name, func(t *testing.T) {
			a := s.answer()
			check(t, a, s.ended, s.want)
			if a.Notified {
				t.Error("somebody was notified")
			}
		})
		seen[s.ended] = true
	}
	for _, n := range why.Names {
		if !seen[n] {
			t.Errorf("no test in which the gate %q stops it", n)
		}
	}
}

// In these scenarios, every gate is passed.
var passed = []scenario{
	{"notified", notified(), nil, "", "notified ops@example.com at 03:00:08: fra and nyc reported DOWN at the same time"},
	{
		"one site is enough", notified(), func(e *why.Evidence) {
			e.Rounds = nil
			e.Outages[0].Agree, e.Outages[0].Votes = 1, e.Outages[0].Votes[:1]
		},
		"", "notified ops@example.com at 03:00:08: fra reported DOWN, and one node is enough",
	},
	{
		"many, and one is refused", notified(), func(e *why.Evidence) {
			for _, r := range []string{"a", "b", "c", "d"} {
				e.Deliveries = append(e.Deliveries, delivery(events.Sent, r+"@example.com", "250", 9))
			}
			e.Deliveries = append(e.Deliveries, delivery(events.Failed, "gone@example.com", "550 no such user", 9))
		},
		"", "notified ops@example.com, a@example.com, b@example.com and 2 more at 03:00:08; gave up the notification to gone@example.com after 3 attempts (550 no such user): fra and nyc reported DOWN at the same time",
	},
	{
		"notified when a silence ended", notified(), func(e *why.Evidence) {
			e.Silences, e.Remarks = []events.Silence{byAnn}, []events.Remark{suppressed(events.BySilence, "")}
			e.Deliveries[0].Time = at(3601)
			e.Now, e.At = at(4000), at(4000)
		},
		"", "notified ops@example.com at 04:00:01: fra and nyc reported DOWN at the same time",
	},
	{
		"days ago, and taken out of the configuration since", notified(), func(e *why.Evidence) {
			e.Now, e.Definition, e.Results, e.Nodes, e.Recipients, e.Rounds = at(1e6), nil, nil, nil, nil, nil
		},
		"", "notified ops@example.com at 03:00:08: fra and nyc reported DOWN at the same time",
	},
}

func TestPassed(t *testing.T) {
	for _, s := range passed {
		t.Run(s.name, func(t *testing.T) {
			a := s.answer()
			check(t, a, s.ended, s.want)
			if !a.Notified || a.Outage != "o1" {
				t.Errorf("notified: %v, outage: %q", a.Notified, a.Outage)
			}
			for _, g := range a.Gates {
				if g.State != why.Passed || g.Why == "" {
					t.Errorf("gate %s: %s %q", g.Name, g.State, g.Why)
				}
			}
		})
	}
}

func check(t *testing.T, a why.Answer, ended why.Name, want string) {
	t.Helper()
	if a.Answer != want || a.Ended != ended {
		t.Errorf("ended at %q:\n%s\nwant %q:\n%s", a.Ended, a.Answer, ended, want)
	}
	if len(a.Gates) != len(why.Names) {
		t.Fatalf("%d gates", len(a.Gates))
	}
	over := false
	for i, g := range a.Gates {
		if g.Name != why.Names[i] || (g.State == why.Unreached) != (g.Why == "") || over && g.State != why.Unreached {
			t.Errorf("gate %d: %s, %s %q", i, g.Name, g.State, g.Why)
		}
		over = over || g.State == why.Stopped || g.State == why.Unreached
	}
}

// If evidence isn't stored or can't be read, the answer is "unclear".
func TestUnclear(t *testing.T) {
	for _, s := range []scenario{
		{"results can't be read", calm(), func(e *why.Evidence) { e.Results, e.Unread = nil, []why.Source{why.Results} }, "", "unclear: the results can't be read"},
		{
			"the nodes have just started", calm(), func(e *why.Evidence) { e.Results, e.OldestResult = nil, time.Time{} }, "",
			"unclear: no results yet since the nodes started",
		},
		{
			"neither results nor rounds", calm(), func(e *why.Evidence) {
				e.Now, e.OldestResult, e.Results, e.Unread = at(1e6), at(9e5), nil, []why.Source{why.Rounds}
			}, "",
			"unclear: the results of that time are not stored any more: they are kept in memory, for a day at most; the oldest is from 2026-12-27 13:00:00",
		},
		{"the log can't be read", agreed(), func(e *why.Evidence) { e.Now, e.Unread = at(1800), []why.Source{why.Outages} }, "", "unclear: the log of outages can't be read"},
		{
			"a silence, and no record of the mail", declared(), func(e *why.Evidence) {
				e.Silences = []events.Silence{{Pattern: "www.*", From: at(-60), Until: at(3600), By: "ann"}}
				e.Unread = []why.Source{why.Deliveries}
			}, "",
			"unclear: the results of notifications can't be read",
		},
		{
			"no record of the mail", declared(), func(e *why.Evidence) { e.Unread = []why.Source{why.Deliveries} }, "",
			"unclear: the results of notifications can't be read",
		},
	} {
		t.Run(s.name, func(t *testing.T) {
			a := s.answer()
			check(t, a, s.ended, s.want)
			if a.Notified || !slices.Equal(a.Unread, s.known.Unread) && len(a.Unread) == 0 {
				t.Errorf("notified: %v, unread: %v", a.Notified, a.Unread)
			}
		})
	}
}

// The answer is about the nearest incident. An outage lasts until it is closed.
func TestWhatIsMeant(t *testing.T) {
	e := notified()
	e.Outages = append(e.Outages, events.Outage{Outage: "o1", Event: events.Closed, Opened: at(7.15), Time: at(1200)})
	later := round(events.Dismissed, vote("sgp", events.Fail, 1700), vote("fra", events.OK, 1700.1))
	e.Rounds = append(e.Rounds, later)
	for _, c := range []struct {
		at   time.Time
		want string
	}{
		{at(-3000), "notified"}, {at(600), "notified"}, {at(1300), "notified"}, {at(1600), "only sgp"}, {e.Now, "only sgp"},
	} {
		e.At = c.at
		if a := explain(e); !strings.Contains(a.Answer, c.want) {
			t.Errorf("at %v: %s; want %q", c.at, a.Answer, c.want)
		}
	}
	e.At = at(-4000) // more than an hour before
	if a := explain(e); a.Outage != "" || a.Round != "" {
		t.Errorf("an hour before: %s", a.Answer)
	}
}

// The mail server's reply proves that a mail was sent. People were notified of the end, too.
func TestSent(t *testing.T) {
	e := notified()
	up := delivery(events.Sent, "ops@example.com", "250 queued", 1201)
	up.Event = events.Closed
	e.Deliveries = append(e.Deliveries, up)
	a := explain(e)
	if g := a.Gates[7]; g.Why != "notified ops@example.com at 03:00:08 (250 queued); and of the recovery at 03:20:01" || len(g.Deliveries) != 1 {
		t.Errorf("%+v", g)
	}
}

// A node isn't called late if enough others had agreed before it answered.
func TestNotWaitedFor(t *testing.T) {
	e := notified()
	e.Rounds[0].Votes[2] = events.NodeVote{Node: "sgp", Site: "sgp", Vote: events.None}
	if g := explain(e).Gates[1]; g.Why != "fra and nyc ran it; sgp was still pending" {
		t.Error(g.Why)
	}
}

// The answer names the nodes that reported DOWN. If there are several silences, it names the one that ends last.
func TestAllThatCounts(t *testing.T) {
	e := declared()
	short := byAnn
	short.Until, short.By = at(60), "bob"
	e.Silences = []events.Silence{short, byAnn, short}
	a := explain(e)
	if g := a.Gates[2]; g.Why != "fra reported DOWN at 03:00:07 (no route to host); nyc too" || len(g.Votes) != 2 {
		t.Errorf("%+v", g)
	}
	if !strings.Contains(a.Answer, "ann has silenced www.* until 04:00") {
		t.Error(a.Answer)
	}
}

// An acknowledgement stops the reminders, but not the first notification.
func TestAcknowledged(t *testing.T) {
	e := notified()
	e.Remarks = []events.Remark{{Outage: "o1", Kind: events.Acknowledged, Step: 1, Time: at(300), By: "ann", Reason: "on it"}}
	a := explain(e)
	if g := a.Gates[6]; !a.Notified || g.Why != "to ops@example.com; no reminders since 03:05:00, when ann acknowledged it (on it)" {
		t.Errorf("%s; %s", a.Answer, g.Why)
	}
	e.Remarks = append(e.Remarks, events.Remark{Outage: "o1", Kind: events.Unacknowledged, Step: 1, Time: at(600), By: "bob"})
	if g := explain(e).Gates[6]; g.Why != "to ops@example.com; reminders again since 03:10:00, when bob undid the acknowledgement" {
		t.Errorf("undone: %s", g.Why)
	}
}

// Even for missing or odd evidence there is an answer: one sentence, and every gate in its order.
func TestAnyEvidence(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	all := slices.Concat(stopped, passed)
	one := func() why.Evidence {
		s := all[r.IntN(len(all))]
		s.answer()
		return s.known
	}
	for range 5_000 {
		e := one()
		for range r.IntN(6) {
			other := one()
			from, to := reflect.ValueOf(other), reflect.ValueOf(&e).Elem()
			field := r.IntN(to.NumField())
			if r.IntN(3) == 0 {
				to.Field(field).SetZero()
			} else {
				to.Field(field).Set(from.Field(field))
			}
		}
		a := explain(e)
		check(t, a, a.Ended, a.Answer)
		if strings.HasSuffix(a.Answer, ": ") || strings.Contains(a.Answer, "  ") || strings.Contains(a.Answer, ": ;") {
			t.Errorf("%q of %+v", a.Answer, e)
		}
		if t.Failed() {
			t.Fatalf("of %+v", e)
		}
	}
}

// A past incident answers a question about now only if the present state can be read.
func TestOverIsNoAnswerInTheDark(t *testing.T) {
	t.Parallel()
	e := notified()
	over := e.Outages[0]
	over.Event, over.Time = events.Closed, at(600)
	e.Outages, e.At, e.Now = append(e.Outages, over), at(1200), at(1200)
	if a := explain(e); !strings.Contains(a.Answer, "ops@example.com") {
		t.Errorf("with all that can be read: %s", a.Answer)
	}
	e.Unread, e.Results = []why.Source{why.Results, why.Rounds}, nil
	if a := explain(e); strings.Contains(a.Answer, "ops@example.com") || !strings.Contains(a.Answer, "can't be") {
		t.Errorf("while nobody can read what was seen: %s", a.Answer)
	}
}

// A node's first results may come too early to be votes. If an outage follows at once, a question about that moment means the outage.
func TestDownJustBeforeAnOutage(t *testing.T) {
	t.Parallel()
	e := notified()
	e.At = at(5)
	e.Results = append(e.Results, vote("fra", events.Fail, 5))
	if a := explain(e); !a.Notified {
		t.Errorf("%s", a.Answer)
	}
}

func TestNamesTheFileOfAGroup(t *testing.T) {
	t.Parallel()
	e := calm()
	e.Definition.Group = "web"
	if got := explain(e).Gates[0].Why; !strings.HasPrefix(got, "by groups.d/web/"+www.Test+" on fra") {
		t.Error(got)
	}
}
