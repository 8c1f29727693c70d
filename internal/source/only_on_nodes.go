package source

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostNodeFiles is how many files of one node are listed.
const mostNodeFiles = 1000

// NodeFiles are the files of a node's folder, or of an old source, that no applied folder has.
type NodeFiles struct {
	Node  string   `json:"node"`
	Total int      `json:"total"`
	Files []string `json:"files"` // the first ones, sorted
}

// OnlyOnNodes returns what would stop if the nodes' folders were emptied, sorted by node. A group's list counts if it has a host that the
// applied lists of that group lack.
func OnlyOnNodes(sources []events.Contribution) []NodeFiles {
	applied := slices.DeleteFunc(slices.Clone(sources), func(c events.Contribution) bool { return c.About().Kind != events.SourceApplied })
	has, members := indexOf(applied...), membersOf(applied...)
	all := []NodeFiles{}
	for i := range sources {
		c := &sources[i]
		if !c.OfNode() && c.About().Kind != events.SourceOld {
			continue
		}
		only := longerLists(c, members)
		for file := range Paths(c) {
			if _, inGit := has.edited(file); !inGit {
				only[file] = true
			}
		}
		if names := slices.Sorted(maps.Keys(only)); len(names) > 0 {
			all = append(all, NodeFiles{c.Name(), len(names), names[:min(len(names), mostNodeFiles)]})
		}
	}
	slices.SortFunc(all, func(a, b NodeFiles) int { return strings.Compare(a.Node, b.Node) })
	return all
}

// member is a host, in lower case, in the list of a group.
type member struct{ group, host string }

func membersOf(sources ...events.Contribution) map[member]bool {
	all := map[member]bool{}
	for i := range sources {
		for _, h := range sources[i].Hosts {
			for _, group := range h.Groups {
				all[member{group, strings.ToLower(h.Host)}] = true
			}
		}
	}
	return all
}

// longerLists returns the lists of a source that have other hosts than the known ones.
func longerLists(c *events.Contribution, known map[member]bool) map[string]bool {
	groups, files := map[string]bool{}, map[string]bool{}
	for m := range membersOf(*c) {
		if !known[m] {
			groups[m.group] = true
		}
	}
	for _, l := range c.Lists {
		if groups[l.Group] && l.Source != "" {
			files[path.Join(confdir.GroupsDir, l.Group, l.Source)] = true
		}
	}
	return files
}
