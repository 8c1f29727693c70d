package plan

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the runs that measure an extent.
const (
	extentPause  = time.Minute // between two measurements of a group
	extentHosts  = 50          // of one group
	extentGroups = 10          // that are measured within extentPause
)

// Extent finds out how far an outage reaches. When a second host of a group has an outage of the same test within one interval, that test
// runs at once on the group's other hosts. These are ordinary runs, so each host still needs its own round.
//
// The zero value knows of no outage. A node that takes over as the scheduler begins like that, and the next two outages make it measure.
type Extent struct {
	failed   map[groupTest]failure
	measured map[string]measurement // by group, for extentPause
}

type groupTest struct{ group, test string }

// failure is the latest outage of a test in a group.
type failure struct {
	host string
	at   time.Time
}

type measurement struct {
	at     time.Time
	checks []events.Check // that have run
}

// Jobs returns the jobs that are due now because of a committed event.
func (e *Extent) Jobs(p *Plan, groups events.Groups, o *events.Outage, now time.Time) (jobs []events.Job) {
	d := p.definition(o.Check)
	if o.Event != events.Opened || d == nil || runsSoon(d) {
		return nil
	}
	if e.failed == nil {
		e.failed = map[groupTest]failure{}
		e.measured = map[string]measurement{}
	}
	maps.DeleteFunc(e.measured, func(_ string, m measurement) bool { return now.Sub(m.at).Abs() >= extentPause })
	for _, group := range groupsOf(o.Host, groups) {
		key := groupTest{group, o.Test}
		before, known := e.failed[key]
		e.failed[key] = failure{o.Host, now}
		isSecond := known && before.host != o.Host && now.Sub(before.at).Abs() <= d.Interval.Duration()
		if isSecond && e.mayMeasure(group) {
			jobs = append(jobs, e.measure(p, groups, key, []string{before.host, o.Host}, now)...)
		}
	}
	return jobs
}

// groupsOf returns the groups of a host that have a third host to ask. The smallest comes first, because it says the most about a cause.
func groupsOf(host string, groups events.Groups) (names []string) {
	for name, hosts := range groups {
		if len(hosts) > 2 && groups.Has(name, host) {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(groups[a])-len(groups[b]), cmp.Compare(a, b)) })
	return names
}

func (e *Extent) mayMeasure(group string) bool {
	_, done := e.measured[group]
	return !done && len(e.measured) < extentGroups
}

// measure returns the jobs of a test for a group's hosts, apart from those that are known to be down.
func (e *Extent) measure(p *Plan, groups events.Groups, of groupTest, down []string, now time.Time) (jobs []events.Job) {
	m := measurement{at: now}
	for i := 0; i < len(p.checks) && len(m.checks) < extentHosts; i++ {
		d := &p.checks[i]
		if d.Test != of.test || !groups.Has(of.group, d.Host) {
			continue
		}
		if runsSoon(d) || slices.Contains(down, d.Host) || e.hasRun(d.Check) {
			continue
		}
		m.checks = append(m.checks, d.Check)
		jobs = append(jobs, p.jobsNow(d, now)...)
	}
	e.measured[of.group] = m
	return jobs
}

// hasRun reports whether a check has just run for another group of its host.
func (e *Extent) hasRun(c events.Check) bool {
	for _, m := range e.measured {
		if slices.Contains(m.checks, c) {
			return true
		}
	}
	return false
}

// definition returns that of a check; nil for an alert, or if the check was removed.
func (p *Plan) definition(c events.Check) *events.Definition {
	i, found := p.find(c)
	if !found {
		return nil
	}
	return &p.checks[i]
}
