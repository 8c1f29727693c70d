package rights

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// OfCredentials returns the rights of an operator's credentials. Personal ones were made for a file in people.d, and have its rights.
//
// Suppose Ann has other credentials, and gets a file that only says how to notify her. She must still be able to acknowledge. So a file
// limits those only if it names a role, or is a customer's.
func OfCredentials(c *events.Catalog, name string, personal bool) Grant {
	file, hasFile := c.Logins.Person(name)
	namesRole := hasFile && (file.Role != events.Viewer || file.NamedViewer)
	if personal || namesRole || file.IsCustomer() {
		return Grant{Name: name, Role: file.Role, Hosts: file.Hosts, Catalog: c}
	}
	return Grant{Name: name, Role: events.Operator, Catalog: c}
}

// MayTest is May for test notifications. Everybody may test her own steps. Other recipients belong to no host.
func (g Grant) MayTest(recipients []string) error {
	file, _ := g.Catalog.Logins.Person(g.Name)
	for _, to := range recipients {
		isHers := slices.ContainsFunc(file.Steps, func(s events.PersonStep) bool { return events.SameRecipient(s.To, to) })
		if !isHers {
			return g.May(events.Operator, Everything)
		}
	}
	return g.May(events.Viewer)
}
