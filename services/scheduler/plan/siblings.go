package plan

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the extra runs.
const (
	siblingsPause  = time.Minute     // between two extra runs of a host's checks for the same reason
	siblingsMost   = 100             // checks that get an extra run within siblingsPause, of all hosts
	siblingsLonger = 5 * time.Second // checks with a shorter interval run soon anyway
)

// Siblings decides which checks run at once, outside their interval, because another check of their host went down or up: people
// want to know soon how the whole host is. Every node that runs them regularly does so, and its votes count in the round that follows.
//
// The extra runs are bounded. The checks of a host have at most one a minute because one of them went down, and one because one
// went up; so there are none while nothing changes. If a whole network fails, a hundred checks have one within a minute, and the
// others run at their interval.
type Siblings struct {
	last  map[sibling]time.Time // the last extra run of a host's checks
	began time.Time             // of the minute in which spent counts
	spent int                   // the checks that had an extra run
}

// sibling is a host, and why its checks ran.
type sibling struct {
	host string
	ends bool
}

// Jobs returns the jobs that are due now because of a committed event.
func (s *Siblings) Jobs(p *Plan, o *events.Outage, now time.Time) (jobs []events.Job) {
	if o.Event != events.Opened && o.Event != events.Closed {
		return nil
	}
	if now.Sub(s.began).Abs() >= siblingsPause {
		s.began, s.spent, s.last = now, 0, s.recent(now)
	}
	why := sibling{o.Host, o.Event.Ends()}
	if at, ran := s.last[why]; ran && now.Sub(at).Abs() < siblingsPause {
		return nil
	}
	first, _ := p.find(events.Check{Host: o.Host})
	for i := first; i < len(p.checks) && p.checks[i].Host == o.Host && s.spent < siblingsMost; i++ {
		d := &p.checks[i]
		if d.Check == o.Check || runsSoon(d) {
			continue
		}
		s.spent++
		jobs = append(jobs, p.jobsNow(d, now)...)
	}
	if len(jobs) > 0 {
		s.last[why] = now
	}
	if o.Event == events.Opened && !slices.ContainsFunc(o.Votes, gotAnswer) {
		tryOnce(jobs)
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

// runsSoon reports whether a check's interval is so short that it needs no extra run.
func runsSoon(d *events.Definition) bool { return d.Interval.Duration() <= siblingsLonger }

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
