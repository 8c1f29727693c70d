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
	before := r.count()
	r.openSSH("box")
	for _, j := range r.untilSince(before, "jobs for every node", r.everyNode("box", 1)) {
		if j.Host == "box" && j.Test != "http" {
			r.Errorf("%s runs again", j.Check)
		}
	}
}

// extent: when two hosts of a group are down, every node checks the third at once, although it is due in a day.
func (r *rig) extent() {
	r.write(0, "groups.d/api/ssh", "interval: 24h\nagree: 1\n")
	r.write(0, "groups.d/api/hosts", "api1\napi2\napi3\n")
	r.until("the first run", r.everyNode("api3", 1))
	before := r.count()
	r.openSSH("api1")
	r.openSSH("api2")
	r.untilSince(before, "jobs for every node", r.everyNode("api3", 1))
}

// openSSH commits an outage of a host's ssh.
func (r *rig) openSSH(host string) {
	now := time.Now()
	ssh := events.Check{Host: host, Test: "ssh"}
	id := events.OutageID(ssh, "round")
	if _, err := r.cluster.Bus(0).Propose(r.Context(), events.Outage{
		ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: ssh, Time: now, Opened: now, Agree: 1, Able: 1, Round: "round",
		Votes: []events.NodeVote{{Node: "n0", Site: "n0", Vote: events.Down, Status: events.Fail, Time: now, Result: "round"}},
	}, 0); err != nil {
		r.Fatal(err)
	}
}

// firstRun: every node runs a new check soon, although it is due in a day.
func (r *rig) firstRun() {
	r.write(0, "hosts.d/rare/domain", "interval: 24h\n")
	r.until("jobs for every node", r.everyNode("rare", 1))
}
