package plan

import (
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/server"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the extra runs.
const (
	siblingsPause  = time.Minute     // between two extra runs of a host's checks for the same reason
	siblingsMost   = 100             // checks that get an extra run within siblingsPause, of all hosts
	siblingsLonger = 5 * time.Second // checks with a shorter interval run soon anyway
	bootPause      = 5 * time.Second // between two extra runs of what is still down on a server that comes back
)

// Siblings decides which checks run at once, outside their interval, because another check of their host went down or up: people
// want to know soon how the whole host is. Every node that runs them regularly does so, and its votes count in the round that follows.
// If the check went down because an address takes no connections, the hosts that were last reached there count as its host.
//
// The extra runs are bounded. The checks of a host have at most one a minute because one of them went down, and one because one
// went up, and only those that are still down on a dead server have more; so there are none while nothing changes. If a whole network
// fails, a hundred checks have one within a minute, and the others run at their interval.
type Siblings struct {
	last  map[sibling]time.Time // the last extra run of a host's checks, or of those at an address
	began time.Time             // of the minute in which spent counts
	spent int                   // the checks that had an extra run

	reached server.Index                  // where each check has last connected
	dead    map[events.Check][]netip.Addr // server.Dead of the open outages
}

// sibling is a host or an address, and why its checks ran.
type sibling struct {
	host    string
	address netip.Addr
	ends    bool
}

// Note records where a result's check has connected.
func (s *Siblings) Note(p *Plan, r *events.Result) {
	if r.Probe == nil || !r.Probe.Address.IsValid() || s.reached.Of(r.Check) == r.Probe.Address {
		return
	}
	if s.reached.Len() > 2*len(p.checks) { // Most of them were removed. The others have new results soon.
		s.reached = server.Index{}
	}
	s.reached.Set(r.Check, r.Probe.Address)
}

// Jobs returns the jobs that are due now because of a committed event.
func (s *Siblings) Jobs(p *Plan, o *events.Outage, now time.Time) (jobs []events.Job) {
	addresses := s.deadAddresses(o)
	if o.Event != events.Opened && o.Event != events.Closed {
		return nil
	}
	if now.Sub(s.began).Abs() >= siblingsPause {
		s.began, s.spent, s.last = now, 0, s.recent(now)
	}
	hosts := []string{o.Host}
	for _, address := range addresses {
		why := sibling{address: address, ends: o.Event.Ends()}
		switch {
		case !s.hasRun(why, now):
			s.last[why] = now
			hosts = append(hosts, s.reached.Hosts(address)...)
		case why.ends && now.Sub(s.last[why]) >= bootPause:
			s.last[why] = now
			jobs = append(jobs, s.jobsStillDown(p, address, now)...)
		}
	}
	for _, host := range hosts {
		jobs = append(jobs, s.jobsOfHost(p, host, o, now)...)
	}
	if o.Event == events.Opened && !slices.ContainsFunc(o.Votes, gotAnswer) {
		tryOnce(jobs)
	}
	return jobs
}

// deadAddresses returns the addresses that took no connections when the outage of an event began.
func (s *Siblings) deadAddresses(o *events.Outage) []netip.Addr {
	addresses := s.dead[o.Check]
	delete(s.dead, o.Check)
	if o.Event != events.Opened {
		return addresses
	}
	if s.dead == nil {
		s.dead = map[events.Check][]netip.Addr{}
	}
	addresses = server.Dead(o)
	if len(addresses) > 0 {
		s.dead[o.Check] = addresses
	}
	return addresses
}

func (s *Siblings) hasRun(why sibling, now time.Time) bool {
	at, ran := s.last[why]
	return ran && now.Sub(at).Abs() < siblingsPause
}

// jobsStillDown returns the jobs for the checks that still can't connect to an address. A server that boots answers pings before it serves
// its sites, and their recoveries would trickle in for a whole interval.
func (s *Siblings) jobsStillDown(p *Plan, address netip.Addr, now time.Time) (jobs []events.Job) {
	for _, c := range s.reached.Checks(address) {
		if s.dead[c] == nil || s.spent == siblingsMost {
			continue
		}
		if d := p.definition(c); d != nil && !needsNoExtraRun(d) {
			s.spent++
			jobs = append(jobs, p.jobsNow(d, now)...)
		}
	}
	return jobs
}

// jobsOfHost returns the jobs for a host's checks, except that of the event.
func (s *Siblings) jobsOfHost(p *Plan, host string, o *events.Outage, now time.Time) (jobs []events.Job) {
	why := sibling{host: host, ends: o.Event.Ends()}
	if s.hasRun(why, now) {
		return nil
	}
	first, _ := p.find(events.Check{Host: host})
	for i := first; i < len(p.checks) && p.checks[i].Host == host && s.spent < siblingsMost; i++ {
		d := &p.checks[i]
		if d.Check == o.Check || needsNoExtraRun(d) {
			continue
		}
		s.spent++
		jobs = append(jobs, p.jobsNow(d, now)...)
	}
	if len(jobs) > 0 {
		s.last[why] = now
	}
	return jobs
}

// gotAnswer reports whether a vote shows that the host isn't dark. A page that hangs says nothing about the host's other services.
func gotAnswer(v events.NodeVote) bool { return v.Vote != events.None && !v.Probe.Unreached() }

// tryOnce takes the default retries from the jobs for a host that is dark. The mail about the whole host waits for one timeout, not for two.
func tryOnce(jobs []events.Job) {
	for i := range jobs {
		if jobs[i].Retries == nil {
			jobs[i].Retries = new(0)
		}
	}
}

// recent returns the extra runs that still matter.
func (s *Siblings) recent(now time.Time) map[sibling]time.Time {
	out := map[sibling]time.Time{}
	for why, at := range s.last {
		if now.Sub(at).Abs() < siblingsPause {
			out[why] = at
		}
	}
	return out
}

// needsNoExtraRun reports whether a check runs soon anyway, or asks a registry.
func needsNoExtraRun(d *events.Definition) bool {
	return d.Interval.Duration() <= siblingsLonger || cover.AsksRegistry(d.Run)
}

// jobsNow returns an extra job for each node that runs a check.
func (p *Plan) jobsNow(d *events.Definition, now time.Time) (jobs []events.Job) {
	for _, n := range d.Chosen(p.nodes, nil) {
		jobs = append(jobs, p.job(d, p.nodes[n].Node, now.Truncate(time.Millisecond).UTC()))
	}
	return jobs
}

// find returns the index of a check, or that of the next one if the plan lacks it.
func (p *Plan) find(c events.Check) (i int, found bool) {
	return slices.BinarySearchFunc(p.checks, c, func(d events.Definition, c events.Check) int { return d.Check.Compare(c) })
}
