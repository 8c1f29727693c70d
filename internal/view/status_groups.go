package view

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// emptyGroups returns a note for each group whose complete list has no hosts. That is no problem: a group of previews is often empty.
func emptyGroups(cat *events.Catalog) []string {
	notes := []string{}
	for _, l := range cat.Lists {
		if !l.Complete.IsZero() && len(cat.Groups[l.Group]) == 0 {
			notes = append(notes, "the group "+l.Group+" has no hosts: its program lists none, so nothing is checked for it")
		}
	}
	return slices.Compact(notes)
}
