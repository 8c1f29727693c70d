package scheduler

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// holderOf returns the node whose file is in force; empty if an old or applied source has it, or none.
func holderOf(file string, c *events.Catalog) string {
	if source := sourceOf(file, c); !isApart(source, c) {
		return source
	}
	return ""
}

// isApart reports whether a source is no node's folder, but an old or an applied one.
func isApart(source string, c *events.Catalog) bool {
	return slices.ContainsFunc(c.Sources, func(s events.Source) bool { return s.Name == source })
}

// inSource names the source in the flaw of a file that no node has.
func inSource(flaw events.Problem, source string) events.Problem {
	flaw.Source = source
	flaw.Text += " (the file is in the source " + source + ")"
	return flaw
}

// sourceOf returns the source whose file is in force; empty if the merged configuration doesn't say that.
func sourceOf(file string, c *events.Catalog) string {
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
	case confdir.ClusterFile:
		if c.Cluster != nil {
			return c.Cluster.From
		}
	case confdir.InboundDir:
		return c.Inbound[name].From
	case confdir.SecretsDir:
		return c.Secrets[name].From
	case confdir.PeopleDir:
		p, _ := c.Logins.Person(name)
		return p.From
	case confdir.AlertDir:
		return c.Recipient(rest).From
	case confdir.StatusDir:
		for _, p := range c.Pages {
			if p.Name == name {
				return p.From
			}
		}
	case confdir.OnCallDir:
		return c.Rotas[strings.ToLower(name)].From
	}
	return ""
}
