package confdir

import (
	"maps"
	"path"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// groups lists the groups that change nothing, because they have no hosts, or neither tests nor a pattern that names them. A node may have
// the list and another one the tests: each applies its tests only to the hosts in its own list.
func (f *flaws) groups() {
	named := map[string]bool{}
	for _, r := range f.catalog.Recipients {
		for _, p := range r.Hosts {
			named[events.GroupOf(p)] = true
		}
	}
	for _, p := range f.catalog.Logins.People {
		for _, limit := range p.Hosts {
			named[events.GroupOf(limit)] = true
		}
	}
	for _, h := range f.catalog.Hosts {
		named[h.Group] = true
		for _, p := range h.AllPlans() {
			named[p.Group] = true
		}
	}
	for _, l := range f.catalog.Lists {
		dir := path.Join(GroupsDir, l.Group)
		switch {
		case l.Hosts == 0 && l.Source == "" && (l.Tests > 0 || len(f.catalog.Groups[l.Group]) == 0):
			f.report(dir, "the group "+l.Group+" has no list of hosts", "write them into the file "+HostListFile+" there, one a line")
		case l.Hosts == 0 && !l.Runs:
			f.report(path.Join(dir, l.Source), "the group "+l.Group+" has no hosts", "write one host a line")
		case l.Tests == 0 && l.Hosts > 0 && !named[l.Group]:
			f.report(dir, "the group "+l.Group+" has no tests", "create an empty file named like a test there, such as ping")
		}
	}
}

// isEmptyGroup reports whether a group is there, but has no hosts on any node.
func (f *flaws) isEmptyGroup(name string) bool {
	return len(f.catalog.Groups[name]) == 0 && slices.ContainsFunc(f.catalog.Lists, func(l events.GroupList) bool { return l.Group == name })
}

// emptyGroup returns the first group without hosts that the patterns name; empty if there is none.
func (f *flaws) emptyGroup(patterns []string) string {
	for _, p := range patterns {
		if group := events.GroupOf(p); f.isEmptyGroup(group) {
			return group
		}
	}
	return ""
}

// otherGroup says what to do about the name of a group that doesn't exist.
func (f *flaws) otherGroup(name string) string {
	if meant := Nearest(name, slices.Sorted(maps.Keys(f.catalog.Groups))); meant != "" {
		return "did you mean " + events.GroupPrefix + meant + "?"
	}
	return "create " + path.Join(GroupsDir, name, HostListFile) + ", or correct it"
}
