package board

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// pingTest decides whether a host is down, if the host has it.
	pingTest = "ping"
	// together is how far apart an outage and its parent's may be declared, in addition to the time until the check runs again.
	together = time.Minute
)

// behind returns the outages that follow from other ones, which are the values: a host can't be reached while all checks of its parents
// are DOWN. As for the mailers, this applies only if the outages began at about the same time.
func (b *Board) behind() map[events.Check][]events.Check {
	open, spans := map[events.Check]time.Time{}, map[events.Check]*Span{}
	for _, s := range b.spans {
		if s.Closed.IsZero() && !s.Opened.IsZero() {
			open[s.Check], spans[s.Check] = s.Opened, s
		}
	}
	var tests map[string][]events.Check // by host; computed for the first child
	out, parents := map[events.Check][]events.Check{}, map[string][]events.Check{}
	for c, opened := range open {
		if len(b.catalog.Hosts[c.Host].Parents) == 0 {
			continue
		}
		if tests == nil {
			tests = b.testsByHost()
		}
		all, known := parents[c.Host]
		if !known {
			all = b.parents(c.Host, tests)
			parents[c.Host] = all
		}
		def, _ := b.definition(spans[c])
		if apart := def.Interval.Duration() + def.Timeout.Duration() + together; len(all) > 0 && allOpen(all, open, opened, apart) {
			out[c] = all
		}
	}
	return out
}

// allOpen reports whether all parents are down, and the last of them went down at about the same time as their child.
func allOpen(parents []events.Check, open map[events.Check]time.Time, child time.Time, apart time.Duration) bool {
	var last time.Time
	for _, p := range parents {
		at, down := open[p]
		if !down {
			return false
		}
		if at.After(last) {
			last = at
		}
	}
	return child.Sub(last).Abs() <= apart
}

func (b *Board) testsByHost() map[string][]events.Check {
	all := map[string][]events.Check{}
	for c := range b.catalog.Checks {
		all[c.Host] = append(all[c.Host], c)
	}
	return all
}

// parents lists the checks that decide whether a host can be reached. It returns none if the host has no parents, a parent without
// checks, or a parent that is itself reached through the host.
func (b *Board) parents(host string, tests map[string][]events.Check) (all []events.Check) {
	for _, p := range b.catalog.Hosts[host].Parents {
		name, test, one := strings.Cut(p, "/")
		if b.leadsTo(name, host) {
			return nil
		}
		if !one && slices.Contains(tests[name], events.Check{Host: name, Test: pingTest}) {
			test, one = pingTest, true
		}
		found := slices.DeleteFunc(slices.Clone(tests[name]), func(c events.Check) bool { return one && c.Test != test })
		if len(found) == 0 {
			return nil
		}
		all = append(all, found...)
	}
	slices.SortFunc(all, events.Check.Compare)
	return slices.Compact(all)
}

// leadsTo reports whether a host is reached through another one, with any number of hosts in between.
func (b *Board) leadsTo(host, by string) bool {
	seen, next := map[string]bool{}, []string{host}
	for len(next) > 0 {
		h := next[len(next)-1]
		next = next[:len(next)-1]
		if h == by {
			return true
		}
		if !seen[h] {
			seen[h] = true
			for _, p := range b.catalog.Hosts[h].Parents {
				name, _, _ := strings.Cut(p, "/")
				next = append(next, name)
			}
		}
	}
	return false
}

// hostsOf lists the hosts of sorted checks, each once.
func hostsOf(all []events.Check) []string {
	var hosts []string
	for _, c := range all {
		hosts = append(hosts, c.Host)
	}
	return slices.Compact(hosts)
}

// Group is an outage, and the outages that follow from it.
type Group struct {
	Span
	Children []Span // sorted by check
}

// Hosts lists the hosts behind the outage, sorted.
func (g Group) Hosts() []string {
	var all []events.Check
	for _, s := range g.Children {
		all = append(all, s.Check)
	}
	return hostsOf(all)
}

// Groups lists the open outages by their cause, the newest cause first.
func (o Overview) Groups() []Group {
	spans := map[events.Check]*Span{}
	for i := range o.Open {
		spans[o.Open[i].Check] = &o.Open[i]
	}
	cause := func(s *Span) *Span { // Parents never form a circle.
		for len(s.Behind) > 0 && spans[s.Behind[0]] != nil {
			s = spans[s.Behind[0]]
		}
		return s
	}
	groups, at := []Group{}, map[events.Check]int{}
	for i := range o.Open {
		if s := &o.Open[i]; cause(s) == s {
			at[s.Check], groups = len(groups), append(groups, Group{Span: *s})
		}
	}
	for i := range o.Open {
		if s := &o.Open[i]; cause(s) != s {
			g := &groups[at[cause(s).Check]]
			g.Children = append(g.Children, *s)
		}
	}
	for _, g := range groups {
		slices.SortFunc(g.Children, func(a, b Span) int { return cmp.Or(a.Check.Compare(b.Check), strings.Compare(a.Outage, b.Outage)) })
	}
	return groups
}
