package sim

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// customerSeeds is where the stories begin in which a server with several sites dies.
const customerSeeds = voteSeeds + crews

func hasCustomer(seed uint64) bool { return seed >= customerSeeds && seed < customerSeeds+crews }

// customer gets the outages of two sites, but not those of their parent.
const customer = "owner@acme.example"

// What such stories count.
const (
	customerHears = "sites that reach the customer behind their parent"
	teamIsSpared  = "sites that the team is spared"
)

// planCustomer adds the server and its sites. One of the customer's may fail by itself, too, and so outlast its parent.
func (w *World) planCustomer() {
	server := w.addWaiting("server", 0, nil)
	some := []*host{server}
	for i := range 3 {
		some = append(some, w.addWaiting(fmt.Sprintf("site%d", i), 0, nil))
	}
	w.planOutages(some, pick(w, 1, 1, 2))
	hers := []*host{w.addWaiting("acme0", 0, server), w.addWaiting("acme1", 0, server)}
	w.planOutages(hers[:1], pick(w, 0, 1, 2))
	for _, h := range slices.Concat(some, hers) {
		h.probe = &events.Probe{Address: netip.MustParseAddr("192.0.2.7"), Failed: events.PhaseConnect, Fault: events.FaultRefused}
	}
	t := *w.teams[0]
	if t.entry(all) == nil { // The judge counts delays from the first attempt if anybody is notified at once.
		t.entries = append(t.entries, events.Recipient{Address: all, Edited: longAgo})
	}
	t.entries = append(t.entries, events.Recipient{Address: customer, Hosts: []string{"acme*"}, Edited: longAgo})
	w.teams = nil
	w.publishTeam(t)
}

// parentsSpareOnlyTheTeam makes sure that a parent suppresses for those who hear of it, and for nobody else. That the team hears of what
// outlasts the parent is promise 3.
func (j *judge) parentsSpareOnlyTheTeam() {
	if j.teams[0].entry(customer) == nil {
		return
	}
	for _, x := range j.stories {
		if x.host == nil || x.place == 0 || j.flapped(x) {
			continue
		}
		isHers := x.host.parent != nil && x.host.parent.check.Host == "server"
		if !isHers {
			if j.toldBy(x, customer, never) {
				j.wrong("the customer hears of %s", x.topic)
			}
			continue
		}
		by := x.from.Add(j.patience)
		isQuiet := j.planned(x.host).touch(x.from.Add(-recovery), by) || j.lapsed[x.host].touch(x.from, by) || x.answered.touch(x.from, by)
		if !isQuiet && j.calm(x.from, by) && j.reachable(customer, x.from, by) {
			j.count(customerHears)
			if !j.toldBy(x, customer, by) {
				j.broken(10, customer, x.topic, by, "no notification of %s", x.id)
			}
		}
		j.teamIsSpared(x)
	}
}

// teamIsSpared makes sure that the team gets no message about a site while the parent is down with which it has failed.
func (j *judge) teamIsSpared(x *story) {
	for _, parent := range j.stories {
		failedTogether := parent.host == x.host.parent && parent.place > 0 && x.from.Sub(parent.from).Abs() <= interval
		if !failedTogether || j.flapped(parent) || !x.host.parent.downs.contain(x.from.Add(-time.Second), later(x.from, parent.from)) {
			continue
		}
		j.count(teamIsSpared)
		for _, to := range everybody {
			for _, l := range j.inbox[box{to, x.topic}] {
				meanwhile := l.story == x.id && !l.Ends && l.began.Before(parent.until)
				if meanwhile && !l.instead && j.calm(earlier(parent.from, x.from), l.began) {
					j.broken(3, to, x.topic, l.began, "%s of %s is sent while its parent is down", l.state(), x.id)
				}
			}
		}
	}
}
