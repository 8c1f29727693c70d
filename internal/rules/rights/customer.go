package rights

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// IsCustomer reports whether the person may only see some status pages: see Covers.
func (g Grant) IsCustomer() bool { return (&events.Person{Role: g.Role, Hosts: g.Hosts}).IsCustomer() }

// Covers reports whether all checks of a status page are within the person's hosts. A page without checks could be any customer's, so the
// answer is no.
func (g Grant) Covers(page *events.StatusPage) bool {
	var patterns []string
	for _, c := range page.Components {
		patterns = append(patterns, c.Checks...)
	}
	isForeign := func(pattern string) bool { return !g.hasPattern(pattern) && !g.hasChecks(g.Catalog.Matching(pattern)) }
	return len(patterns) > 0 && !slices.ContainsFunc(patterns, isForeign)
}

// hasChecks reports whether there are checks, and all are within the person's hosts. A pattern that matches no check may be left over from
// another customer, whose incidents the page still shows.
func (g Grant) hasChecks(checks []events.Check) bool {
	isForeign := func(c events.Check) bool {
		return !slices.ContainsFunc(g.Hosts, func(limit string) bool { return g.Catalog.Groups.Match(limit, c) })
	}
	return len(checks) > 0 && !slices.ContainsFunc(checks, isForeign)
}
