package events

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"
)

// FileConflict is a file about which two sources differ. The newest edit is in force. Two definitions of a check are a Conflict instead.
// The lists of a group and the files in revoked.d are merged, so they are none.
type FileConflict struct {
	File  string `json:"file"`  // relative to the configuration folder
	Used  string `json:"used"`  // the source whose copy is in force
	Other string `json:"other"` // a source with another copy
}

// findConflicts fills FileConflicts. All else must be there. Disputed has the hosts about which sources may differ.
func (c *Catalog) findConflicts(sorted []Contribution, recipients map[string]Recipient, disputed map[string]bool) {
	if len(sorted) < 2 {
		return
	}
	people := make(map[string]Person, len(c.Logins.People))
	for _, p := range c.Logins.People {
		people[p.Name] = p
	}
	for i := range sorted {
		source := &sorted[i]
		for _, r := range source.AllRecipients() {
			used := recipients[fold(r.Address)]
			c.conflictIf(used.From != source.Node && !used.sameAs(r.joined(nil)), "alert.d/"+used.Address, used.From, source)
		}
		for _, r := range source.Rotas {
			used := c.Rotas[strings.ToLower(r.Name)]
			c.conflictIf(!reflect.DeepEqual(used.meaning(), r.meaning()), "oncall.d/"+used.Name, used.From, source)
		}
		for _, p := range source.Logins.People {
			c.conflictIf(!reflect.DeepEqual(people[p.Name].meaning(), p.meaning()), "people.d/"+p.Name, people[p.Name].From, source)
		}
		for _, in := range source.Inbound {
			c.conflictIf(!reflect.DeepEqual(c.Inbound[in.Name].meaning(), in.meaning()), "inbound.d/"+in.Name, c.Inbound[in.Name].From, source)
		}
		if p, used := source.Logins.Provider, c.Logins.Provider; p != nil {
			c.conflictIf(!reflect.DeepEqual(used.meaning(), p.meaning()), ProviderSecret, used.From, source)
		}
		if file := source.Cluster; file != nil {
			c.conflictIf(file.HasSettings() && !reflect.DeepEqual(c.Cluster.meaning(), file.meaning()), ClusterSecret, c.Cluster.From, source)
			c.conflictIf(len(file.CheckFrom) > 0 && !reflect.DeepEqual(c.Cluster.CheckFrom, file.CheckFrom), ClusterSecret, c.Cluster.CheckFromIn, source)
		}
		for _, p := range source.Pages {
			used := c.Pages[slices.IndexFunc(c.Pages, func(o StatusPage) bool { return o.Name == p.Name })]
			c.conflictIf(!reflect.DeepEqual(used.meaning(), p.meaning()), "status.d/"+p.Name, used.From, source)
		}
		for _, s := range source.Secrets {
			c.conflictIf(slices.Contains(c.Secrets[s.Name].Differ, source.Node), secretFile(s.Name), c.Secrets[s.Name].From, source)
		}
		c.findSwitchedOff(source)
	}
	c.findHostConflicts(sorted, disputed)
	slices.SortFunc(c.FileConflicts, func(a, b FileConflict) int {
		return cmp.Or(strings.Compare(a.File, b.File), strings.Compare(a.Other, b.Other), strings.Compare(a.Used, b.Used))
	})
	c.FileConflicts = slices.Compact(c.FileConflicts) // All hosts of a group have one file.
}

func (c *Catalog) conflictIf(differs bool, file, used string, other *Contribution) {
	if differs && used != other.Node {
		c.FileConflicts = append(c.FileConflicts, FileConflict{File: file, Used: used, Other: other.Node})
	}
}

// secretFile returns the file that has a secret.
func secretFile(name string) string {
	switch name {
	case ProviderSecret, ClusterSecret:
		return name
	case HeartbeatSecret:
		return ClusterSecret
	default:
		return "secrets.d/" + name
	}
}

// findSwitchedOff finds the files in a host's own folder that define a check in one source, and switch it off in another. To switch off
// the check of a group is what such a file is for, whichever source has the group.
func (c *Catalog) findSwitchedOff(source *Contribution) {
	for _, o := range source.Off {
		if d, runs := c.Checks[o.Check]; runs {
			c.conflictIf(true, "hosts.d/"+o.Check.String(), d.From, source)
		}
	}
	others := false
	for _, by := range c.Off {
		others = others || by != source.Node
	}
	for i := 0; others && i < len(source.Checks); i++ {
		if d := &source.Checks[i]; d.Group == "" && c.Off[d.Check] != "" {
			c.conflictIf(true, "hosts.d/"+d.Check.String(), c.Off[d.Check], source)
		}
	}
}

func (c *Catalog) findHostConflicts(sorted []Contribution, disputed map[string]bool) {
	if len(disputed) == 0 {
		return
	}
	each := func(do func(h *HostFile, used HostFile, source *Contribution)) {
		for i := range sorted {
			for k := range sorted[i].Hosts {
				if h := &sorted[i].Hosts[k]; disputed[h.Host] {
					do(h, c.Hosts[h.Host], &sorted[i])
				}
			}
		}
	}
	file := func(host, group, name string) string {
		if group != "" {
			return "groups.d/" + group + "/" + name
		}
		return "hosts.d/" + host + "/" + name
	}
	planner := map[[2]string]string{} // by host and group: the source whose _maintenance is in force
	each(func(h *HostFile, used HostFile, source *Contribution) {
		for _, p := range h.plansAt(source.Time) {
			key := [2]string{h.Host, p.Group}
			inForce := func(u Plan) bool { return p.sameFile(u) && p.Edited.Equal(u.Edited) }
			if planner[key] == "" && slices.ContainsFunc(used.AllPlans(), inForce) {
				planner[key] = source.Node
			}
		}
	})
	each(func(h *HostFile, used HostFile, source *Contribution) {
		c.conflictIf(h.settingsDiffer(&used), file(h.Host, used.Group, "_host"), used.From, source)
		for _, p := range h.AllPlans() {
			differs := slices.ContainsFunc(used.AllPlans(), p.differs)
			c.conflictIf(differs, file(h.Host, p.Group, "_maintenance"), planner[[2]string{h.Host, p.Group}], source)
		}
	})
}

// rivals reports whether two files exist, and both are a host's own or both of a group. Otherwise the own one is meant to win.
func rivals(at time.Time, group string, other time.Time, otherGroup string) bool {
	return !at.IsZero() && !other.IsZero() && (group == "") == (otherGroup == "")
}

func (h *HostFile) settingsDiffer(o *HostFile) bool {
	return rivals(h.Edited, h.Group, o.Edited, o.Group) &&
		(h.Address != o.Address || h.Note != o.Note || h.Runbook != o.Runbook || !sameSet(h.Parents, o.Parents))
}

func (h *HostFile) windowsDiffer(o *HostFile) bool {
	return slices.ContainsFunc(h.AllPlans(), func(p Plan) bool { return slices.ContainsFunc(o.AllPlans(), p.differs) })
}
