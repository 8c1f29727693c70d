package fold

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// MostHosts is on how many hosts of a group a test runs at once, to measure an extent.
const MostHosts = 50

// justNow is how old an answer may be that came "just now".
const justNow = 2 * time.Minute

// Latest returns each node's latest result of a check.
type Latest func(events.Check) []events.NodeVote

// Measure returns the extent of each test that is down on several hosts of a group. It needs the whole catalog. Only results that came after
// the failure count. If latest is nil, it only counts the hosts.
func Measure(c *events.Catalog, open []Outage, latest Latest, now time.Time) []events.Extent {
	byGroup := surveysOf(c, open)
	if len(byGroup) > 0 && latest != nil {
		for check := range c.Checks {
			for _, group := range c.Hosts[check.Host].Groups {
				for _, s := range byGroup[group] {
					s.add(check, latest, now)
				}
			}
		}
	}
	var all []events.Extent
	for _, surveys := range byGroup {
		for _, s := range surveys {
			slices.Sort(s.Fine)
			all = append(all, s.Extent)
		}
	}
	slices.SortFunc(all, func(a, b events.Extent) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Test, b.Test))
	})
	return all
}

// survey collects one extent.
type survey struct {
	events.Extent
	since time.Time
	down  map[events.Check]bool // all open outages
	fine  map[string]int        // for each other test, on how many of the failed hosts it is OK
}

func surveysOf(c *events.Catalog, open []Outage) map[string][]*survey {
	down := map[events.Check]bool{}
	byKind := map[Kind][]Outage{}
	for _, o := range open {
		if o.Alert != nil || down[o.Check] {
			continue
		}
		down[o.Check] = true
		for _, group := range c.Hosts[o.Host].Groups {
			kind := kindOf(group, o)
			byKind[kind] = append(byKind[kind], o)
		}
	}
	byGroup := map[string][]*survey{}
	for kind, all := range byKind {
		if len(all) < leastInGroup {
			continue
		}
		extent := events.Extent{Group: kind.Group, Test: kind.Name, Hosts: len(c.Groups[kind.Group]), Down: len(all)}
		byGroup[kind.Group] = append(byGroup[kind.Group], &survey{extent, began(c, all), down, map[string]int{}})
	}
	return byGroup
}

// began returns when the latest wave of outages began. A host that has been down for a week doesn't make last minute's results news.
func began(c *events.Catalog, all []Outage) time.Time {
	newest := slices.MaxFunc(all, oldestFirst)
	interval := c.Checks[newest.Check].Interval.Duration()
	first := newest.Opened
	for _, o := range all {
		if o.Opened.Before(first) && newest.Opened.Sub(o.Opened) <= interval {
			first = o.Opened
		}
	}
	return first
}

// add counts a check of one of the group's hosts.
func (s *survey) add(c events.Check, latest Latest, now time.Time) {
	switch {
	case s.down[c]:
	case c.Test == s.Test:
		at := lastAnswer(latest(c))
		if at.After(s.since) {
			s.Answered++
			s.Earlier = s.Earlier || now.Sub(at) > justNow
		}
	case s.down[events.Check{Host: c.Host, Test: s.Test}]:
		votes := latest(c)
		warns := slices.ContainsFunc(votes, func(v events.NodeVote) bool { return v.Status == events.Warning })
		if warns || !lastAnswer(votes).After(s.since) {
			return
		}
		s.fine[c.Test]++
		if s.fine[c.Test] == s.Down {
			s.Fine = append(s.Fine, c.Test)
		}
	}
}

// lastAnswer returns when a node last found the check up. It returns the zero time if none has, or if any reports DOWN.
func lastAnswer(votes []events.NodeVote) (at time.Time) {
	for _, v := range votes {
		if v.Vote == events.Down {
			return time.Time{}
		}
		if v.Vote == events.Up && v.Time.After(at) {
			at = v.Time
		}
	}
	return at
}
