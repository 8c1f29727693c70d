package customer

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// occurrence is a silence, or one time of a maintenance window, whose reason is public.
type occurrence struct {
	interval
	text  string
	known time.Time // when it was written; for a silence, its beginning
	daily bool      // its window recurs on several days of the week
}

// calendar knows the public maintenance that files and silences describe now, as far as it isn't over.
type calendar struct {
	Catalog  events.Catalog
	Now      time.Time
	silences []events.Silence
	times    map[string][]interval // by window: all hosts of a group have the same
	checksOf func(host string) []events.Check
	behind   map[string][]occurrence // by host: what it gets from its parents
}

func (f *Facts) calendar(now time.Time) *calendar {
	c := &calendar{
		Catalog: f.Catalog, Now: now, times: map[string][]interval{}, checksOf: f.matching, behind: map[string][]occurrence{},
	}
	for _, s := range f.Silences {
		if _, public := events.PublicReason(s.Because); public && s.Until.After(now) && s.RemovedBy == "" {
			c.silences = append(c.silences, s)
		}
	}
	return c
}

// of returns the maintenance of a check.
func (c *calendar) of(check events.Check) (all []occurrence) {
	for _, s := range c.silences {
		text, _ := events.PublicReason(s.Because)
		if c.Catalog.Groups.Match(s.Pattern, check) {
			all = append(all, occurrence{interval: interval{s.From, s.Until}, text: text, known: s.From})
		}
	}
	host := c.Catalog.Hosts[check.Host]
	for _, p := range host.AllPlans() {
		for _, w := range p.Windows {
			if text, public := events.PublicReason(w.Because); public {
				for _, i := range c.window(w) {
					all = append(all, occurrence{interval: i, text: text, known: p.Edited, daily: len(w.Days) > 1})
				}
			}
		}
	}
	if len(host.Parents) > 0 {
		all = append(all, c.ofParents(check.Host)...)
	}
	return slices.DeleteFunc(all, func(o occurrence) bool { return o.empty() || !o.until.After(c.Now) })
}

// ofParents returns the times in which all parents of a host have maintenance. While one has none, the host can still be reached.
func (c *calendar) ofParents(host string) []occurrence {
	all, known := c.behind[host]
	if known {
		return all
	}
	for i, parent := range cover.Parents(&c.Catalog, host, c.checksOf) { // It returns none for a circle.
		its := c.of(parent)
		if i == 0 {
			all = its
			continue
		}
		var both []occurrence
		for _, a := range all {
			for _, b := range its {
				o := occurrence{interval: a.within(b.interval), text: a.text, known: moment.Later(a.known, b.known), daily: a.daily && b.daily}
				if !o.empty() && !slices.Contains(both, o) {
					both = append(both, o)
				}
			}
		}
		all = both
	}
	c.behind[host] = all
	return all
}

// window returns the times of a window from the last one before now on, as far as they are announced.
func (c *calendar) window(w events.Window) []interval {
	if len(w.Days) == 0 {
		return []interval{{w.From, w.Until}}
	}
	key := fmt.Sprint(w)
	if _, ok := c.times[key]; ok {
		return c.times[key]
	}
	c.times[key] = nil
	for from := w.Next(c.Now.Add(-w.For.Duration() - 2*day)); !from.IsZero() && !from.After(c.Now.Add(Ahead)); {
		until, _ := w.Covers(from)
		c.times[key] = append(c.times[key], interval{from, until})
		from = w.Next(until)
	}
	return c.times[key]
}

// coverage is a time in which outages of a component are announced.
type coverage struct {
	ID        string         `json:"id"` // of the occurrence
	Component string         `json:"component"`
	Checks    []events.Check `json:"-"`   // sorted; none: all
	Set       int            `json:"set"` // where Record.Sets has them: every night has the same
	From      time.Time      `json:"from"`
	Until     time.Time      `json:"until"`

	occurrence occurrence // only of those that are described now
}

// described returns what files and silences describe for the page now, sorted by time.
func (m *maker) described() (all []coverage) {
	cal := m.calendar(m.now)
	for _, c := range m.Components {
		at := map[occurrence]int{}
		for _, check := range m.checks[c.ID] {
			for _, o := range cal.of(check) {
				from := stamp(moment.Later(o.from, moment.Earlier(o.known, m.now))) // A line that is written late excuses nothing before it.
				same := occurrence{interval: interval{stamp(o.from), stamp(o.until)}, text: o.text}
				if _, ok := at[same]; !ok {
					id := ID(m.page.Name, o.text, fmt.Sprint(o.from.UnixMilli(), o.until.UnixMilli()))
					at[same], all = len(all), append(all, coverage{ID: id, Component: c.ID, From: from, Until: same.until, occurrence: o})
				}
				one := &all[at[same]]
				one.From = moment.Earlier(one.From, from)
				if len(one.Checks) == 0 || one.Checks[len(one.Checks)-1] != check {
					one.Checks = append(one.Checks, check)
				}
			}
		}
		for _, i := range at {
			if len(all[i].Checks) == len(m.checks[c.ID]) {
				all[i].Checks = nil
			}
		}
	}
	slices.SortStableFunc(all, func(a, b coverage) int { return cmp.Or(a.From.Compare(b.From), cmp.Compare(a.ID, b.ID)) })
	return all
}

// cover makes the future in the Record what is described now. The past stays.
func (m *maker) cover(described []coverage) {
	type key struct{ id, component string }
	now := map[key]*coverage{}
	for i, c := range described {
		now[key{c.ID, c.Component}] = &described[i]
	}
	var past []coverage
	for _, c := range m.Covers {
		one := now[key{c.ID, c.Component}]
		if one != nil && c.Until.After(m.now) && (c.From.After(m.now) || slices.Equal(c.Checks, one.Checks)) {
			one.From = c.From
			continue
		}
		if one != nil { // It was ended and is back, or it has other checks from now on.
			one.From = moment.Later(one.From, moment.Earlier(c.Until, m.now))
		}
		c.Until = moment.Earlier(c.Until, m.now)
		if c.Until.After(c.From) {
			past = append(past, c)
		}
	}
	m.Covers = past
	for _, c := range described {
		if c.Until.After(c.From) && !c.From.After(m.now.Add(Ahead)) {
			m.Covers = append(m.Covers, c)
		}
	}
}

// shareSets fills Sets from Covers.
func (r *Record) shareSets() {
	r.Sets = nil
	for i, c := range r.Covers {
		r.Covers[i].Set = slices.IndexFunc(r.Sets, func(set []events.Check) bool { return slices.Equal(set, c.Checks) })
		if r.Covers[i].Set < 0 {
			r.Covers[i].Set, r.Sets = len(r.Sets), append(r.Sets, c.Checks)
		}
	}
}

// planned returns a function that returns the times in which outages of a check are announced for a component, as a union.
func (m *maker) planned(c *tracked) func(events.Check) []interval {
	its := slices.DeleteFunc(slices.Clone(m.Covers), func(one coverage) bool { return one.Component != c.ID })
	return func(check events.Check) (all []interval) {
		for i := range its {
			if _, has := slices.BinarySearchFunc(its[i].Checks, check, events.Check.Compare); has || len(its[i].Checks) == 0 {
				all = append(all, interval{its[i].From, its[i].Until})
			}
		}
		return union(all)
	}
}
