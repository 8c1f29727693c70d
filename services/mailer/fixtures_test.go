package mailer

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// outageOf makes a committed event of an outage that a round opened at a moment.
func outageOf(c events.Check, round string, e events.Event, opened, at time.Time) events.Outage {
	id := events.OutageID(c, round)
	vote := func(node string, s events.Status, out string) events.NodeVote {
		return events.NodeVote{Node: node, Site: node, Vote: s.Vote(), Status: s, Output: out, Time: at, Elapsed: events.Millis(12 * time.Millisecond)}
	}
	o := events.Outage{
		ID: events.EventID(id, e), Outage: id, Event: e, Check: c, Time: at, Opened: opened, Agree: 2, Able: 3,
		Votes: []events.NodeVote{
			vote("osaka-1", events.Fail, "connect to 192.0.2.1 port 22: Connection refused – 接続"),
			vote("paris-1", events.OK, "SSH OK"), vote("tokyo-1", events.Timeout, "no answer within 10 s"),
		},
		Round: round, Reason: "2 of 3 nodes say down in one round", By: "osaka-1", Note: "restart sshd",
	}
	if e == events.Closed {
		o.Votes = []events.NodeVote{vote("osaka-1", events.OK, "SSH OK"), vote("tokyo-1", events.OK, "SSH OK")}
	}
	return o
}

var ssh = events.Check{Host: "www.example.com", Test: "ssh"}

func noticeFor(o events.Outage, to string) events.Notice {
	return events.Notice{ID: events.NoticeID(o.Outage, o.Event, to), Recipient: to, Created: o.Time, Outage: o}
}

// freshNotice is a notice of an outage that was opened now.
func freshNotice(to string) events.Notice {
	now := time.Now()
	return noticeFor(outageOf(ssh, "r1", events.Opened, now, now), to)
}

func catalogOf(recipients ...events.Recipient) events.Catalog {
	return events.Merge([]events.Contribution{{Node: "osaka-1", Recipients: recipients}})
}

// nodeGone is the event of a trouble.
func nodeGone(e events.TroubleEvent, step int, began, at time.Time) events.Trouble {
	k := events.TroubleKey{Kind: events.TroubleNode, Node: "fra"}
	id := events.TroubleID(k, began)
	return events.Trouble{
		ID: events.TroubleEventID(id, step), Trouble: id, Step: step, TroubleKey: k, Event: e, Time: at, Began: began,
		Reason: "fra is silent", By: "osaka-1",
	}
}

// hostOf returns the check of a host.
func hostOf(name string) events.Check { return events.Check{Host: name + ".example.com", Test: "ssh"} }

func hostDown(i int, now time.Time) events.Outage {
	at := now.Add(-40 * time.Second)
	return outageOf(events.Check{Host: fmt.Sprintf("h%03d.example.com", i), Test: "ssh"}, "r1", events.Opened, at, at)
}

// toldBefore returns the message of another mailer that has notified people of a host.
func toldBefore(i int, to string) events.Told {
	now := time.Now()
	o := hostDown(i, now)
	return events.Told{By: "n7", About: undecided(o).About(), Event: o.ID, Decided: o.Time, Time: now, Recipients: []string{to}}
}

// undecided returns an event that could not be committed for 40 s.
func undecided(o events.Outage) *events.Uncommitted {
	return &events.Uncommitted{By: "osaka-1", Since: o.Time, Outage: &o}
}

func longAgo(e events.Event, round string) events.Outage {
	at := time.Now().Add(-40 * time.Second)
	return outageOf(ssh, round, e, at, at)
}

// sentBy returns the record that a mailer has sent the notice of an event at once.
func sentBy(node string, n events.Notice) events.Delivery {
	return events.Delivery{
		Notice: n.ID, Recipient: n.Recipient, Outage: n.Outage.Outage, Event: n.Outage.Event, Check: n.Outage.Check,
		Outcome: events.Sent, Time: n.Created.UTC(), Attempts: 1, By: node,
	}
}
