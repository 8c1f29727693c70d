package store

import (
	"cmp"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// This file has the edits of checks and people. The audit has stored their fingerprints since format 3, so those never change.

// edit is an entry about a file, and the fingerprint of its target afterwards.
type edit struct {
	AuditEntry
	sum   string
	loose bool // only the part of sum before the dot counts
	quiet bool // people get no entry: only the fingerprint is stored
}

// firstSettings is how many settings of a person, or of login.yaml, the fingerprints of format 3 cover. The others are among the other files.
const firstSettings = 4

// fromFile reports whether a file defines a check. Whoever changes one by the API is recorded there, with the name.
func fromFile(d *events.Definition) bool { return !d.Edited.IsZero() }

// checkFile returns the file of a check; it has no settings if no file defines the check.
func checkFile(c *events.Catalog, check events.Check) change.File {
	d := c.Checks[check]
	if !fromFile(&d) {
		return change.File{}
	}
	return change.File{Settings: change.OfCheck(&d, c.Hosts[check.Host].Address), Source: d.From, Edited: d.Edited}
}

func loginFiles(c events.Catalog) map[string]change.File {
	all := change.Files(c, change.Person)
	for name, f := range all {
		f.Settings = f.Settings[:firstSettings]
		all[name] = f
	}
	return all
}

func fingerprint(target string, all []change.Setting) uint64 {
	h := fnv.New64a()
	h.Write([]byte(target))
	for _, s := range all {
		h.Write([]byte("\x01" + s.Value))
	}
	return h.Sum64()
}

func sumOf(target string, all []change.Setting) string {
	return strconv.FormatUint(fingerprint(target, all), 36)
}

// stateOf returns a fingerprint of all checks and people. It is the same on every node that has the same configuration.
func stateOf(c events.Catalog) string {
	var sum uint64
	var d events.Definition // OfCheck puts it on the heap, so all checks share one.
	for check, one := range c.Checks {
		if d = one; fromFile(&d) {
			sum += fingerprint(check.String(), change.OfCheck(&d, c.Hosts[check.Host].Address))
		}
	}
	for name, f := range loginFiles(c) {
		sum += fingerprint(name, f.Settings)
	}
	return strconv.FormatUint(sum, 36)
}

// compare returns the edit that turns one file into another.
func compare(kind AuditKind, target string, was, is change.File) (e edit, differs bool) {
	action, changes := change.Compare(was.Settings, is.Settings)
	if action == change.Added && kind == AuditPerson {
		for _, s := range is.Settings {
			if s.Value != "" {
				changes = append(changes, s.Name+" "+s.Value)
			}
		}
	}
	entry := AuditEntry{Kind: kind, Action: string(action), Target: target, Detail: strings.Join(changes, ", ")}
	return edit{AuditEntry: entry, sum: sumOf(target, is.Settings)}, action != ""
}

// editor returns the source in which a file was edited. If an older copy comes into force, the newer one was removed.
func editor(was, is change.File) string {
	if is.Settings == nil || was.Settings != nil && is.Edited.Before(was.Edited) {
		return was.Source
	}
	return is.Source
}

// madeIn says in the entry where a file was edited: on a node, or in another source. Whoever has applied that source just now made the edit.
func (e *edit) madeIn(source string, before, after *events.Catalog) {
	named := func(s events.Source) bool { return s.Name == source }
	switch i := slices.IndexFunc(after.Sources, named); {
	case i >= 0 && after.Sources[i].Kind == events.SourceApplied && !slices.Contains(before.Sources, after.Sources[i]):
		e.Source, e.By = source, after.Sources[i].By
	case i >= 0 || slices.ContainsFunc(before.Sources, named):
		e.Source = source
	default:
		e.Node = source
	}
}

// editsOf returns how files have changed the merged configuration: people first, then checks, each by name. New files that are older
// than since are left out.
func editsOf(before, after events.Catalog, since, _ time.Time) (all []edit) {
	was, is := loginFiles(before), loginFiles(after)
	for name := range was {
		if _, still := is[name]; !still {
			is[name] = change.File{}
		}
	}
	for name, f := range is {
		if e, differs := compare(AuditPerson, name, was[name], f); differs && (was[name].Settings != nil || !f.Edited.Before(since)) {
			e.madeIn(editor(was[name], f), &before, &after)
			all = append(all, e)
		}
	}
	check := func(c events.Check) {
		old, next := before.Checks[c], after.Checks[c]
		if !fromFile(&old) && next.Edited.Before(since) || old.Equal(&next) && before.Hosts[c.Host].Address == after.Hosts[c.Host].Address {
			return
		}
		was, is := checkFile(&before, c), checkFile(&after, c)
		e, differs := compare(AuditCheck, c.String(), was, is)
		if !differs {
			return
		}
		source, group := editor(was, is), next.Group
		switch {
		case !fromFile(&next):
			group = old.Group
		case old.Group != "" && next.Group == "": // The host's own file wins at any age.
			source = is.Source
		case old.Group == "" && next.Group != "" && fromFile(&old):
			source = was.Source
		}
		if group != "" {
			e.Detail = strings.TrimSpace(e.Detail + " (group " + group + ")")
		}
		e.madeIn(cmp.Or(after.Off[c], source), &before, &after)
		all = append(all, e)
	}
	for c := range after.Checks {
		check(c)
	}
	for c := range before.Checks {
		if _, still := after.Checks[c]; !still {
			check(c)
		}
	}
	slices.SortFunc(all, func(a, b edit) int { return cmp.Or(cmp.Compare(b.Kind, a.Kind), strings.Compare(a.Target, b.Target)) })
	return all
}
