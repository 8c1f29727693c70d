package rights

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// behind lists the hosts that are reached through the checks that a pattern matches, directly or through other hosts. While such a check is
// down, people are notified only of it. So whoever silences or acknowledges it keeps their outages quiet, too.
func behind(c *events.Catalog, pattern string) []string {
	children := map[string][]string{} // by the parent's host
	var next []string
	for host, file := range c.Hosts {
		for _, parent := range file.Parents {
			name, _, _ := strings.Cut(strings.ToLower(parent), "/")
			children[name] = append(children[name], host)
			if matchesParent(c, pattern, parent) {
				next = append(next, host)
			}
		}
	}
	found := map[string]bool{}
	for ; len(next) > 0; next = next[1:] {
		if host := next[0]; !found[host] {
			found[host] = true
			next = append(next, children[strings.ToLower(host)]...)
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// matchesParent reports whether a pattern matches a check that stands for a parent: the one that it names, or its ping, or else any.
func matchesParent(c *events.Catalog, pattern, parent string) bool {
	host, test, named := strings.Cut(parent, "/")
	check := events.Check{Host: host, Test: cmp.Or(test, "ping")}
	if _, pings := c.Checks[check]; !named && !pings {
		pattern, _, _ = strings.Cut(pattern, "/")
	}
	return c.Groups.Match(pattern, check)
}
