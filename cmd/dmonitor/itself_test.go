package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/copies"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// goodStatus is the status of two members without any problem.
func goodStatus() status {
	a, b := embed.Listed{Addr: "a:2929", Name: "a"}, embed.Listed{Addr: "b:2929", Name: "b"}
	return status{view.Status{
		Checks: 1, Recipients: 1, Operators: 1, Scheduler: "a", NodesUp: 2, AllNodes: 2,
		Members: view.MergeNodes([]bus.Member{member("a", a, b), member("b", a, b)}, nil, "a"),
	}}
}

// oneCopy describes a stream that lacks its second copy.
func oneCopy() *copies.Count {
	return copies.Of([]bus.Member{{Name: "a", Holders: map[string]embed.Holders{"OUTAGES": {Want: 2, On: []string{"a"}}}}})
}

// One line says whether dmonitor is OK. Then come the problems, the urgent ones first, each with a hint.
func TestItself(t *testing.T) {
	noon := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	ago := func(d time.Duration) *time.Time { return new(time.Now().Add(-d)) }
	for _, tc := range []struct {
		name string
		with func(*status)
		well bool
		want string // the part between the outages and the nodes
	}{
		{"well", func(*status) {}, true, "dmonitor itself: OK (2 of 2 nodes up, a is the scheduler)\n"},
		{
			"a copy is being added", func(s *status) { s.Copies = oneCopy() }, true,
			"dmonitor itself: adding replicas (2 of 2 nodes up, a is the scheduler)\n  COPIES  adding replicas: 1 of 2 replicas of OUTAGES are complete",
		},
		{
			"it is missing for long", func(s *status) {
				s.Copies = oneCopy()
				s.Problems = view.ProblemsOf([]events.Health{{Node: "a", Problems: []events.Problem{{Kind: problem.KindCopies, Text: "older", Since: *ago(time.Hour)}}}})
			}, false,
			"NOT OK (2 of 2 nodes up, a is the scheduler)\n  COPIES  too few replicas: 1 of 2 replicas of OUTAGES are complete; the nodes are copying the data\n" +
				"  hint:  wait; if it lasts, the logs of the nodes say why\nno redundancy (replicas: 1 of 2)\n",
		},
		{"an empty queue", func(*status) {}, true, "1 recipient; 0 notifications queued\n"},
		{"no majority: the queue is unknown", func(s *status) { s.Trouble = view.NoMajority }, false, "1 recipient; queued notifications unknown\n"},
		{"a notice that has just been queued", func(s *status) { s.Pending, s.Waiting = 1, ago(30*time.Second) }, true, "dmonitor itself: OK (2"},
		{
			"one that waits for longer than the mailer gathers", func(s *status) { s.Pending, s.Waiting = 1, ago(2*time.Minute) }, true,
			"dmonitor itself: OK, with problems that can wait (2 of 2 nodes up, a is the scheduler)\n  WAITING  1 notification queued, the oldest for 2 min",
		},
		{
			"one that waits for long", func(s *status) { s.Pending, s.Waiting = 2, ago(10*time.Minute) }, false,
			"  WAITING  2 notifications queued, the oldest for 10 min\n  hint:  the logs of the nodes have each service's replies",
		},
		{
			"one that could not be sent", func(s *status) {
				s.Failed = []events.Delivery{{Event: events.Opened, Check: up, Recipient: "ops@example.com", Answer: "550 no", Time: time.Now()}}
			}, false,
			"dmonitor itself: NOT OK (2 of 2 nodes up, a is the scheduler)\n  NOT SENT  opened up.example.com/ssh to ops@example.com: 550 no\n",
		},
		{
			"one of last night", func(s *status) {
				s.Failed = []events.Delivery{{Event: events.Opened, Check: up, Recipient: "ops@example.com", Answer: "550 no", Time: *ago(2 * time.Hour)}}
			}, true,
			"dmonitor itself: OK, with problems that can wait (2 of 2 nodes up, a is the scheduler)\n  NOT SENT  opened",
		},
		{
			"a member that does not answer", func(s *status) {
				s.Members = view.MergeNodes([]bus.Member{member("a", embed.Listed{Addr: "a:2929", Name: "a"}, embed.Listed{Addr: "b:2929"})}, nil, "a")
				s.NodesUp = 1
			}, false,
			"NOT OK (1 of 2 nodes up, a is the scheduler)\n  AWAY  b:2929 is in nodes.txt and does not answer\n  hint:  is dmonitor running there",
		},
		{
			"no majority: nobody schedules then, which is not said besides", func(s *status) { s.Trouble, s.Scheduler = view.NoMajority, "" }, false,
			"NOT OK (2 of 2 nodes up)\n  TROUBLE  there is no majority of the nodes (no quorum), or no leader yet: storing an outage or an acknowledgement can fail; " +
				"people are still notified of what two nodes agree on, after half a minute\n  hint:  more than half of the nodes in nodes.txt have to run and reach each other\n\n",
		},
		{
			"an urgent problem of a node, and one that can wait after it", func(s *status) {
				file := problem.New(problem.FileInvalid, events.Problem{Text: "hosts.d/www/ssh:3: no", Remedy: "repair it", Since: noon})
				mail := problem.New(problem.MailServerFails,
					events.Problem{Text: "the mail server refuses the login", Remedy: "see DMONITOR_SMTP_URL", Since: noon, Urgent: true})
				s.Problems = view.ProblemsOf([]events.Health{{Node: "a", Problems: []events.Problem{file}}, {Node: "b", Problems: []events.Problem{mail}}})
			}, false,
			"a is the scheduler)\n  MAIL  b  the mail server refuses the login, since " + moment(noon) + "\n  hint:  see DMONITOR_SMTP_URL\n" +
				"  CONFIG  a  hosts.d/www/ssh:3: no, since " + moment(noon) + "\n  hint:  repair it\n\n",
		},
		{"a token's end has no second date", func(s *status) {
			s.Problems = view.ProblemsOf([]events.Health{{Node: "a", Problems: []events.Problem{{Kind: "expiry", Text: "it ends on 2026-04-01", Since: noon}}}})
		}, true, "  EXPIRY  a  it ends on 2026-04-01\n\n"},
		{"a problem that can wait", func(s *status) {
			s.Problems = view.ProblemsOf([]events.Health{{Node: "a", Problems: []events.Problem{{Kind: "config", Text: "no", Since: noon}}}})
		}, true, "  CONFIG  a  no"},
		{"many problems of a kind", func(s *status) {
			for i := range 13 {
				p := events.Problem{Text: fmt.Sprint("mistake ", i), Cause: fmt.Sprint("mistake ", i), Since: noon}
				s.Problems = append(s.Problems, view.NodeProblem{Node: "a", Problem: problem.New(problem.FileInvalid, p)})
			}
		}, true, "  CONFIG  a  and 3 more\n\n"},
		{"a node that can't join isn't advised to decide alone", func(s *status) {
			s.Problems = view.ProblemsOf([]events.Health{{Node: "a", Problems: []events.Problem{{Kind: "join", Text: "no key", Since: noon, Urgent: true}}}})
			s.Blind = []board.BlindCheck{{Check: up, Able: 1, Agree: 2}}
		}, false, "1 of 2 nodes\n  hint:  let the nodes join each other first\n"},
		{"nobody schedules", func(s *status) { s.Scheduler = "" }, true, "  JOBS  no node is the scheduler"},
		{"nobody is notified", func(s *status) { s.Recipients, s.Operators = 0, 0 }, true, "  UNTOLD  nobody is notified of outages\n  hint:  add a file named after a mail address to alert.d, or run: dmonitor notify --add ADDRESS\n"},
		{
			"a node that is too old is one line, and nothing says that it works", func(s *status) {
				s.Members.Nodes[1].Version = "v2"
				old := problem.New(problem.NodeLacksFeatures, events.Problem{Text: "b is too old", Remedy: "upgrade b", Since: noon, Urgent: true})
				s.Problems = view.ProblemsOf([]events.Health{{Node: "a", Problems: []events.Problem{old}}})
				s.Troubles = []events.Trouble{{Kind: events.TroubleUpgrade, Event: events.Began, Reason: old.Text, Began: noon}}
			}, false,
			"a is the scheduler)\n  UPGRADE  a  b is too old, since " + moment(noon) + "\n  hint:  upgrade b\n\n",
		},
		{
			"an upgrade, and what can't wait before it", func(s *status) {
				s.Members.Nodes[1].Version = "v2"
				s.Blind = []board.BlindCheck{{Check: up, Able: 1, Agree: 2}, {Check: down, Able: 1, Agree: 2}}
			}, false,
			"  BLIND  up.example.com/ssh  too few nodes can run this check: 1 of 2 nodes; the same for down.example.com/ssh\n" +
				"  hint:  start or add a node that can run these checks; if a node is gone for good, run dmonitor nodes forget NAME\n" +
				"  VERSIONS  the nodes run different versions, which works: v1 on a; v2 on b\n  hint:  finish the upgrade, one node at a time\n\n",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := goodStatus()
			tc.with(&s)
			if out := screen(s); !strings.Contains(out, tc.want) {
				t.Errorf("no\n%s\nin\n%s", tc.want, out)
			}
			if s.CheckItself(time.Now()); s.Well != tc.well {
				t.Errorf("well: %t, want %t", s.Well, tc.well)
			}
		})
	}
}
