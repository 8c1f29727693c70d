package oncall

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Staff returns everybody who may read the names of hosts and nodes. That leaves out a recipient whose file exists only for a status
// page: customers read what it gets.
func Staff(c events.Catalog) []string {
	c.Recipients = slices.DeleteFunc(slices.Clone(c.Recipients), func(r events.Recipient) bool { return ForCustomers(c, &r) })
	return c.Everybody()
}

// ForCustomers reports whether a recipient follows a status page or used to, and its file asks for nothing else.
func ForCustomers(c events.Catalog, r *events.Recipient) bool {
	return !r.Operator && slices.Contains(r.Hosts, "off") && (c.FollowsPage(r.Address) || c.HasLeftPage(r.Address))
}
