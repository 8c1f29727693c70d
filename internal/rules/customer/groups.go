package customer

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/rules/uptime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// groupsOf returns a digest of the groups that a component names, with their hosts. It is empty if there are none.
func groupsOf(cat events.Catalog, c events.Component) string {
	var texts []string
	for _, pattern := range c.Checks {
		hosts, _, _ := strings.Cut(pattern, "/")
		group := events.GroupOf(hosts)
		if group == "" {
			continue
		}
		texts = append(texts, group)
		for host := range cat.Groups[group] {
			texts = append(texts, group+" "+host)
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return digest(texts)
}

// regroup notes that a host has joined or left a group of a component. That is an edit even if the checks stay the same: the host may have
// outages of checks that aren't in the catalog.
func (m *maker) regroup(c *tracked, groups string) {
	if c.Groups != "" && c.Groups != groups {
		c.Since = moment.Later(c.Since, m.now)
		c.edited = true
	}
	c.Groups = groups
}

// pastMembers returns the checks that a component with a group had before its page was made, each for the time that its host was in the
// group. A check that no longer exists is known only if it had an outage.
func (m *maker) pastMembers(c events.Component) (all []member) {
	history, _ := m.Memberships.With(m.Catalog.Groups, m.now) // The latest change may not be recorded yet.
	checks := slices.Collect(maps.Keys(m.Catalog.Checks))
	for _, o := range m.Outages {
		checks = append(checks, o.Check)
	}
	checks = slices.DeleteFunc(checks, func(check events.Check) bool { return !m.Regrouped(check.Host) && !m.hasCheck(c, check) })
	slices.SortFunc(checks, events.Check.Compare)
	for _, check := range slices.Compact(checks) {
		var times []interval
		for _, p := range history.Periods(check.Host) {
			counts := func(pattern string) bool {
				return p.Groups.Match(pattern, check) && uptime.Counts(&m.Catalog, pattern, check)
			}
			if p.Until.After(m.firstDay()) && slices.ContainsFunc(c.Checks, counts) {
				times = extended(times, interval{p.From, p.Until})
			}
		}
		for _, i := range times {
			one := member{Check: check, From: i.from}
			if i.until.Before(never) {
				one.Until = i.until
			}
			all = append(all, one)
		}
	}
	return all
}

// Regrouped reports whether a host has ever left a group. Its outages may belong to the past of a new page that doesn't show it.
func (f *Facts) Regrouped(host string) bool {
	return slices.ContainsFunc(f.Memberships.Hosts[strings.ToLower(host)], func(s membership.Stay) bool { return !s.Until.IsZero() })
}

// whileMember returns the part of an outage in which a component had its check, and reports whether there is one.
func (c *tracked) whileMember(o Outage) (_ Outage, ok bool) {
	whole := interval{o.From, cmp.Or(o.Until, never)}
	for _, one := range c.Members {
		part := whole.within(interval{one.From, cmp.Or(one.Until, never)})
		if one.Check != o.Check || part.empty() {
			continue
		}
		o.From = part.from
		if part.until.Before(whole.until) { // Its host has left, so the page has seen no recovery.
			o.Until = part.until
			o.Removed = true
		}
		return o, true
	}
	return o, false
}
