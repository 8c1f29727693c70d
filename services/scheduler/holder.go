package scheduler

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// holderOf returns the node whose file is in force; empty if the merged configuration doesn't say that, as for recipients.
func holderOf(file string, c *events.Catalog) string {
	dir, rest, _ := strings.Cut(file, "/")
	name, test, _ := strings.Cut(rest, "/")
	switch dir {
	case confdir.HostsDir:
		if d, ok := c.Checks[events.Check{Host: name, Test: test}]; ok {
			return d.From
		}
		return c.Hosts[name].From
	case confdir.GroupsDir:
		for check := range c.Checks { // All hosts of a group have the same file.
			if check.Test == test && c.Checks[check].Group == name {
				return c.Checks[check].From
			}
		}
		for _, l := range c.Lists {
			if l.Group == name {
				return l.Node
			}
		}
	case confdir.SecretsDir:
		return c.Secrets[name].From
	case confdir.PeopleDir:
		p, _ := c.Logins.Person(name)
		return p.From
	case confdir.OnCallDir:
		return c.Rotas[strings.ToLower(name)].From
	}
	return ""
}
