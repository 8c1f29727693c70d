package events

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// Catalog is the merged configuration: the contributions of all nodes together.
type Catalog struct {
	Checks      map[Check]Definition
	Hosts       map[string]HostFile // settings of whole hosts; nil if there are none
	Groups      Groups              // nil if there are none
	Joined      Groups              // the part of Groups that stored checks name
	Lists       []GroupList         // what each node has of each group; nil if there is nothing
	Off         map[Check]string    // the checks that are switched off, and the node whose file does that; nil if there are none
	Paused      []Pause             // stored checks that don't run, sorted
	Stopped     map[Check]OffCheck  // the checks in Off and in Paused, for their beats; only Merge fills it
	Recipients  []Recipient         // sorted by address
	Rotas       map[string]Rota     // by name in lower case; nil if there are none
	Pages       []StatusPage        // sorted by name
	Conflicts   []Conflict          // sorted by check
	Revocations []Revocation        // sorted by kind and name, one for each
	Secrets     map[string]Secret   // by name; nil if there are none
	Logins      Logins
	Sources     []Source // the old and the applied ones; nil if there are none
	Cluster     *Cluster // cluster.yaml; nil if no source has it

	Inbound  map[string]Inbound // by name; nil if there are none
	Swaps    []Swap             // in the order in which they were made
	Absences []Absence          // from people's files and from the cluster, the earliest first
	Known    []KnownNode        // nil until a check needs them for auto or check_from

	// PageChannels are the channels that customers read, and whose files don't say what they get: a status page names them, or used to.
	PageChannels []string

	// Alerts has checks that other tools or people report on. Merge leaves it nil. Whoever reads events gives their copy of the catalog
	// a new map with those that matter to them.
	Alerts map[Check]Reported

	FileConflicts []FileConflict // about all but the definitions of checks; sorted by file

	definitions *definitions // shared by all copies of the catalog; nil: the caller made the catalog
}

// definitions has the checks of a catalog in a list, since somebody asked for it.
type definitions struct {
	once   sync.Once
	sorted []Definition
}

// Conflict is a check that two nodes define differently. The newest edit is in force.
type Conflict struct {
	Check Check  `json:"check"`
	Used  string `json:"used"`  // the node whose definition is in force
	Other string `json:"other"` // a node with another definition
}

// Merge merges the contributions, one per node. Their order doesn't matter: of two definitions the newest edit wins, and on a
// tie the node whose name sorts first. A definition from the host's own folder wins over that of a group. Recipients that differ only in case are one. Of two revocations, the one with the
// later date is in force. Wherever the catalog says which node an entry is from, it has the name of the source (Contribution.Name).
func Merge(contributions []Contribution) Catalog {
	sorted := slices.SortedFunc(slices.Values(contributions), func(a, b Contribution) int {
		return strings.Compare(a.Node, b.Node)
	})
	sources := nameSources(sorted)
	replaceLists(sorted)
	hosts, disputed := mergeHosts(sorted)
	cat := Catalog{Sources: sources, Hosts: hosts, Lists: mergeLists(sorted), Rotas: mergeRotas(sorted), definitions: &definitions{}}
	cat.Groups, cat.Secrets, cat.Logins = groupsOf(cat.Hosts), mergeSecrets(sorted), mergeLogins(sorted)
	cat.Joined = joinedGroups(sorted)
	cat.Cluster, cat.Inbound = mergeCluster(sorted), mergeInbound(sorted)
	recipients, newest := map[string]Recipient{}, map[string]time.Time{}
	for _, c := range sorted {
		cat.Revocations = append(cat.Revocations, c.Revoked...)
		cat.Known = append(cat.Known, c.Known...)
		for _, r := range c.AllRecipients() {
			key := fold(r.Address)
			at := editTime(r.Edited, c.Time)
			if before, ok := newest[key]; !ok || at.After(before) {
				r.From, r.Edited = c.Node, at
				recipients[key], newest[key] = r.joined(cat.Groups), at
			}
		}
	}
	cat.mergeChecks(sorted)
	cat.Paused = cat.mergePauses(sorted)
	cat.Pages = mergePages(sorted)
	cat.findConflicts(sorted, recipients, disputed)
	cat.Revocations = mergeRevocations(cat.Revocations)
	cat.Recipients = slices.SortedFunc(maps.Values(recipients), func(a, b Recipient) int {
		return strings.Compare(a.Address, b.Address)
	})
	cat.limitPageChannels(sorted)
	cat.mergeChanges(sorted) // After findConflicts: what it adds to the rotas is in no file.
	slices.SortFunc(cat.Conflicts, func(a, b Conflict) int {
		return cmp.Or(strings.Compare(a.Check.String(), b.Check.String()), strings.Compare(a.Other, b.Other))
	})
	return cat
}

// place is a definition in one of the contributions.
type place struct{ contribution, check int32 }

// mergeChecks fills Checks, Off and Conflicts. Hosts, Groups, Cluster and Known must be there.
func (c *Catalog) mergeChecks(sorted []Contribution) {
	if c.takeChecks(sorted) {
		return
	}
	most := 0
	for i := range sorted {
		most = max(most, len(sorted[i].Checks))
	}
	used := make(map[Check]place, most)
	editedAt := func(p place) time.Time {
		from := &sorted[p.contribution]
		return editTime(from.Checks[p.check].Edited, from.Time)
	}
	definition := func(p place) *Definition { return &sorted[p.contribution].Checks[p.check] }
	several := false
	for i := range sorted {
		for k := range sorted[i].Checks {
			d, at := &sorted[i].Checks[k], place{int32(i), int32(k)} //nolint:gosec // far fewer
			old, ok := used[d.Check]
			several = several || ok
			if !ok || outranks(editedAt(at), d.Group, editedAt(old), definition(old).Group) {
				used[d.Check] = at
			}
		}
	}
	c.switchOff(sorted, func(check Check, off time.Time) bool {
		at, ok := used[check]
		if ok && outranks(off, "", editedAt(at), definition(at).Group) {
			delete(used, check)
			return true
		}
		return !ok
	})
	for i := 0; several && i < len(sorted); i++ {
		for k := range sorted[i].Checks {
			d := &sorted[i].Checks[k]
			if at, ok := used[d.Check]; ok && at != (place{int32(i), int32(k)}) { //nolint:gosec // as above
				if u := definition(at); (d.Group == "") == (u.Group == "") && !d.sameAs(u) {
					c.Conflicts = append(c.Conflicts, Conflict{Check: d.Check, Used: sorted[at.contribution].Node, Other: sorted[i].Node})
				}
			}
		}
	}
	c.Checks = make(map[Check]Definition, len(used))
	for _, at := range used {
		c.put(definition(at), &sorted[at.contribution])
	}
}

// takeChecks does the same if only one node has checks, and none is switched off: nothing has to be compared. Otherwise it returns false.
func (c *Catalog) takeChecks(sorted []Contribution) bool {
	var from *Contribution
	for i := range sorted {
		if len(sorted[i].Off) > 0 || len(sorted[i].Checks) > 0 && from != nil {
			return false
		}
		if len(sorted[i].Checks) > 0 {
			from = &sorted[i]
		}
	}
	if from == nil {
		return false
	}
	c.Checks = make(map[Check]Definition, len(from.Checks))
	for i := range from.Checks {
		c.put(&from.Checks[i], from)
	}
	return len(c.Checks) == len(from.Checks) // Otherwise it has one twice.
}

// put puts the definition of a node in force.
func (c *Catalog) put(def *Definition, by *Contribution) {
	d := def.Joined()
	d.From, d.Edited = by.Node, editTime(d.Edited, by.Time)
	if len(c.Hosts) > 0 {
		d.Run = d.Run.At(c.Hosts[d.Host].Address)
	}
	c.Checks[d.Check] = c.Resolved(d)
}

// switchOff fills Off. The function counts reports whether a check is off, if its newest file that says so was edited at a time.
func (c *Catalog) switchOff(sorted []Contribution, counts func(Check, time.Time) bool) {
	off := map[Check]time.Time{}
	for i := range sorted {
		for _, o := range sorted[i].Off {
			if at := editTime(o.Edited, sorted[i].Time); at.After(off[o.Check]) {
				off[o.Check] = at
				if c.Off == nil {
					c.Off = map[Check]string{}
				}
				c.Off[o.Check] = sorted[i].Node
				o.Edited = at
				c.stop(o)
			}
		}
	}
	for check, at := range off {
		if !counts(check, at) {
			delete(c.Off, check)
			delete(c.Stopped, check)
		}
	}
}

// editTime returns when a file was edited. A file dated after it was read has a wrong date, which must not win for ever. It counts
// as edited when it was read.
func editTime(edited, read time.Time) time.Time {
	if !read.IsZero() && edited.After(read) {
		return read
	}
	return edited
}

// sameAs reports whether two definitions mean the same. Origin, edit time, and the order of nodes and recipients don't count.
func (d *Definition) sameAs(o *Definition) bool {
	return d.sameValues(o, false) && sameSet(d.Nodes, o.Nodes) && sameSet(d.everybody(), o.everybody())
}

// everybody returns the recipients of all lists.
func (d *Definition) everybody() []string {
	if len(d.Channels)+len(d.OnCall) == 0 {
		return d.Recipients
	}
	return slices.Concat(d.Recipients, d.Channels, d.OnCall)
}

func sameSet(a, b []string) bool {
	return slices.Equal(a, b) || slices.Equal(slices.Compact(slices.Sorted(slices.Values(a))), slices.Compact(slices.Sorted(slices.Values(b))))
}

// Spelled returns a check as the catalog spells it, ignoring case in the host name. Without such a check, ok is false.
func (c Catalog) Spelled(check Check) (spelled Check, ok bool) {
	if _, ok := c.Checks[check]; ok {
		return check, true
	}
	for known := range c.Checks {
		if known.Test == check.Test && SameHost(known.Host, check.Host) && (!ok || known.Compare(spelled) < 0) {
			spelled, ok = known, true
		}
	}
	if !ok {
		spelled = check
	}
	return spelled, ok
}

// Matching returns the checks and the alerts that match a pattern (Catalog.Match), sorted.
func (c Catalog) Matching(pattern string) (all []Check) {
	for check := range c.Checks {
		if c.Groups.Match(pattern, check) {
			all = append(all, check)
		}
	}
	for check := range c.Alerts {
		if c.Match(pattern, check) {
			all = append(all, check)
		}
	}
	slices.SortFunc(all, Check.Compare)
	return slices.Compact(all)
}

// Definitions returns what Sorted returns. Everybody with a copy of the catalog gets the same list, because one of a hundred thousand checks
// takes 30 MB. So nobody may change it, nor the checks of the catalog afterwards.
func (c Catalog) Definitions() []Definition {
	if c.definitions == nil {
		return c.Sorted()
	}
	c.definitions.once.Do(func() { c.definitions.sorted = c.Sorted() })
	return c.definitions.sorted
}

// FindDefinition returns the definition of a check in a list that is sorted by host and test; nil if it isn't there.
func FindDefinition(sorted []Definition, check Check) *Definition {
	i, ok := slices.BinarySearchFunc(sorted, check, func(d Definition, c Check) int { return d.Check.Compare(c) })
	if !ok {
		return nil
	}
	return &sorted[i]
}

// Sorted returns the definitions by host, then test.
func (c Catalog) Sorted() []Definition {
	checks := slices.AppendSeq(make([]Check, 0, len(c.Checks)), maps.Keys(c.Checks)) // To sort definitions, which are large, takes much longer.
	slices.SortFunc(checks, Check.Compare)
	all := make([]Definition, len(checks))
	for i, check := range checks {
		all[i] = c.Checks[check]
	}
	return all
}
