package board

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// together is how far apart an outage and its parent's may be declared, in addition to the time until the check runs again.
const together = time.Minute

// behind returns the outages that follow from other ones, which are the values: a host can't be reached while all checks of its parents
// are DOWN. As for the mailers, this applies only if the outages began at about the same time, and until the host answers.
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
		since, down := allOpenSince(all, open)
		failedTogether := down && opened.Sub(since).Abs() <= def.Interval.Duration()+def.Timeout.Duration()+together
		if failedTogether && !cover.Released(spans[c].Remarks) {
			out[c] = all
		}
	}
	return out
}

// allOpenSince returns when the last of some parents went down, and reports whether all of them are down.
func allOpenSince(parents []events.Check, open map[events.Check]time.Time) (since time.Time, down bool) {
	for _, p := range parents {
		at, isOpen := open[p]
		if !isOpen {
			return time.Time{}, false
		}
		since = moment.Later(since, at)
	}
	return since, len(parents) > 0
}

func (b *Board) testsByHost() map[string][]events.Check {
	all := map[string][]events.Check{}
	for c := range b.catalog.Checks {
		all[c.Host] = append(all[c.Host], c)
	}
	return all
}

// parents is cover.Parents, sorted and each once.
func (b *Board) parents(host string, tests map[string][]events.Check) []events.Check {
	all := cover.Parents(&b.catalog, host, func(parent string) []events.Check { return tests[parent] })
	slices.SortFunc(all, events.Check.Compare)
	return slices.Compact(all)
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
