package plan

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the runs that measure an extent.
const (
	extentPause  = time.Minute // between two measurements of a group
	extentGroups = 10          // that are measured within extentPause
)

// Extent finds out how far an outage reaches. When a second host of a group has an outage of the same test within one interval, that test
// runs at once on the group's other hosts. These are runs with short pauses, and each host still needs its own round. Likewise, a second recovery makes
// those hosts run that are still down. Otherwise their ends would trickle in for a whole interval, each in its own message.
//
// The zero value knows of no outage. If it misses an event, that check only runs at its interval.
type Extent struct {
	down                map[events.Check]bool
	outages, recoveries wave
}

// wave has the recent events of one direction, and the runs that they have caused.
type wave struct {
	latest   map[groupTest]hostEvent
	measured map[string]measurement // by group, for extentPause
}

type groupTest struct{ group, test string }

type hostEvent struct {
	host string
	at   time.Time
}

type measurement struct {
	at     time.Time
	checks []events.Check // that have run
}

// Jobs returns the jobs that are due now because of a committed event.
func (e *Extent) Jobs(p *Plan, groups events.Groups, o *events.Outage, now time.Time) (jobs []events.Job) {
	delete(e.down, o.Check)
	d := p.definition(o.Check)
	if o.Event == events.Removed || d == nil || needsNoExtraRun(d) {
		return nil
	}
	if e.down == nil {
		*e = Extent{down: map[events.Check]bool{}, outages: newWave(), recoveries: newWave()}
	}
	w := &e.recoveries
	if o.Event == events.Opened {
		w = &e.outages
		e.down[o.Check] = true
	}
	differs := func(c events.Check) bool { return e.down[c] != e.down[o.Check] }
	maps.DeleteFunc(w.measured, func(_ string, m measurement) bool { return now.Sub(m.at).Abs() >= extentPause })
	for _, group := range groupsOf(o.Host, groups) {
		key := groupTest{group, o.Test}
		before, known := w.latest[key]
		w.latest[key] = hostEvent{o.Host, now}
		isSecond := known && before.host != o.Host && now.Sub(before.at).Abs() <= d.Interval.Duration()
		if isSecond && w.mayMeasure(group) {
			jobs = append(jobs, w.measure(p, groups, key, differs, now)...)
		}
	}
	return jobs
}

func newWave() wave {
	return wave{latest: map[groupTest]hostEvent{}, measured: map[string]measurement{}}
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

func (w *wave) mayMeasure(group string) bool {
	_, done := w.measured[group]
	return !done && len(w.measured) < extentGroups
}

// measure returns the jobs of a test for the wanted hosts of a group.
func (w *wave) measure(p *Plan, groups events.Groups, of groupTest, wanted func(events.Check) bool, now time.Time) (jobs []events.Job) {
	m := measurement{at: now}
	for i := 0; i < len(p.checks) && len(m.checks) < fold.MostHosts; i++ {
		d := &p.checks[i]
		if d.Test != of.test || !groups.Has(of.group, d.Host) {
			continue
		}
		if needsNoExtraRun(d) || !wanted(d.Check) || w.hasRun(d.Check) {
			continue
		}
		m.checks = append(m.checks, d.Check)
		jobs = append(jobs, p.jobsNow(d, now)...)
	}
	w.measured[of.group] = m
	for i := range jobs { // Otherwise their outages would just miss the mail that ends a storm's first pause.
		jobs[i].Hurried = true
	}
	return jobs
}

// hasRun reports whether a check has just run for another group of its host.
func (w *wave) hasRun(c events.Check) bool {
	for _, m := range w.measured {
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
