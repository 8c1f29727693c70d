package customer

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Audience knows whose public maintenance the status pages announce.
type Audience struct {
	calendar *calendar
	shown    map[string]bool       // hosts with a check in a component
	above    map[string][]interval // for their parents, and theirs: when a shown host has maintenance because of its parents
}

// AudienceOf reads the pages of a catalog.
func AudienceOf(cat events.Catalog, now time.Time) *Audience {
	facts := Facts{Catalog: cat, byHost: byHost(cat)}
	a := &Audience{calendar: facts.calendar(now), shown: map[string]bool{}, above: map[string][]interval{}}
	for _, p := range cat.Pages {
		for _, c := range p.Components {
			for _, host := range facts.hostsOf(c) {
				a.shown[host] = true
			}
		}
	}
	for host := range a.shown {
		var times []interval
		for _, o := range a.calendar.ofParents(host) {
			times = append(times, o.interval)
		}
		a.addAbove(host, times, map[string]bool{})
	}
	return a
}

// hostsOf returns the hosts of a component's checks. If there are senders, a name that is no check may be that of an alert.
func (f *Facts) hostsOf(c events.Component) (hosts []string) {
	for _, check := range f.checksOf(c) {
		hosts = append(hosts, check.Host)
	}
	if len(f.Catalog.Inbound) == 0 {
		return hosts
	}
	for _, pattern := range c.Checks {
		host, _, _ := strings.Cut(pattern, "/")
		hosts = append(hosts, host)
	}
	return hosts
}

func (a *Audience) addAbove(host string, times []interval, visited map[string]bool) {
	for _, parent := range cover.Parents(&a.calendar.Catalog, host, a.calendar.checksOf) {
		if !visited[parent.Host] {
			visited[parent.Host] = true
			a.above[parent.Host] = union(slices.Concat(a.above[parent.Host], times))
			a.addAbove(parent.Host, times, visited)
		}
	}
}

// IsParent reports whether a host that is on a page is behind this one.
func (a *Audience) IsParent(host string) bool {
	_, ok := a.above[host]
	return ok
}

// Sees reports whether a page announces a public window of a host, for the host itself or for one behind it.
func (a *Audience) Sees(host string, w events.Window) bool {
	if a.shown[host] {
		return true
	}
	for _, its := range a.calendar.window(w) {
		if slices.ContainsFunc(a.above[host], func(i interval) bool { return !i.within(its).empty() }) {
			return true
		}
	}
	return false
}
