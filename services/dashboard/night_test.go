package dashboard

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The checks of a bad night. All their messages are real ones on a real bus.
var (
	shop    = events.Check{Host: "shop.example.com", Test: "https"} // down, acknowledged and silenced
	mail    = events.Check{Host: "mail.example.com", Test: "smtp"}  // was down
	db      = events.Check{Host: "db1.example.com", Test: "redis"}  // blind: one node has the plugin
	www     = events.Check{Host: "www.example.com", Test: "cert"}   // a warning
	gateway = events.Check{Host: "2001:db8::1", Test: "ping"}       // only one node reported it down
	gone    = events.Check{Host: "old.example.com", Test: "ssh"}    // not configured any more
)

// night publishes all messages of the night. Two of three nodes stay up. It returns the ids of the open and the ended outage.
func (s *stage) night() (open, ended string) {
	s.t.Helper()
	ctx, now := s.t.Context(), time.Now()
	s.configure(shop, mail, db, www, gateway)
	s.reportProblems(events.Problem{Kind: "mail", Code: "mail", Text: "the mail server refuses the login: 535 5.7.8", Remedy: "check DMONITOR_SMTP_URL", Urgent: true, Since: now},
		events.Problem{Kind: "config", Code: "config", Text: "hosts.d/www.example.com/http:3: unknown key", Remedy: "repair the file", Since: now})
	s.present("sgp", nil)
	go func() {
		for tick := time.NewTicker(time.Second); ; {
			s.present("fra", nil)
			s.present("nyc", []string{"redis"})
			select {
			case <-ctx.Done():
				tick.Stop()
				return
			case <-tick.C:
			}
		}
	}()
	s.until("/", `data-host="mail.example.com"`, "2 of ")
	for _, c := range []events.Check{shop, mail, www, gateway} {
		for _, n := range []string{"fra", "nyc"} {
			s.result(c, n, events.OK, "OK")
		}
	}
	s.result(www, "fra", events.Warning, "WARNING certificate expires in 9 days")
	s.result(gateway, "fra", events.Fail, "FAIL no route to host")

	down := s.open(shop, "FAIL HTTP 502 Bad Gateway")
	was := s.open(mail, "FAIL connection refused")
	end := was
	end.Event, end.ID, end.Time, end.Reason = events.Closed, events.EventID(was.Outage, events.Closed), now.Add(time.Second), "two of two sites report it up"
	for i := range end.Votes {
		end.Votes[i].Vote, end.Votes[i].Status, end.Votes[i].Output = events.Up, events.OK, "OK"
	}
	last, err := s.bus.LastOutage(ctx, mail)
	must(s.t, err)
	_, err = s.bus.Propose(ctx, end, last.Seq)
	must(s.t, err)
	s.storeDelivery(down, events.Sent, "250 OK")
	s.storeDelivery(was, events.Failed, "550 5.1.1 no such user")
	s.storeDelivery(end, events.Sent, "250 OK")
	for i, k := range events.RemarkKinds {
		r := events.Remark{ID: events.RemarkID(down.Outage, k, 1), Outage: down.Outage, Check: shop, Kind: k, Step: 1, Time: now.Add(time.Duration(i) * time.Second), By: "ann", Reason: "because of " + string(k)}
		if k == events.Suppressed {
			r.Event, r.Cause = events.Opened, events.BySilence
		}
		must(s.t, s.bus.PutRemark(ctx, r))
	}
	must(s.t, s.bus.PutRemark(ctx, events.Remark{
		ID: events.RemarkID(down.Outage, events.Acknowledged, 2), Outage: down.Outage, Check: shop, Kind: events.Acknowledged, Step: 2, Time: now, By: "ann",
	}))
	must(s.t, s.bus.PutSilence(ctx, events.Silence{ID: "quiet", Pattern: "shop.*", From: now.Add(-time.Minute), Until: now.Add(time.Hour), By: "ann", Because: "new pool"}))
	must(s.t, s.bus.PutRound(ctx, events.Round{
		ID: "alone", Check: gateway, Verdict: events.Dismissed, Started: now, Ended: now.Add(time.Second), Agree: 2, Able: 2, Reason: "only fra failed", By: "fra",
		Votes: []events.NodeVote{
			{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Output: "FAIL no route to host", Time: now, Result: "a"},
			{Node: "nyc", Site: "nyc", Vote: events.Up, Status: events.OK, Output: "OK", Time: now, Result: "b"},
		},
	}))
	for _, k := range []events.TroubleKey{{Kind: events.TroubleNode, Node: "sgp"}, {Kind: events.TroubleBlind}} {
		t := events.Trouble{Trouble: events.TroubleID(k, now), Step: 1, TroubleKey: k, Event: events.Began, Time: now, Began: now, Reason: "about " + k.String(), By: "fra"}
		t.ID = events.TroubleEventID(t.Trouble, t.Step)
		if k.Kind == events.TroubleBlind {
			t.Checks, t.Total = []events.BlindCheck{{Check: db, Able: 1, Agree: 2, Reason: "nyc has no check_redis"}}, 1
		}
		_, err := s.bus.ProposeTrouble(ctx, t, 0)
		must(s.t, err)
	}
	s.past(shop, now)
	n := events.Notice{ID: events.NoticeID(down.Outage, down.Event, "late@example.com"), Recipient: "late@example.com", Created: now, Outage: down}
	must(s.t, s.bus.PutNotice(ctx, n))
	s.until("/", down.Outage, was.Outage, `data-round="alone"`, `data-trouble="blind"`, "new pool", "ann")
	return down.Outage, was.Outage
}

// reportProblems answers as a process of the node fra with these problems, until the test ends.
func (s *stage) reportProblems(problems ...events.Problem) {
	s.t.Helper()
	sub, err := s.bus.AnswerHealth(func() events.Health { return events.Health{Node: "fra", Problems: problems} })
	must(s.t, err)
	s.t.Cleanup(sub.Stop)
}

// present publishes that a node is up. It has the plugins of all checks except for some.
func (s *stage) present(node string, without []string) {
	p := events.Presence{Node: node, Site: node, Version: "test", Instance: "i", Withheld: []events.Withheld{{Plugin: "snmp", Why: "no such library"}}}
	for _, plugin := range []string{"cert", "https", "ping", "redis", "smtp"} {
		if len(without) == 0 || plugin != without[0] {
			p.Plugins = append(p.Plugins, plugin)
		}
	}
	_ = s.bus.Publish(&p) // fails only at the end of the test
}

func (s *stage) storeDelivery(o events.Outage, outcome events.Outcome, answer string) {
	s.t.Helper()
	must(s.t, s.bus.PutDelivery(context.Background(), events.Delivery{
		Notice: events.NoticeID(o.Outage, o.Event, "ops@example.com"), Outcome: outcome, Outage: o.Outage, Event: o.Event, Check: o.Check,
		Recipient: "ops@example.com", Time: time.Now(), Attempts: 2, Answer: answer, By: "fra",
	}))
}

// past stores the history of a check for the previous hours and days.
func (s *stage) past(c events.Check, now time.Time) {
	s.t.Helper()
	for _, p := range events.Periods {
		for back := 1; back < 4; back++ {
			from := now.UTC().Truncate(p.Length()).Add(-time.Duration(back) * p.Length())
			one := events.Summary{
				Period: p, Check: c, From: from, By: "fra", Up: events.Millis(p.Length() / 2), Down: events.Millis(time.Duration(back) * time.Minute),
				Nodes: []events.NodeSummary{{Node: "fra", Up: 60, Min: 1e6, P50: 2e6, P95: 3e6, Max: 4e6}},
			}
			must(s.t, s.bus.PutSummaries(context.Background(), events.Summaries{Period: p, Part: events.SummaryPart(c), From: from, Checks: []events.Summary{one}}))
		}
	}
}

// String is for test messages.
func (a answer) String() string { return fmt.Sprintf("%d %s", a.code, a.body) }
