package editor

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Action is what a person does to many checks at once.
type Action string

// The actions. The last three have a value. An empty one brings back the default.
const (
	PauseAll      Action = "pause"
	ResumeAll     Action = "resume"
	DeleteAll     Action = "delete"
	SetInterval   Action = "interval"
	SetRecipients Action = "recipients"
	SetGroup      Action = "group"
)

// Selection sorts the checks that a search has found by what an action would do to them.
type Selection struct {
	Checks    []store.Check // it would change these
	Files     []*File
	Forbidden []events.Check
	Already   int // are paused already, or run already
}

// Select returns what a person has to confirm. It changes nothing.
func (e *Editor) Select(ctx context.Context, who access.Person, action Action, found []events.Check) (s Selection, err error) {
	if action == SetGroup {
		err = MayGroup(who)
	} else {
		err = who.May(access.Editor)
	}
	if err != nil {
		return s, err
	}
	cat, err := e.o.Bus.Catalog(ctx)
	if err != nil {
		return s, err
	}
	stored, err := e.byName(ctx)
	for _, name := range found {
		c, isStored := stored[name]
		isPaused := c.Pause != nil
		setsStoredGroup := action == SetGroup && isStored // The file can't name a group.
		switch file := fileOf(cat, name); {
		case file != nil && !setsStoredGroup:
			s.Files = append(s.Files, file)
		case !isStored: // Somebody has just deleted it.
		case !who.Can(access.Editor, name.Host), mayAffect(who, cat, name) != nil:
			s.Forbidden = append(s.Forbidden, name)
		case action == PauseAll && isPaused, action == ResumeAll && !isPaused:
			s.Already++
		default:
			s.Checks = append(s.Checks, c)
		}
	}
	return s, err
}

func (e *Editor) byName(ctx context.Context) (map[events.Check]store.Check, error) {
	all, err := e.List(ctx)
	stored := map[events.Check]store.Check{}
	for _, c := range all {
		stored[c.Definition.Check] = c
	}
	return stored, err
}

// Confirmed is a check as a person has seen it in a Selection.
type Confirmed struct {
	events.Check
	Revision string
}

// Apply carries out an action on exactly these checks. If one of them is refused, for example because somebody has edited it since, Apply
// changes none. Only an edit during the call, or an error, can leave some changed and others not.
func (e *Editor) Apply(ctx context.Context, who access.Person, action Action, value string, checks []Confirmed) (done, refused []Result, err error) {
	stored, err := e.byName(ctx)
	if err != nil {
		return nil, nil, err
	}
	if action == SetGroup {
		cat, err := e.o.Bus.Catalog(ctx)
		if err != nil {
			return nil, nil, err
		}
		if refused = vetPages(cat, checks, value); len(refused) > 0 {
			return nil, refused, nil
		}
	}
	var changes []Change
	for _, c := range checks {
		change, err := e.changeOf(action, value, c, stored[c.Check])
		if err != nil {
			refused = append(refused, Result{Name: c.Check, Refused: err})
		}
		changes = append(changes, change)
	}
	isRefused := func(r Result) bool { return r.Refused != nil }
	tried, err := e.Many(ctx, who, changes, true)
	refused = append(refused, slices.DeleteFunc(tried, func(r Result) bool { return !isRefused(r) })...)
	if err != nil || len(refused) > 0 {
		return nil, refused, err
	}
	results, err := e.Many(ctx, who, changes, false)
	for _, r := range results {
		if isRefused(r) {
			refused = append(refused, r)
		} else {
			done = append(done, r)
		}
	}
	return done, refused, err
}

// vetPages refuses to move all hosts out of a group that a status page shows, unless that page shows their new group, too. Somebody who renames
// a group would blank her customer's page.
func vetPages(cat events.Catalog, checks []Confirmed, group string) (refused []Result) {
	moves := map[string]bool{}
	for _, c := range checks {
		moves[strings.ToLower(c.Host)] = true
	}
	for _, page := range cat.Pages {
		shown := groupsOn(page)
		for _, old := range shown {
			left := maps.Clone(cat.Groups[old])
			maps.DeleteFunc(left, func(host string, _ bool) bool { return moves[host] && cat.Joined.Has(old, host) })
			isEmptied := len(left) == 0 && len(cat.Groups[old]) > 0
			if isEmptied && !slices.Contains(shown, group) {
				why := refusal.Newf(refusal.Conflict, "the status page %q shows @%s, which would have no hosts; first name their new group in %s/%s/page, or remove that page",
					page.Title, old, confdir.StatusDir, page.Name)
				return []Result{{Name: checks[0].Check, Refused: why}}
			}
		}
	}
	return nil
}

// groupsOn returns the groups that a page's components name.
func groupsOn(page events.StatusPage) (all []string) {
	for _, c := range page.Components {
		for _, pattern := range c.Checks {
			hosts, _, _ := strings.Cut(pattern, "/")
			if group := events.GroupOf(hosts); group != "" {
				all = append(all, group)
			}
		}
	}
	return all
}

// changeOf returns what an action does to one check.
func (e *Editor) changeOf(action Action, value string, c Confirmed, stored store.Check) (change Change, err error) {
	change = Change{Check: c.Check, Match: c.Revision}
	text := stored.Text
	switch action {
	case PauseAll, ResumeAll:
		change.Paused = new(action == PauseAll)
	case DeleteAll:
		change.Delete = true
	case SetGroup:
		change.Group = &value
	case SetInterval:
		text, err = e.withSetting(c.Check, text, "interval", Form{Interval: value}.File())
	case SetRecipients:
		text, err = e.withSetting(c.Check, text, "recipients", Form{Recipients: value}.File())
	default:
		err = refusal.Newf(refusal.Invalid, "there is no action %q", action)
	}
	if err == nil && stored.Exists() && text != stored.Text {
		change.Text = &text
	}
	return change, err
}
