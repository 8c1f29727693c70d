package change

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// groups has one entry for each group, because the lists of all sources are merged.
func groups(c *events.Catalog) map[string]File {
	all := map[string]File{}
	add := func(name string) {
		hosts := strings.Join(slices.Sorted(maps.Keys(c.Groups[name])), " ")
		all["groups.d/"+name] = File{Path: "groups.d/" + name, name: name, Settings: []Setting{{"hosts", hosts, ByName}}}
	}
	for name := range c.Groups {
		add(name)
	}
	for _, l := range c.Lists {
		if c.Groups[l.Group] == nil {
			add(l.Group)
		}
	}
	return all
}

// hostFile returns the path of a file about a host, and the name of the host or of its group, as @NAME.
func hostFile(host, group, file string) (path, name string) {
	path = setting.File(host, group, file)
	if group != "" {
		return path, events.GroupPrefix + group
	}
	return path, host
}

func hosts(c *events.Catalog) map[string]File {
	all, parents := map[string]File{}, map[string][]string{}
	for _, h := range c.Hosts {
		if h.Edited.IsZero() {
			continue
		}
		path, name := hostFile(h.Host, h.Group, "_host")
		for _, p := range h.Parents { // A host of a group lacks the parent that it is itself.
			if !slices.Contains(parents[path], p) {
				parents[path] = append(parents[path], p)
			}
		}
		if old, ok := all[path]; !ok || newer(h.Edited, h.From, old) {
			all[path] = File{path, []Setting{
				{"parents", "", ByValue}, {"address", h.Address, ByValue}, {"note", h.Note, ByName}, {"runbook", h.Runbook, ByName},
			}, h.From, h.Edited, name}
		}
	}
	for path, names := range parents {
		all[path].Settings[0].Value = setting.Unordered(names)
	}
	return all
}

// newer reports whether another copy of a group's file stands for it. Sources with different lists of hosts each have theirs in force.
func newer(edited time.Time, source string, than File) bool {
	return cmp.Or(edited.Compare(than.Edited), strings.Compare(than.Source, source)) > 0
}

func maintenance(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for _, h := range c.Hosts {
		for _, p := range h.AllPlans() {
			path, name := hostFile(h.Host, p.Group, "_maintenance")
			if old, ok := all[path]; !ok || p.Edited.After(old.Edited) {
				all[path] = File{Path: path, Edited: p.Edited, name: name, Settings: []Setting{{"windows", windows(p.Windows), ByName}}}
			}
		}
	}
	return all
}

func switchedOff(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for check, source := range c.Off {
		path := "hosts.d/" + check.String()
		all[path] = File{Path: path, Source: source, name: check.String(), Settings: []Setting{}}
	}
	return all
}
