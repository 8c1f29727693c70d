package view

import (
	"maps"
	"slices"

	"github.com/dmonitor/dmonitor/internal/key"
)

// listKeys says which cluster key the subscribers of each status page need.
type listKeys struct {
	byPage map[string]string
	err    error
}

// findOld reports the lists that need a later line of cluster.key. No file has a copy of a list, so it also reports that it doesn't know.
func (l listKeys) findOld(ring *key.Ring) (found []Finding) {
	if l.err != nil {
		return []Finding{{
			What: "KEY", Later: true, Text: "keep the old line in cluster.key: it is unknown whether the subscribers of a status page need that key",
			Remedy: "run dmonitor status again when all nodes are up",
		}}
	}
	for _, page := range slices.Sorted(maps.Keys(l.byPage)) {
		if slices.Index(ring.IDs(), l.byPage[page]) > 0 {
			found = append(found, Finding{
				What: "KEY", Later: true, Remedy: newKeyFirst,
				Text: "keep the old line in cluster.key: the subscribers of the status page " + page + " are encrypted with that key",
			})
		}
	}
	return found
}
