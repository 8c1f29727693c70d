package digest

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// conflictLasts is how long a conflict is no news: somebody may be copying an edit to the other sources.
	conflictLasts = time.Hour
	// mostConflicts bounds the record and the digest. A folder that is copied to a second source may differ in thousands of files.
	mostConflicts = 20
)

// Conflicts is the first files about which two sources differ.
type Conflicts struct {
	Since map[string]time.Time // when each began, by a key; all mailers share this
	first []change.Conflict
	more  int // how many are left out
}

// ConflictsIn returns the conflicts of a configuration. Known is Since from the last time; other conflicts begin now.
func ConflictsIn(c events.Catalog, known map[string]time.Time, now time.Time) Conflicts {
	all := change.Conflicts(c)
	first := all[:min(len(all), mostConflicts)]
	since := make(map[string]time.Time, len(first))
	for _, one := range first {
		began, isKnown := known[conflictKey(one)]
		if !isKnown || began.After(now.Add(clocksDiffer)) {
			began = now.UTC().Truncate(time.Millisecond)
		}
		since[conflictKey(one)] = began
	}
	return Conflicts{Since: since, first: first, more: len(all) - len(first)}
}

// conflictKey stays the same if an edit makes the other copy count.
func conflictKey(c change.Conflict) string {
	return fmt.Sprintf("conflict %s %s %s", c.File, min(c.Used, c.Other), max(c.Used, c.Other))
}

// Lasting returns a warning for each conflict that has lasted, and when the next one will have; zero: none will.
func (c Conflicts) Lasting(now time.Time) (all []Finding, next time.Time) {
	for _, one := range c.first {
		since := c.Since[conflictKey(one)]
		noted := since.Add(conflictLasts)
		if noted.After(now) {
			next = moment.Sooner(next, noted)
			continue
		}
		remedy := one.Remedy()
		if c.more > 0 {
			remedy += fmt.Sprintf("; dmonitor status --json lists all %d conflicts", len(c.first)+c.more)
		}
		all = append(all, Own(conflictKey(one), "conflict in "+one.File+": "+one.Text(), remedy, since, noted))
	}
	return all, next
}
