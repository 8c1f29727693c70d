package cause

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// onlyNode is what sentences call a node that has no others: "dmonitor is refused on port 443."
const onlyNode = "dmonitor"

// locateAlone is Locate for the only node. All rules then see it under the name onlyNode.
func locateAlone(e Evidence) Finding {
	name := e.Alone
	e.Alone = ""
	e.Votes = renamed(e.Votes, name, onlyNode, func(v *events.NodeVote) *string { return &v.Node })
	e.Tried = renamed(e.Tried, name, onlyNode, func(t *Tried) *string { return &t.Node })
	e.Traces = renamed(e.Traces, name, onlyNode, func(t *events.Trace) *string { return &t.Node })
	ofResult := func(r *Result) *string { return &r.Node }
	e.Results = renamed(e.Results, name, onlyNode, ofResult)
	found := Locate(e)
	found.Keep = renamed(found.Keep, onlyNode, name, ofResult)
	return found
}

// renamed returns a copy of a list in which a node has another name.
func renamed[T any](all []T, from, to string, nodeOf func(*T) *string) []T {
	all = slices.Clone(all)
	for i := range all {
		if node := nodeOf(&all[i]); *node == from {
			*node = to
		}
	}
	return all
}
