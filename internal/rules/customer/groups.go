package customer

import (
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/moment"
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
