package apply

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// state is what the cluster has before an apply.
type state struct {
	sources []events.Contribution
	stored  *events.Contribution // under the name; nil: nothing
	history store.History        // settled
	files   []files.File         // of its newest version, without folders
	nodes   []nodes.Node
	outages []events.Check // the checks that had one, for the spelling of their hosts

	reported  guard.Reported
	unsettled bool // the stored history has a pending version
}

// draft is a folder, compiled as the next version of a source.
type draft struct {
	tree   tree
	counts FileCounts
	read   confdir.Snapshot
	next   events.Contribution // without its version
	before events.Catalog      // the configuration in force
}

// plan is what an apply would do.
type plan struct {
	Result
	*draft                     // nil if the folder is invalid, or the name is taken
	pingCommand string         // empty unless the folder lacks the secret ping
	jobsAtRisk  []events.Check // see guard.JobsAtRisk
}

// plan decides about a request. It writes nothing.
func (a Applier) plan(r Request, s state, now time.Time) plan {
	if why := taken(r.Name, s); why != "" {
		result := Refused(r, nil)
		result.Outcome, result.Error = Taken, why+"; choose another name for the source"
		return plan{Result: result}
	}
	if s.stored != nil && a.Node.Agree == events.DefaultAgree && slices.ContainsFunc(s.stored.Checks, hasAuto) {
		a.Node.AutoAgree = true // Another node has that default, and would give it to the checks again.
	}
	now = later(now, s)
	d, problems := a.draft(r, s, now)
	if d == nil {
		return plan{Result: Refused(r, problems)}
	}
	others := slices.DeleteFunc(slices.Clone(s.sources), func(c events.Contribution) bool { return c.Node == r.Name })
	d.next.Logins.Removed = source.RemovedPeople(s.stored, &d.next, others)
	sources := append(slices.Clone(others), d.next)
	after := events.Merge(sources)
	more, vetted := a.vet(d, after, source.AllSources, now)
	problems = slices.Concat(problems, source.MissingRecipients(d.tree, d.read, after), OnNodes(more, d.read.Cluster, after, s.nodes))
	if len(problems) > 0 {
		return plan{Result: Refused(r, problems)}
	}

	p, changes := plan{Refused(r, nil), d, pingCommand(&d.next, after), guard.JobsAtRisk(d.before, after)}, change.Between(d.before, after, now)
	p.Checks, p.Files, p.Changes, p.Defaults = len(d.next.Checks), d.counts, &changes, a.Node.shown()
	p.Conflicts = slices.DeleteFunc(change.Conflicts(after), func(c change.Conflict) bool { return c.Used != r.Name && c.Other != r.Name })
	p.OnlyOnNodes = source.OnlyOnNodes(sources)
	notes := slices.Concat(lockedOut(r, d.before, after), remaining(s.stored, d.next, others), flaws(d.before, after, d.tree, s.nodes, now), vetted)
	p.Notes = append(p.Notes, notes[:min(len(notes), mostNotes)]...)
	guarded := guard.Change{Before: d.before, After: after, Replaced: d.replaces(s.stored), Reported: s.reported, Now: now}
	p.Damage = append(p.Damage, guard.Judge(guarded)...)
	switch {
	case len(p.Damage) > 0 && !r.Yes:
		p.Outcome, p.Error = Unconfirmed, guard.Summary(p.Damage)
	case d.isInForce(s):
		p.Outcome = Unchanged
	default:
		p.Outcome = Applied
	}
	if s.stored == nil { // It may have been dropped.
		p.Files = FileCounts{Total: d.counts.Total, Added: d.counts.Total}
	}
	return p
}

func hasAuto(d events.Definition) bool { return d.AutoAgree }

// draft compiles a folder. The draft is nil if the problems leave nothing to go on with.
func (a Applier) draft(r Request, s state, now time.Time) (*draft, confdir.Problems) {
	all, counts := dated(r.Folder.files, s.files, now)
	t, before := treeOf(all), events.Merge(s.sources)
	read, problems := a.validate(r.Name, t, now)
	names := source.SpellingIn(before)
	names.Complete(read.Checks, slices.Values(s.outages))
	next, err := source.Compile(source.Folder{
		Name: r.Name, Source: events.Source{Kind: events.SourceApplied, By: r.By}, Snapshot: read, Stored: s.stored,
	}, names, source.Secrets{Node: r.Name, Key: a.Key}, now)
	if err != nil {
		return nil, append(problems, confdir.Problem{File: ".", Message: err.Error()})
	}
	return &draft{tree: t, counts: counts, read: read, next: next, before: before}, problems
}

// vet makes the checks of Applier.Vet, and those whose notes name a line.
func (a Applier) vet(d *draft, after events.Catalog, scope source.Scope, now time.Time) (problems confdir.Problems, notes []string) {
	unseen := source.UnseenMaintenance(d.tree, d.read, after, scope, now)
	if a.Vet == nil {
		return nil, unseen
	}
	problems, notes = a.Vet(a.Node, d.read.ExpandParents(), after, a.ring())
	source.AddSettingLines(d.tree, problems)
	return problems, append(notes, unseen...)
}

// replaces compares the draft with the source in force, for the guard. It returns nil if there is none.
func (d *draft) replaces(stored *events.Contribution) *guard.Replaced {
	if stored == nil {
		return nil
	}
	keepsNoFile := d.counts.Removed > 0 && d.counts.Added == d.counts.Total
	return &guard.Replaced{Source: d.next.Node, Checks: stored.Checks, Next: d.next.Checks, KeepsNoFile: keepsNoFile}
}

// isInForce reports whether the source has these files already, and they mean the same.
func (d *draft) isInForce(s state) bool {
	sameFiles := d.counts == FileCounts{Total: d.counts.Total}
	return sameFiles && s.stored != nil && s.stored.Source.Version == s.history.Newest().Number && same(*s.stored, d.next)
}

// validate reads a folder, and returns the problems that it has whatever the other sources are.
func (a Applier) validate(name string, t tree, now time.Time) (confdir.Snapshot, confdir.Problems) {
	read, problems := confdir.Read(t, a.Node.ForFiles())
	if len(problems) == 0 && read.Empty() {
		problems = confdir.Problems{{File: ".", Message: "has no file that dmonitor reads", Remedy: fmt.Sprintf(
			"name the folder that has %s; to remove the source: dmonitor config drop %s", confdir.HostsDir, name)}}
	}
	problems = slices.Concat(problems, read.ParentProblems(), read.Circles(), undated(read, t, now))
	if a.ring() == nil {
		problems = append(problems, needingKey(read)...)
	}
	return read, problems
}

// later returns the time of an apply. The newest edit wins, so it is after the last apply, even if that one had a clock that was ahead.
func later(now time.Time, s state) time.Time {
	now = now.UTC().Truncate(time.Millisecond)
	if last := s.history.Newest().Time; !now.After(last) {
		return last.Add(time.Millisecond)
	}
	return now
}

// dated gives each file the time of the apply that last changed it.
func dated(fresh, before []files.File, now time.Time) (all []files.File, counts FileCounts) {
	was := make(map[string]*files.File, len(before))
	for i := range before {
		was[before[i].Path] = &before[i]
	}
	all, counts.Total = slices.Clone(fresh), len(fresh)
	for i := range all {
		f := &all[i]
		switch old := was[f.Path]; {
		case old == nil:
			f.Time, counts.Added = now, counts.Added+1
		case !bytes.Equal(old.Data, f.Data):
			f.Time, counts.Changed = now, counts.Changed+1
		default:
			f.Time = old.Time
		}
	}
	counts.Removed = len(before) - (counts.Total - counts.Added)
	return all, counts
}

// same reports whether two contributions differ only in who has applied them, and when.
func same(stored, next events.Contribution) bool {
	stored.Source = next.Source
	stored.Logins.Removed = next.Logins.Removed // It follows from the other sources.
	source.SortByHost(&stored)
	return source.SameContent(stored, next)
}
