package confdir

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// expand adds to the files of hosts what they have from their groups. A file in the host's own directory counts instead of that of a group,
// and of several groups the first that has the file. Only the files _maintenance add up.
// The checks for which unsure returns true are left out; it may be nil.
func (s *Snapshot) expand(unsure func(events.Check) bool) {
	if len(s.Groups) == 0 {
		return
	}
	defined, spelled, at := map[events.Check]bool{}, map[string]string{}, map[string]int{}
	own := func(c events.Check) {
		lower := strings.ToLower(c.Host)
		spelled[lower] = c.Host
		defined[events.Check{Host: lower, Test: c.Test}] = true
	}
	for _, d := range s.Checks {
		own(d.Check)
	}
	for _, o := range s.Off {
		own(o.Check)
	}
	for i, h := range s.Hosts {
		spelled[strings.ToLower(h.Host)], at[strings.ToLower(h.Host)] = h.Host, i
	}
	for _, g := range s.Groups {
		for _, listed := range g.Hosts {
			name := strings.ToLower(listed)
			host := cmp.Or(spelled[name], listed)
			i, ok := at[name]
			if !ok {
				i, at[name] = len(s.Hosts), len(s.Hosts)
				s.Hosts = append(s.Hosts, events.HostFile{Host: host})
			}
			if len(s.Hosts[i].Groups) == events.MaxGroups {
				continue
			}
			joinGroup(&s.Hosts[i], &g)
			for _, d := range g.Tests {
				key := events.Check{Host: name, Test: d.Test}
				d.Host = host
				if defined[key] || unsure != nil && unsure(d.Check) {
					continue
				}
				if !g.fillIn(&d, key, s.Hosts[i].Address) {
					continue
				}
				defined[key] = true
				s.Checks = append(s.Checks, d)
			}
		}
	}
}

// Placeholders in the args of a group's tests.
const (
	hostPlaceholder    = "$HOST"    // the host's name
	addressPlaceholder = "$ADDRESS" // its address from _host, or else its name
)

// fillIn replaces the placeholders in the args of a check. It returns false if they aren't known for this host.
func (g *Group) fillIn(d *events.Definition, key events.Check, address string) bool {
	if _, differ := g.StoredArgs[events.Check{Test: d.Test}]; differ {
		args, ok := g.StoredArgs[key]
		d.Args = args
		return ok
	}
	if !slices.ContainsFunc(d.Args, func(a string) bool { return strings.Contains(a, "$") }) {
		return true
	}
	names := strings.NewReplacer(hostPlaceholder, d.Host, addressPlaceholder, cmp.Or(address, d.Host))
	d.Args = slices.Clone(d.Args)
	for i, a := range d.Args {
		if isURLOption(a) || strings.HasPrefix(a, "--step=") {
			a = bracketed(bracketed(a, hostPlaceholder, d.Host), addressPlaceholder, cmp.Or(address, d.Host))
		}
		d.Args[i] = names.Replace(a)
	}
	return true
}

// ForHost returns the text of a group's test as a file of one of its hosts, where placeholders don't count. Address may be empty.
func ForHost(text, host, address string) string {
	address = cmp.Or(address, host)
	inURL := func(placeholder, value string) string {
		return strings.Replace(bracketed("://"+placeholder, placeholder, value), placeholder, value, 1)
	}
	return strings.NewReplacer(
		"://"+hostPlaceholder, inURL(hostPlaceholder, host), "://"+addressPlaceholder, inURL(addressPlaceholder, address),
		hostPlaceholder, host, addressPlaceholder, address,
	).Replace(text)
}

// joinGroup adds a group to the settings of a host.
func joinGroup(h *events.HostFile, g *Group) {
	h.Groups = append(h.Groups, g.Name)
	if h.Edited.IsZero() && !g.About.Edited.IsZero() {
		h.Note, h.Runbook, h.Edited, h.Group = g.About.Note, g.About.Runbook, g.About.Edited, g.Name
		h.Parents = slices.DeleteFunc(slices.Clone(g.About.Parents), func(p string) bool { // The parent may be in the group itself.
			name, _, _ := strings.Cut(p, "/")
			return events.SameHost(name, h.Host)
		})
	}
	if !g.About.Planned.IsZero() {
		h.SetPlans(append(h.AllPlans(), events.Plan{Group: g.Name, Edited: g.About.Planned, Windows: g.About.Windows}))
	}
}

// ownChecks returns the checks that no group defines. If that is all of them, both lists are the same.
func ownChecks(all []events.Definition) []events.Definition {
	ofGroup := func(d events.Definition) bool { return d.Group != "" }
	if !slices.ContainsFunc(all, ofGroup) {
		return slices.Clip(all)
	}
	return slices.DeleteFunc(slices.Clone(all), ofGroup)
}

// ownHosts returns what hosts have from their own directories.
func ownHosts(all []events.HostFile) (own []events.HostFile) {
	for _, h := range all {
		plans := slices.DeleteFunc(h.AllPlans(), func(p events.Plan) bool { return p.Group != "" })
		if h.Group != "" {
			h = events.HostFile{Host: h.Host}
		}
		h.SetPlans(plans)
		h.Groups = nil
		if !h.Edited.IsZero() || !h.Planned.IsZero() {
			own = append(own, h)
		}
	}
	return own
}

// unsure returns a function that reports whether a file with a problem may say something else about a check than its group does, such as
// another address, or that it is off. What was in force before stays.
func (ps Problems) unsure(before []events.Definition) func(events.Check) bool {
	folders := map[string]string{} // hosts with a problem; in lower case, and as their directories are called
	all := false
	for _, p := range ps {
		if rest, ok := strings.CutPrefix(p.File, HostsDir+"/"); ok {
			host, _, _ := strings.Cut(rest, "/")
			folders[strings.ToLower(host)] = host
		}
		all = all || p.File == "." || p.File == HostsDir
	}
	if !all && len(folders) == 0 {
		return nil
	}
	inForce := map[events.Check]bool{}
	for _, d := range before {
		inForce[events.Check{Host: strings.ToLower(d.Host), Test: d.Test}] = true
	}
	return func(c events.Check) bool {
		host := strings.ToLower(c.Host)
		folder, ok := folders[host]
		return (all || ok && ps.Cover(checkFile(events.Check{Host: folder, Test: c.Test}))) && !inForce[events.Check{Host: host, Test: c.Test}]
	}
}

// Catalog returns the configuration that would be in force if only this node had one.
func (s Snapshot) Catalog(node string) events.Catalog {
	s = s.ExpandParents()
	return events.Merge([]events.Contribution{{
		Node: node, Checks: s.Checks, Hosts: s.Hosts, Off: s.Off, Lists: s.Lists(), Recipients: s.Recipients, Rotas: s.Rotas, Revoked: s.Revoked,
		Pages: s.Pages, Secrets: s.Secrets, Logins: s.Logins, Cluster: s.Cluster, Inbound: s.Inbound,
	}})
}

// isAbout reports whether the args of a check have its host's name or address, perhaps from a placeholder.
func isAbout(d events.Definition, hosts []events.HostFile) bool {
	names := []string{d.Host}
	if i := slices.IndexFunc(hosts, func(h events.HostFile) bool { return h.Host == d.Host && h.Address != "" }); i >= 0 {
		names = append(names, hosts[i].Address)
	}
	run, _ := d.Unwrap()
	return slices.ContainsFunc(run.Args, func(arg string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.Contains(arg, name) })
	})
}

// Stored returns the directory's content from which a node made its contribution. Where hosts have files of their own, it may lack those of
// their groups.
func Stored(c events.Contribution) Snapshot {
	s := Snapshot{Checks: c.Checks, Hosts: c.Hosts, Off: c.Off, Recipients: c.AllRecipients(), Rotas: c.Rotas, Revoked: c.Revoked, Secrets: c.Secrets}
	s.Pages, s.Logins, s.Cluster, s.Inbound = c.Pages, c.Logins, c.Cluster, c.Inbound
	at := map[string]int{}
	group := func(name string) *Group {
		i, ok := at[name]
		if !ok {
			i, at[name] = len(s.Groups), len(s.Groups)
			s.Groups = append(s.Groups, Group{Name: name, Known: true})
		}
		return &s.Groups[i]
	}
	for _, l := range c.Lists {
		g := group(l.Group)
		g.Source, g.Runs, g.Waits, g.Complete = l.Source, l.Runs, l.Waits, l.Complete
	}
	for _, h := range c.Hosts {
		for _, name := range h.Groups {
			g := group(name)
			g.Hosts = append(g.Hosts, h.Host)
		}
		if h.Group != "" {
			about := &group(h.Group).About
			about.Note, about.Runbook, about.Parents, about.Edited = h.Note, h.Runbook, h.Parents, h.Edited
		}
		for _, p := range h.AllPlans() {
			if p.Group != "" {
				about := &group(p.Group).About
				about.Windows, about.Planned = p.Windows, p.Edited
			}
		}
	}
	tests := map[events.Check][]string{} // by group instead of host: the args of its first host
	differ := map[events.Check]bool{}
	for _, d := range c.Checks {
		key := events.Check{Host: d.Group, Test: d.Test}
		args, known := tests[key]
		switch {
		case d.Group == "":
		case !known:
			tests[key] = d.Args
			if isAbout(d, c.Hosts) { // The group may have no other host yet.
				differ[key] = true
			}
			d.Host = ""
			g := group(d.Group)
			g.Tests = append(g.Tests, d)
		case !slices.Equal(args, d.Args):
			differ[key] = true
		}
	}
	for _, d := range c.Checks {
		if len(differ) == 0 || !differ[events.Check{Host: d.Group, Test: d.Test}] {
			continue
		}
		g := group(d.Group)
		if g.StoredArgs == nil {
			g.StoredArgs = map[events.Check][]string{}
		}
		g.StoredArgs[events.Check{Test: d.Test}] = nil
		g.StoredArgs[events.Check{Host: strings.ToLower(d.Host), Test: d.Test}] = d.Args
	}
	for i := range s.Groups {
		slices.Sort(s.Groups[i].Hosts)
		slices.SortFunc(s.Groups[i].Tests, func(a, b events.Definition) int { return a.Check.Compare(b.Check) })
	}
	s.sort()
	return s
}
