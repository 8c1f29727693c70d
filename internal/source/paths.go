package source

import (
	"iter"
	"path"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Paths returns the files that a contribution was made of, each with the time of its last edit, or the zero time. The file of a group
// comes once for each of its hosts. A status page is one path, that of its folder.
func Paths(c *events.Contribution) iter.Seq2[string, time.Time] {
	return func(yield func(string, time.Time) bool) {
		more := true
		add := func(file string, edited time.Time) { more = more && (file == "" || yield(file, edited)) }
		for _, r := range c.AllRecipients() {
			add(path.Join(confdir.AlertDir, r.Address), r.Edited)
		}
		for _, r := range c.Rotas {
			add(path.Join(confdir.OnCallDir, r.Name), r.Edited)
		}
		for _, r := range c.Revoked {
			add(path.Join(confdir.RevokedDir, r.String()), time.Time{})
		}
		for _, s := range c.Secrets {
			add(confdir.SecretFile(s.Name), s.Edited)
		}
		for _, p := range c.Pages {
			add(path.Join(confdir.StatusDir, p.Name), p.Edited)
		}
		for _, p := range c.Logins.People {
			add(confdir.PersonFile(p.Name), p.Edited)
		}
		for _, in := range c.Inbound {
			add(path.Join(confdir.InboundDir, in.Name), in.Edited)
		}
		if p := c.Logins.Provider; p != nil {
			add(confdir.LoginFile, p.Edited)
		}
		if c.Cluster != nil {
			add(confdir.ClusterFile, c.Cluster.Edited)
		}
		for _, l := range c.Lists {
			if l.Source != "" {
				add(path.Join(confdir.GroupsDir, l.Group, l.Source), time.Time{})
			}
		}
		for _, o := range c.Off {
			add(path.Join(confdir.HostsDir, o.Host, o.Test), o.Edited)
		}
		for i := 0; more && i < len(c.Checks); i++ {
			add(confdir.FileOf(c.Checks[i]), c.Checks[i].Edited)
		}
		for i := 0; more && i < len(c.Hosts); i++ {
			about := confdir.HostFileOf(c.Hosts[i])
			add(about, c.Hosts[i].Edited)
			for _, p := range c.Hosts[i].AllPlans() {
				add(setting.File(c.Hosts[i].Host, p.Group, confdir.MaintenanceFile), p.Edited)
			}
		}
	}
}

// index has the newest edit of each file in some contributions. Case doesn't count in a path.
type index map[string]time.Time

func indexOf(all ...events.Contribution) index {
	x := index{}
	for i := range all {
		for file, edited := range Paths(&all[i]) {
			if at, ok := x.edited(file); !ok || edited.After(at) {
				x[strings.ToLower(file)] = edited
			}
		}
	}
	return x
}

func (x index) edited(file string) (time.Time, bool) {
	at, ok := x[strings.ToLower(file)]
	return at, ok
}

// entriesOf returns the entries of a snapshot in the form that Paths takes.
func entriesOf(s confdir.Snapshot) *events.Contribution {
	return &events.Contribution{
		Checks: s.Checks, Hosts: s.Hosts, Off: s.Off, Lists: s.Lists(), Pages: s.Pages,
		Recipients: s.Recipients, Rotas: s.Rotas, Revoked: s.Revoked, Secrets: s.Secrets, Logins: s.Logins, Cluster: s.Cluster, Inbound: s.Inbound,
	}
}

// HasFiles reports whether a contribution is made of any file.
func HasFiles(c *events.Contribution) bool {
	for range Paths(c) {
		return true
	}
	return false
}
