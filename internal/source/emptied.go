package source

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An empty folder may be a disk that isn't mounted, or somebody has removed a quick fix, or moved the files to git. Each file is judged by
// itself. If another source has it, it was removed, whatever its date. All other files go into an old source.
//
// So do those that only other nodes have, with a date that loses: if all nodes lose the same files at once, each would rely on the others,
// and nothing would be left. Shelf.HandOver takes them out while a node that is up has them. If two nodes with different copies of a file
// are emptied at once, the older copy may stay.

// Shares reports whether other sources have any of the files that a contribution has in some folders.
func Shares(c events.Contribution, folders confdir.Problems, all []events.Contribution) bool {
	theirs := indexOf(othersThan(&c, all)...)
	isException := exceptions(&c, appliedOf(all))
	for file := range Paths(&c) {
		_, shared := theirs.edited(file)
		if (shared || isException[file]) && folders.Cover(file) {
			return true
		}
	}
	return false
}

// Within returns the part of a contribution that was made of the files in some folders.
func Within(c events.Contribution, folders confdir.Problems, secrets Secrets) (events.Contribution, error) {
	f := Folder{Name: c.Node, Source: c.Source, Problems: folders, Before: confdir.Stored(c), Stored: &c}
	return Compile(f, Spelling{}, secrets, c.Time)
}

// Emptied returns what a node had before its folder was emptied, so that it loses against the copies of other sources. Next is what the
// folder has now. It reports whether the result must be set aside.
func Emptied(last, next events.Contribution, all []events.Contribution) (rest events.Contribution, needed bool) {
	applied := appliedOf(all)
	isException := exceptions(&last, applied)
	last.Checks = without(last.Checks, func(d events.Definition) bool { return isException[confdir.FileOf(d)] })
	last.Off = without(last.Off, func(o events.OffCheck) bool { return isException[ownFile(o.Check)] })
	rest = backdated(last, indexOf(othersThan(&last, all)...))
	return rest, Needed(rest, append(applied, next)...)
}

func appliedOf(all []events.Contribution) []events.Contribution {
	return without(all, func(c events.Contribution) bool { return c.Source.Kind != events.SourceApplied })
}

// othersThan returns the applied sources and the folders of other nodes.
func othersThan(c *events.Contribution, all []events.Contribution) []events.Contribution {
	return without(all, func(o events.Contribution) bool {
		isOtherNode := o.OfNode() && o.Node != c.Node
		return !isOtherNode && o.Source.Kind != events.SourceApplied
	})
}

// exceptions returns the files in hosts.d that replace or switch off a check of another source's group. They win whatever their date.
func exceptions(c *events.Contribution, others []events.Contribution) map[string]bool {
	grouped := map[string]bool{}
	for i := range others {
		for k := range others[i].Checks {
			if d := &others[i].Checks[k]; d.Group != "" {
				grouped[strings.ToLower(ownFile(d.Check))] = true
			}
		}
	}
	files := map[string]bool{}
	for file := range Paths(c) {
		if grouped[strings.ToLower(file)] {
			files[file] = true
		}
	}
	return files
}

// backdated returns a contribution in which each file that an index has is older than there.
func backdated(c events.Contribution, theirs index) events.Contribution {
	lose := func(file string, edited *time.Time) {
		if at, _ := theirs.edited(file); !at.IsZero() && !edited.Before(at) {
			*edited = at.Add(-time.Millisecond)
		}
	}
	recipient := func(r *events.Recipient) { lose(path.Join(confdir.AlertDir, r.Address), &r.Edited) }
	c.Recipients = changed(c.Recipients, recipient)
	c.Channels = changed(c.Channels, recipient)
	c.OnCall = changed(c.OnCall, recipient)
	c.Rotas = changed(c.Rotas, func(r *events.Rota) { lose(path.Join(confdir.OnCallDir, r.Name), &r.Edited) })
	c.Secrets = changed(c.Secrets, func(s *events.Secret) { lose(confdir.SecretFile(s.Name), &s.Edited) })
	c.Pages = changed(c.Pages, func(p *events.StatusPage) { lose(path.Join(confdir.StatusDir, p.Name), &p.Edited) })
	c.Logins.People = changed(c.Logins.People, func(p *events.Person) { lose(confdir.PersonFile(p.Name), &p.Edited) })
	c.Inbound = changed(c.Inbound, func(in *events.Inbound) { lose(path.Join(confdir.InboundDir, in.Name), &in.Edited) })
	c.Off = changed(c.Off, func(o *events.OffCheck) { lose(ownFile(o.Check), &o.Edited) })
	c.Checks = changed(c.Checks, func(d *events.Definition) { lose(confdir.FileOf(*d), &d.Edited) })
	c.Hosts = changed(c.Hosts, func(h *events.HostFile) {
		about := confdir.HostFileOf(*h)
		lose(about, &h.Edited)
		h.SetPlans(changed(h.AllPlans(), func(p *events.Plan) { lose(setting.File(h.Host, p.Group, confdir.MaintenanceFile), &p.Edited) }))
	})
	if c.Logins.Provider != nil {
		c.Logins.Provider = new(*c.Logins.Provider)
		lose(confdir.LoginFile, &c.Logins.Provider.Edited)
	}
	if c.Cluster != nil {
		c.Cluster = new(*c.Cluster)
		lose(confdir.ClusterFile, &c.Cluster.Edited)
	}
	return c
}

// changed returns a copy of a list after a change of each entry.
func changed[T any](all []T, change func(*T)) []T {
	all = slices.Clone(all)
	for i := range all {
		change(&all[i])
	}
	return all
}
