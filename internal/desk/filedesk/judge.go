package filedesk

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// reading is what a folder means among the other sources.
type reading struct {
	own       events.Contribution // what the node would publish
	published time.Time           // when it last did
	others    []events.Contribution
	catalog   events.Catalog
	mistakes  confdir.Problems
	notes     []string
}

// ownIn returns what the node has published, and the other sources.
func (d *Desk) ownIn(sources []events.Contribution) (own events.Contribution, others []events.Contribution) {
	own.Node = d.Node.Name
	for _, c := range sources {
		if c.Node == d.Node.Name {
			own = c
		} else {
			others = append(others, c)
		}
	}
	return own, others
}

// read judges a folder as the node would. A file with a mistake, and a program that lists hosts, keep the content that is in force.
func (d *Desk) read(fsys fs.FS, sources []events.Contribution) (reading, error) {
	stored, others := d.ownIn(sources)
	snapshot, mistakes := confdir.Read(fsys, d.Node.ForFiles())
	own, err := source.Compile(source.Folder{
		Name: stored.Node, Source: stored.Source, Snapshot: snapshot, Problems: mistakes, Before: confdir.Stored(stored), Stored: &stored,
	}, source.SpellingIn(events.Merge(sources)), source.Secrets{Node: stored.Node, Key: d.Key}, d.Now())
	if err != nil {
		return reading{}, refusal.Newf(refusal.Invalid, "the folder can't be put in force: %v", err)
	}
	r := reading{own: own, published: stored.Time, others: others, catalog: events.Merge(append(others, own))}
	r.mistakes = slices.Concat(mistakes, snapshot.ParentProblems(), snapshot.Circles(), source.MissingRecipients(fsys, snapshot, r.catalog))
	if d.Vet != nil {
		mistakes, r.notes = d.Vet(d.Node, snapshot.ExpandParents(), r.catalog, d.Key())
		source.AddSettingLines(fsys, mistakes)
		r.mistakes = append(r.mistakes, mistakes...)
	}
	return r, nil
}

// about returns the mistakes of one file, and what else can never work in it.
func (r reading) about(name string) (mistakes confdir.Problems, notes []string) {
	for _, p := range r.mistakes {
		if p.File == name {
			mistakes = append(mistakes, p)
		}
	}
	if host := r.hostWithoutChecks(name); host != "" {
		notes = append(notes, "no check has the host "+host)
	}
	if used := r.overriders()[keyOf(name)]; used != "" {
		notes = append(notes, "this file isn't in force, because the copy on "+used+" is newer")
	}
	all := slices.Clone(r.notes)
	for _, p := range confdir.Flaws(r.catalog, nil, 0) {
		all = append(all, p.String())
	}
	for _, note := range all {
		if text, ok := strings.CutPrefix(note, name+":"); ok {
			notes = append(notes, strings.TrimSpace(strings.TrimLeft(text, "0123456789:"))) // without its line
		}
	}
	return mistakes, notes
}

// hostWithoutChecks returns the host of a maintenance file if it has no check, as after a typo; otherwise "".
func (r reading) hostWithoutChecks(name string) string {
	if isWindow, _ := path.Match(confdir.HostsDir+"/*/"+confdir.MaintenanceFile, name); !isWindow {
		return ""
	}
	if host := path.Base(path.Dir(name)); len(r.catalog.Matching(host))+len(r.catalog.PausedMatching(host)) == 0 {
		return host
	}
	return ""
}

// judge returns a refusal unless a person may turn one folder into another.
func (d *Desk) judge(ctx context.Context, who access.Person, c Change, before, after reading) error {
	if added := addedMistakes(before.mistakes, after.mistakes); len(added) > 0 {
		return mistakesError{refusal.Newf(refusal.Invalid, "the change has %s", events.Count(len(added), "mistake")), added}
	}
	if !who.StaysAdminIn(after.catalog) { // Another admin's file doesn't prove that anybody else can log in.
		return refusal.New(refusal.Conflict, "this would lock you out; only another admin can take your role or your login away")
	}
	if name := customer.NameIn(c.Host); d.isTaken(name, after.catalog) && !d.isTaken(name, before.catalog) {
		return refusal.Newf(refusal.Conflict, "this would lock you out: a status page would replace the web page at %s; "+
			"remove the status page's url, or give it another host name", name)
	}
	warnings, err := d.damage(ctx, before, after)
	if err != nil {
		return err
	}
	warnings = slices.Concat(warnings, overridden(before.catalog, after.catalog), movedPage(before.catalog.Cluster, after.catalog.Cluster))
	if copies := after.stillWith(c); copies != "" {
		warnings = append(warnings, "the file is also on "+copies+", so it stays in force until you delete it there, too")
	}
	if slices.ContainsFunc(warnings, func(w string) bool { return !slices.Contains(c.Confirmed, w) }) {
		return &refusal.Error{Reason: refusal.Unconfirmed, Text: "this change needs your confirmation", Warnings: warnings}
	}
	return nil
}

// isTaken reports whether a status page answers at a host name instead of the web page.
func (d *Desk) isTaken(name string, c events.Catalog) bool {
	page := cmp.Or(d.Page, cmp.Or(c.Cluster, &events.Cluster{}).URL)
	if name == "" || customer.ForOperators(name, page) {
		return false
	}
	return slices.ContainsFunc(c.Pages, func(p events.StatusPage) bool { return customer.OwnName(&p) == name })
}

// addedMistakes returns the mistakes that are new. One that has only moved to another line isn't.
func addedMistakes(before, after confdir.Problems) (added confdir.Problems) {
	type mistake struct{ file, message string }
	old := map[mistake]bool{}
	for _, p := range before {
		old[mistake{p.File, p.Message}] = true
	}
	for _, p := range after {
		if !old[mistake{p.File, p.Message}] {
			added = append(added, p)
		}
	}
	return added
}

// damage returns why dmonitor apply would want --yes.
func (d *Desk) damage(ctx context.Context, before, after reading) (texts []string, err error) {
	c := guard.Change{
		Before: before.catalog, After: after.catalog, Now: d.Now(),
		Replaced: &guard.Replaced{Source: "this folder", Checks: before.own.Checks, Next: after.own.Checks},
	}
	if c.Reported.Senders, err = source.ReportedSenders(ctx, d.Bus, &before.own); err != nil {
		return nil, err
	}
	if jobs := guard.JobsAtRisk(c.Before, c.After); len(jobs) > 0 { // That is rare, and the history of all jobs is large.
		if c.Reported.Jobs, err = store.NewBeats(d.Bus).Reported(ctx, jobs); err != nil {
			return nil, err
		}
	}
	for _, damage := range guard.Judge(c) {
		texts = append(texts, damage.Text)
	}
	return texts, nil
}

// overridden returns a warning for each file of another source that a change overrides, such as cluster.yaml in git.
func overridden(before, after events.Catalog) (warnings []string) {
	old := change.Conflicts(before)
	for _, c := range change.Conflicts(after) {
		if !slices.Contains(old, c) && len(warnings) < mostOverridden {
			warnings = append(warnings, c.File+": "+c.Text())
		}
	}
	return warnings
}

// mostOverridden limits these warnings. A group's file may override thousands of checks.
const mostOverridden = 5

// movedPage returns a warning if the web page gets another address, or begins or stops to use HTTPS.
func movedPage(before, after *events.Cluster) []string {
	was, is := cmp.Or(before, &events.Cluster{}), cmp.Or(after, &events.Cluster{})
	losesURL := was.URL != "" && was.URL != is.URL
	keepsHTTPS := (was.HTTPS == nil) == (is.HTTPS == nil) && (is.HTTPS == nil || is.HTTPS.HTTPSPort == was.HTTPS.HTTPSPort)
	if !losesURL && keepsHTTPS {
		return nil
	}
	return []string{"this changes how people reach the web page; a mistake in url or https can lock you out, and cron jobs may use the old address"}
}

// mistakesError is the refusal of a change that adds mistakes.
type mistakesError struct {
	refusal  *refusal.Error
	mistakes confdir.Problems
}

func (e mistakesError) Error() string { return e.refusal.Error() }
func (e mistakesError) Unwrap() error { return e.refusal }

// MistakesIn returns the mistakes for which a change was refused. They may be in other files.
func MistakesIn(err error) confdir.Problems {
	e, _ := errors.AsType[mistakesError](err)
	return e.mistakes
}
