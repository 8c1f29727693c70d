package reach

import "github.com/dmonitor/dmonitor/pkg/events"

// Named returns every address that a file names, some of them more than once. Unlike Catalog.Everybody, it has those who get only the
// updates of a status page or the reminders of a rota, and none that only an alert names. It goes through all checks.
func Named(c events.Catalog) []string {
	c.Alerts = nil
	all := c.Everybody()
	for _, page := range c.Pages {
		all = append(all, page.Recipients...)
	}
	for _, rota := range c.Rotas {
		all = append(all, rota.Everybody()...)
	}
	return all
}
