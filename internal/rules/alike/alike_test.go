package alike_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func report(node, kind, text string) alike.Report {
	return alike.Report{Node: node, Problem: events.Problem{Kind: kind, Code: "made-up", Cause: text, Text: text}}
}

// coded returns a report whose text is made of its facts.
func coded(node string, code problem.Code, subject, cause string) alike.Report {
	text := strings.TrimSpace(subject + " " + cause)
	return alike.Report{Node: node, Problem: problem.New(code, events.Problem{Subject: subject, Cause: cause, Text: text})}
}

func urgent(r alike.Report, recipient string) alike.Report {
	r.Problem.Urgent = true
	r.Problem.Recipient = recipient
	return r
}

func TestCauses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		reports []alike.Report
		want    string
	}{
		"a node is named": {
			[]alike.Report{report("nyc", "clock", "this node's clock is 5 min behind")},
			"[nyc] node nyc's clock is 5 min behind",
		},
		"a server's reply and quoted settings stay as they are": {
			[]alike.Report{
				report("fra", "mail", "a@x can't be notified: 550 no such user on this machine or this node"),
				report("fra", "config", `f: unknown key "this node"; can't do this processing`), report("fra", "x", "this nodeset is odd"),
			},
			`[fra] a@x can't be notified: 550 no such user on this machine or this node|` +
				`[fra] f: unknown key "this node"; can't do this processing|[fra] this nodeset is odd`,
		},
		"each blocked address has to be delisted": {
			[]alike.Report{coded("fra", problem.MailServerFails, "", "554 203.0.113.10 is listed"), coded("nyc", problem.MailServerFails, "", "554 203.0.113.11 is listed")},
			"[fra] 554 203.0.113.10 is listed|[nyc] 554 203.0.113.11 is listed",
		},
		"also at the end of a sentence or in a name": {
			[]alike.Report{
				coded("fra", problem.MailServerFails, "", "554 blocked: 203.0.113.10."), coded("nyc", problem.MailServerFails, "", "554 blocked: 203.0.113.11."),
				coded("fra", problem.MailServerFails, "", "554 10.113.0.203.bl.test"), coded("nyc", problem.MailServerFails, "", "554 11.113.0.203.bl.test"),
			},
			"[fra] 554 blocked: 203.0.113.10|[nyc] 554 blocked: 203.0.113.11|[fra] 554 10.113.0.203.bl.test|[nyc] 554 11.113.0.203.bl.test",
		},
		"each node has its own port and session": {
			[]alike.Report{
				urgent(coded("nyc", problem.MailServerFails, "", "read tcp 10.0.0.2:40002->10.0.0.9:25: 421 busy a1sm7654321wr.2"), events.EverybodyByMail),
				urgent(coded("fra", problem.MailServerFails, "", "read tcp 10.0.0.1:40001->10.0.0.9:25: 421 busy b2sm1234567ed.9"), events.EverybodyByMail),
			},
			"urgent [fra nyc] read tcp 10.0.0.1:40001->10.0.0.9:25: 421 busy b2sm1234567ed.9",
		},
		"nobody is said to have a problem that he hasn't reported": {
			[]alike.Report{
				coded("fra", problem.ChannelUnusable, "x/a", "no program"), coded("nyc", problem.ChannelUnusable, "x/a", "no program"),
				coded("fra", problem.ChannelUnusable, "x/b", "no program"), coded("nyc", problem.ChannelUnusable, "x/b", "no program"),
				coded("sgp", problem.ChannelUnusable, "x/c", "no program"),
			},
			"[fra nyc] x/a no program; the same for x/b and x/c (on sgp)",
		},
		"a reply may quote the recipient": {
			[]alike.Report{coded("fra", problem.MailboxRefused, "a@x", "550 <a@x> no"), coded("fra", problem.MailboxRefused, "b@x", "550 <b@x> no")},
			"[fra] a@x 550 <a@x> no; the same for b@x",
		},
		"the scheduler and the mailers miss one secret": {
			[]alike.Report{
				coded("fra", problem.FileLacksSecret, "slack/a", "hook"),
				urgent(coded("fra", problem.ChannelLacksSecret, "slack/a", "hook"), "slack/a"),
				urgent(coded("fra", problem.ChannelLacksSecret, "slack/b", "hook"), "slack/b"),
			},
			"urgent [fra] slack/a hook; the same for slack/b",
		},
		"other reasons stay apart, and the urgent one is first": {
			[]alike.Report{
				coded("fra", problem.MailboxRefused, "a@x", "550 no such user"),
				urgent(coded("fra", problem.MailboxRefused, "b@x", "552 mailbox full"), "b@x"),
				coded("fra", problem.ChannelLacksSecret, "slack/a", "one"), coded("fra", problem.ChannelLacksSecret, "slack/b", "two"),
			},
			"urgent [fra] b@x 552 mailbox full|[fra] a@x 550 no such user|[fra] slack/a one|[fra] slack/b two",
		},
		"somebody has to acknowledge each unheard outage": {
			[]alike.Report{coded("fra", problem.OutageUnheard, "a/ssh", "no mail"), coded("fra", problem.OutageUnheard, "b/ssh", "no mail")},
			"[fra] a/ssh no mail|[fra] b/ssh no mail",
		},
		"a newer node's code has a line for each subject": {
			[]alike.Report{coded("fra", "newer", "a", "odd"), coded("nyc", "newer", "a", "odd"), coded("nyc", "newer", "b", "odd")},
			"[fra nyc] a odd|[nyc] b odd",
		},
	} {
		var got []string
		for _, one := range alike.Causes(c.reports) {
			line := fmt.Sprint(one.Nodes, " ", one.Text)
			if one.Urgent {
				line = "urgent " + line
			}
			got = append(got, line)
		}
		if text := strings.Join(got, "|"); text != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, text, c.want)
		}
	}
}

// A trouble that quotes a node's problem is the same problem. Its reason names the node, too.
func TestTroubles(t *testing.T) {
	t.Parallel()
	cause := alike.Causes([]alike.Report{urgent(report("nyc", "channel", "This node can't notify x/a: no program"), "x/a")})[0]
	trouble := events.Trouble{
		Kind: events.TroubleReach, Recipients: []string{"x/a"}, By: "fra",
		Reason: "node nyc reports: This node can't notify x/a: no program",
	}
	if got := troublecode.Reason(trouble); !cause.Repeats(trouble) || got != trouble.Reason {
		t.Errorf("repeats: %t; %s", cause.Repeats(trouble), got)
	}
	trouble.Reason = "node sgp reports: x/a can't be notified: 404"
	if cause.Repeats(trouble) {
		t.Error("a trouble with another reason is hidden")
	}
}

func TestOwnWarning(t *testing.T) {
	t.Parallel()
	for output, want := range map[string]string{
		"WARNING this node's client certificate c.pem expires; 200":                      "the node's client certificate c.pem expires",
		`WARNING the intermediate "i" in this node's client certificate c.pem ends; 200`: `the intermediate "i" in the node's client certificate c.pem ends`,
		"WARNING too small; this node's client certificate c.pem expires":                "",
		"WARNING this node's disk is almost full; /data 97%":                             "",
	} {
		if got := alike.OwnWarning(output); got != want {
			t.Errorf("%s: got %q, want %q", output, got, want)
		}
	}
}
