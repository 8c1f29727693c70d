package scheduler

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// siblings: when a check goes down, every node runs the host's other checks at once, although they are due in an hour.
func (r *rig) siblings() {
	r.write(0, "hosts.d/box/ssh", "interval: 1h\nagree: 1\n")
	r.write(0, "hosts.d/box/http", "interval: 1h\nagree: 1\n")
	r.write(0, "hosts.d/ready/ssh", "interval: 200ms\nagree: 1\n")
	r.until("the scheduler knows the checks", r.everyNode("ready", 1))
	now, ssh := time.Now(), events.Check{Host: "box", Test: "ssh"}
	id, before := events.OutageID(ssh, "round"), r.count()
	if _, err := r.cluster.Bus(0).Propose(r.Context(), events.Outage{
		ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: ssh, Time: now, Opened: now, Agree: 1, Able: 1, Round: "round",
		Votes: []events.NodeVote{{Node: "n0", Site: "n0", Vote: events.Down, Status: events.Fail, Time: now, Result: "round"}},
	}, 0); err != nil {
		r.Fatal(err)
	}
	for _, j := range r.untilSince(before, "jobs for every node", r.everyNode("box", 1)) {
		if j.Host == "box" && j.Test != "http" {
			r.Errorf("%s runs again", j.Check)
		}
	}
}

// firstRun: every node runs a new check soon, although it is due in a day.
func (r *rig) firstRun() {
	r.write(0, "hosts.d/rare/domain", "interval: 24h\n")
	r.until("jobs for every node", r.everyNode("rare", 1))
}
