package confdir

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// With returns what the directory has after the files of another one were copied into it. Of two files with
// the same name, the copied one counts.
func (s Snapshot) With(copied Snapshot) Snapshot {
	file := func(c events.Check) string { return strings.ToLower(c.Host) + "/" + c.Test }
	files := map[string]bool{}
	all := Snapshot{Checks: ownChecks(copied.Checks), Off: slices.Clone(copied.Off), Hosts: ownHosts(copied.Hosts)}
	for _, d := range all.Checks {
		files[file(d.Check)] = true
	}
	for _, o := range all.Off {
		files[file(o.Check)] = true
	}
	for _, d := range ownChecks(s.Checks) {
		if !files[file(d.Check)] {
			all.Checks = append(all.Checks, d)
		}
	}
	for _, o := range s.Off {
		if !files[file(o.Check)] {
			all.Off = append(all.Off, o)
		}
	}
	at := map[string]int{}
	for i, h := range all.Hosts {
		at[strings.ToLower(h.Host)] = i
	}
	for _, h := range ownHosts(s.Hosts) {
		if i, ok := at[strings.ToLower(h.Host)]; ok {
			all.Hosts[i] = hostWith(h, all.Hosts[i])
		} else {
			all.Hosts = append(all.Hosts, h)
		}
	}
	for _, g := range copied.Groups {
		if i := slices.IndexFunc(s.Groups, func(was Group) bool { return was.Name == g.Name }); i >= 0 {
			g = groupWith(s.Groups[i], g)
		}
		all.Groups = append(all.Groups, g)
	}
	for _, g := range s.Groups {
		if !slices.ContainsFunc(copied.Groups, func(c Group) bool { return c.Name == g.Name }) {
			all.Groups = append(all.Groups, g)
		}
	}
	all.overlayOthers(s, copied)
	all.sort() // Of several groups that have a test, the first counts.
	all.expand(nil)
	all.sort()
	return all
}

// overlayOthers is With for all files but those of hosts and groups.
func (s *Snapshot) overlayOthers(was, copied Snapshot) {
	s.Recipients = overlaid(was.Recipients, copied.Recipients, func(r events.Recipient) string { return strings.ToLower(r.Address) })
	s.Rotas = overlaid(was.Rotas, copied.Rotas, func(r events.Rota) string { return strings.ToLower(r.Name) })
	s.Inbound = overlaid(was.Inbound, copied.Inbound, inboundName)
	s.Revoked = overlaid(was.Revoked, copied.Revoked, events.Revocation.String)
	s.Logins.People = overlaid(was.Logins.People, copied.Logins.People, func(p events.Person) string { return p.Name })
	s.Logins.Provider, s.Cluster = cmp.Or(copied.Logins.Provider, was.Logins.Provider), cmp.Or(copied.Cluster, was.Cluster)
	s.Secrets = overlaid(slices.DeleteFunc(slices.Clone(was.Secrets), func(secret events.Secret) bool { // These go with their files.
		file := SecretFile(secret.Name)
		return file == LoginFile && copied.Logins.Provider != nil || file == ClusterFile && copied.Cluster != nil
	}), copied.Secrets, func(secret events.Secret) string { return secret.Name })
	s.Settings, s.Values = map[string]events.ChannelSettings{}, map[string]events.SecretValue{}
	maps.Copy(s.Settings, was.Settings)
	for _, r := range copied.Recipients {
		delete(s.Settings, r.Address)
	}
	maps.Copy(s.Settings, copied.Settings)
	maps.Copy(s.Values, was.Values)
	maps.Copy(s.Values, copied.Values)
	s.Pages = overlaid(was.Pages, copied.Pages, func(p events.StatusPage) string { return p.Name })
	for _, old := range was.Pages { // A page is a folder, whose other files stay.
		p := &s.Pages[slices.IndexFunc(s.Pages, func(p events.StatusPage) bool { return p.Name == old.Name })]
		p.Style = cmp.Or(p.Style, old.Style)
		if len(p.LogoPNG)+len(p.LogoSVG) == 0 {
			p.LogoPNG, p.LogoSVG = old.LogoPNG, old.LogoSVG
		}
		if p.Words == nil {
			p.Words = old.Words
		}
	}
}

// overlaid returns the copied entries, and the earlier ones with other names, sorted by name.
func overlaid[T any](was, copied []T, name func(T) string) []T {
	all := slices.Concat(copied, was)
	slices.SortStableFunc(all, func(a, b T) int { return strings.Compare(name(a), name(b)) })
	return slices.CompactFunc(all, func(a, b T) bool { return name(a) == name(b) })
}

// hostWith is With for the files _host and _maintenance of one directory.
func hostWith(was, copied events.HostFile) events.HostFile {
	all := copied
	if copied.Edited.IsZero() {
		all = was
		all.Windows, all.Planned = copied.Windows, copied.Planned
	}
	if copied.Planned.IsZero() {
		all.Windows, all.Planned = was.Windows, was.Planned
	}
	return all
}

func groupWith(was, copied Group) Group {
	all := copied
	if copied.Source == "" {
		all.Source, all.Runs, all.Known, all.Hosts = was.Source, was.Runs, was.Known, was.Hosts
	}
	all.Tests, all.About = slices.Clone(copied.Tests), hostWith(was.About, copied.About)
	has := func(test string) bool {
		return slices.ContainsFunc(copied.Tests, func(d events.Definition) bool { return d.Test == test })
	}
	for _, d := range was.Tests {
		if !has(d.Test) {
			all.Tests = append(all.Tests, d)
		}
	}
	all.StoredArgs = maps.Clone(was.StoredArgs)
	maps.DeleteFunc(all.StoredArgs, func(c events.Check, _ []string) bool { return has(c.Test) })
	return all
}
