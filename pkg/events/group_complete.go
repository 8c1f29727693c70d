package events

import (
	"maps"
	"slices"
	"strings"
)

// Suppose three pods list the hosts of all Ingresses, and one of them is away. Its last list would keep a deleted Ingress checked. So of a
// group's complete lists, only the newest counts.

// replaceLists takes the hosts out of each complete list that the newest one of its group lacks. It changes only the slice that it gets.
func replaceLists(sorted []Contribution) {
	type owned struct {
		list GroupList
		by   *Contribution
	}
	complete := map[string][]owned{}
	for i := range sorted {
		for _, l := range sorted[i].Lists {
			if !l.Complete.IsZero() {
				complete[l.Group] = append(complete[l.Group], owned{l, &sorted[i]})
			}
		}
	}
	for group, lists := range complete {
		newest := slices.MaxFunc(lists, func(a, b owned) int { return a.list.Complete.Compare(b.list.Complete) }).by
		hosts := newest.hostsOf(group)
		for _, older := range lists {
			if older.by != newest && !maps.Equal(older.by.hostsOf(group), hosts) {
				older.by.replaceList(group, hosts, newest.Node)
			}
		}
	}
}

// hostsOf returns the hosts that a contribution has in a group, in lower case.
func (c *Contribution) hostsOf(group string) map[string]bool {
	hosts := map[string]bool{}
	for i := range c.Hosts {
		if slices.Contains(c.Hosts[i].Groups, group) {
			hosts[strings.ToLower(c.Hosts[i].Host)] = true
		}
	}
	return hosts
}

// replaceList leaves only those hosts in a group that another node lists. The others keep their own files, and their other groups.
func (c *Contribution) replaceList(group string, listed map[string]bool, node string) {
	c.Lists = slices.Clone(c.Lists)
	c.Lists[slices.IndexFunc(c.Lists, func(l GroupList) bool { return l.Group == group })].ReplacedBy = node
	c.Checks = slices.DeleteFunc(slices.Clone(c.Checks), func(d Definition) bool { return d.Group == group && !listed[strings.ToLower(d.Host)] })
	var hosts []HostFile
	for _, h := range c.Hosts {
		if !listed[strings.ToLower(h.Host)] {
			h = h.without(group)
		}
		hasFiles := !h.Edited.IsZero() || !h.Planned.IsZero()
		if hasFiles || len(h.Groups) > 0 {
			hosts = append(hosts, h)
		}
	}
	c.Hosts = hosts
}

// without returns the settings of a host that has left a group.
func (h HostFile) without(group string) HostFile {
	plans := slices.DeleteFunc(h.AllPlans(), func(p Plan) bool { return p.Group == group })
	if h.Group == group {
		h = HostFile{Host: h.Host, Groups: h.Groups}
	}
	h.SetPlans(plans)
	h.Groups = omitEmpty(slices.DeleteFunc(slices.Clone(h.Groups), func(name string) bool { return name == group }))
	return h
}
