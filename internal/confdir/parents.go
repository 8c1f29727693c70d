package confdir

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A file _host may name a group among the parents: "@routers", or "@routers/ping" for one test of each host. A snapshot has these names as
// they are in the file, because the group's list may change without the file. On the bus, and for everybody who asks what is in force, each
// host of the group is a parent.

// validateParent is events.ValidateParent for a file, where groups are allowed, too.
func validateParent(host, parent string) error {
	name, test, isCheck := strings.Cut(parent, "/")
	group := events.GroupOf(name)
	if group == "" {
		return events.ValidateParent(host, parent)
	}
	if err := events.ValidateGroup(group); err != nil || !isCheck {
		return err
	}
	return events.ValidateTest(test)
}

// hasGroups reports whether parents name a group.
func hasGroups(parents []string) bool {
	return slices.ContainsFunc(parents, func(p string) bool { return strings.HasPrefix(p, events.GroupPrefix) })
}

// ExpandParents returns the snapshot with the hosts of each group in place of its name. If a group's hosts aren't known, or if they are too
// many, the host has no parents, so that people are notified of it.
func (s Snapshot) ExpandParents() Snapshot {
	s.Hosts, _ = s.expandParents()
	return s
}

// ParentProblems reports the groups among the parents that can't be expanded. Their files are in force all the same.
func (s Snapshot) ParentProblems() Problems {
	_, problems := s.expandParents()
	return problems
}

func (s Snapshot) expandParents() (hosts []events.HostFile, problems Problems) {
	if !slices.ContainsFunc(s.Hosts, func(h events.HostFile) bool { return hasGroups(h.Parents) }) {
		return s.Hosts, nil
	}
	known, members := map[string]bool{}, map[string][]string{}
	for _, g := range s.Groups {
		known[g.Name] = g.Known
	}
	for _, h := range s.Hosts {
		for _, group := range h.Groups {
			members[group] = append(members[group], h.Host)
		}
	}
	hosts = slices.Clone(s.Hosts)
	reported := map[string]bool{} // All hosts of a group have one file.
	for i, h := range hosts {
		if !hasGroups(h.Parents) {
			continue
		}
		parents, message, remedy := expandGroups(h, known, members)
		hosts[i].Parents = parents
		if file := HostFileOf(h); message != "" && !reported[file] {
			reported[file] = true
			problems = append(problems, Problem{File: file, Message: "parents: " + message, Remedy: remedy})
		}
	}
	return hosts, problems
}

// expandGroups returns the parents of a host by name, or what is wrong with them. A group may have the host itself, which isn't behind itself.
func expandGroups(h events.HostFile, known map[string]bool, members map[string][]string) (parents []string, message, remedy string) {
	seen := map[string]bool{}
	add := func(parent string) {
		if key := strings.ToLower(parent); !seen[key] {
			seen[key], parents = true, append(parents, parent)
		}
	}
	for _, p := range h.Parents {
		name, test, isCheck := strings.Cut(p, "/")
		group := events.GroupOf(name)
		if group == "" {
			add(p)
			continue
		}
		switch listed, ok := known[group]; {
		case !ok:
			remedy = "create " + path.Join(GroupsDir, group, HostListFile) + ", or correct it"
			if meant := Nearest(group, slices.Sorted(maps.Keys(known))); meant != "" {
				remedy = "did you mean " + events.GroupPrefix + meant + "?"
			}
			return nil, "there is no group " + quoted(group) + " in this folder", remedy
		case !listed: // Its program hasn't printed the list yet, or the list has a mistake, which is reported.
			return nil, "", ""
		}
		for _, member := range members[group] {
			if events.SameHost(member, h.Host) {
				continue
			}
			if isCheck {
				member += "/" + test
			}
			add(member)
		}
	}
	if len(parents) > events.MaxParents {
		return nil, fmt.Sprintf("%d of them, with the hosts of each group", len(parents)), fmt.Sprintf("at most %d are allowed; until then none counts", events.MaxParents)
	}
	return parents, "", ""
}
