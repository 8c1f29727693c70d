package source

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Suppose a commit removes people.d/ann, and a node still has an old copy. The apply must not fail, because it also takes Ann off the
// rota. But she can still log in, so the applied source remembers the removal for as long as there is a copy.
//
// A node's folder remembers nothing: people remove a file there when it has moved to git, or to end a conflict.

// RemovedPeople returns Logins.Removed for the next version of an applied source. Stored is nil if the source is new.
func RemovedPeople(stored, next *events.Contribution, others []events.Contribution) map[string]time.Time {
	if stored == nil {
		return nil
	}
	removed := map[string]time.Time{}
	maps.Copy(removed, stored.Logins.Removed)
	for _, p := range stored.Logins.People {
		removed[p.Name] = next.Time
	}
	for name := range removed {
		hasFile := func(c events.Contribution) bool {
			_, found := c.Logins.Person(name)
			return found
		}
		if hasFile(*next) || !slices.ContainsFunc(others, hasFile) {
			delete(removed, name)
		}
	}
	if len(removed) == 0 {
		return nil
	}
	return removed
}

// Leaver is a person whom an apply has removed, and who can still log in.
type Leaver struct {
	confdir.Problem
	Removed time.Time
}

// Leavers returns the people who are in force only by a copy from before their removal.
func Leavers(c events.Catalog) (all []Leaver) {
	for _, p := range c.Logins.People {
		removed, wasRemoved := c.Logins.Removed[p.Name]
		if !wasRemoved || p.Edited.After(removed) {
			continue
		}
		all = append(all, Leaver{
			Removed: removed,
			File:    confdir.PersonFile(p.Name),
			Message: fmt.Sprintf("an apply has removed this file, but %s has a copy, so %s can still log in", p.From, p.Name),
			Remedy:  "remove that copy, too; to keep it, edit it",
		})
	}
	return all
}

// LeaverFlaws returns the problems of Leavers.
func LeaverFlaws(c events.Catalog) (all confdir.Problems) {
	for _, l := range Leavers(c) {
		all = append(all, l.Problem)
	}
	return all
}
