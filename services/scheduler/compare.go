package scheduler

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// reflects reports whether a merged configuration may include this contribution: it has its checks, hosts, recipients and
// revocations, and nothing else under this node's name. The bus may have lost the contribution, if all members lost their
// disks; then no node would run its checks any more.
func reflects(cat events.Catalog, c events.Contribution) bool {
	if slices.ContainsFunc(cat.Lists, func(l events.GroupList) bool { return l.Node == c.Node && l.ReplacedBy != "" }) {
		return true // It lacks some hosts on purpose, until the program's next answer.
	}
	mine := make(map[events.Check]bool, len(c.Checks))
	for _, d := range c.Checks {
		mine[d.Check] = true
		if _, off := cat.Off[d.Check]; off {
			continue
		}
		got, ok := cat.Checks[d.Check]
		d = d.Joined()
		d.From = c.Node
		if len(cat.Hosts) > 0 {
			d.Run = d.Run.At(cat.Hosts[d.Host].Address)
		}
		d = cat.Resolved(d)
		if !ok || got.From == c.Node && !got.Equal(&d) {
			return false
		}
	}
	for check, d := range cat.Checks {
		if d.From == c.Node && !mine[check] {
			return false
		}
	}
	for _, h := range c.Hosts {
		got := cat.Hosts[h.Host]
		if lacks(got.Edited, got.Group, h.Edited, h.Group) || lacks(got.Planned, got.PlannedGroup, h.Planned, h.PlannedGroup) {
			return false
		}
		if slices.ContainsFunc(h.Groups, func(g string) bool { return !slices.Contains(got.Groups, g) }) {
			return false
		}
	}
	addresses := map[string]bool{}
	for _, r := range cat.Recipients {
		addresses[strings.ToLower(r.Address)] = true
	}
	for _, r := range c.AllRecipients() {
		if !addresses[strings.ToLower(r.Address)] {
			return false
		}
	}
	for _, p := range c.Pages {
		if !slices.ContainsFunc(cat.Pages, func(has events.StatusPage) bool { return has.Name == p.Name }) {
			return false
		}
	}
	for _, r := range c.Rotas {
		if _, ok := cat.Rotas[strings.ToLower(r.Name)]; !ok {
			return false
		}
	}
	for _, p := range c.Logins.People {
		if _, ok := cat.Logins.Person(p.Name); !ok {
			return false
		}
	}
	if c.Logins.Provider != nil && cat.Logins.Provider == nil || c.Cluster != nil && cat.Cluster == nil {
		return false
	}
	for _, in := range c.Inbound {
		if _, ok := cat.Inbound[in.Name]; !ok {
			return false
		}
	}
	for _, s := range c.Secrets {
		if _, ok := cat.Secrets[s.Name]; !ok {
			return false
		}
	}
	for _, r := range c.Revoked {
		if _, there := cat.Revoked(r.Kind, r.Name, r.Before); !there {
			return false
		}
	}
	return true
}

// lacks reports whether the merged configuration would have another file about a host if it included this one, by when and in which group
// they were edited. The host's own file counts instead of that of a group, however old it is.
func lacks(got time.Time, gotGroup string, edited time.Time, group string) bool {
	if !got.IsZero() && gotGroup == "" && group != "" {
		return false
	}
	return got.Before(edited)
}
