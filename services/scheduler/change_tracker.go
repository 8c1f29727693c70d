package scheduler

import (
	"maps"
	"slices"
)

// changeTracker remembers the current problems, so that each is logged once, and again if it comes back.
type changeTracker struct{ known map[string]bool }

// update stores the current problems. It returns those that are new and those that are gone, both sorted.
func (o *changeTracker) update(now []string) (fresh, gone []string) {
	set := map[string]bool{}
	for _, s := range now {
		set[s] = true
		if !o.known[s] {
			fresh = append(fresh, s)
		}
	}
	for _, s := range slices.Sorted(maps.Keys(o.known)) {
		if !set[s] {
			gone = append(gone, s)
		}
	}
	o.known = set
	slices.Sort(fresh)
	return slices.Compact(fresh), gone
}
