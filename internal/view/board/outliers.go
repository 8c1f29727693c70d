package board

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/outlier"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Passing sets how many checks each node passes, for a board that has only some of the checks; nil: unknown.
func (b *Board) Passing(byNode map[string]int) { b.passing = byNode }

// Outliers returns the nodes that fail most of their checks while other nodes pass them.
func (b *Board) Outliers(o *Overview) outlier.Nodes {
	failures := outlier.Failures{}
	for _, c := range o.Suspected {
		failures.Add(c.Check, c.Votes)
	}
	return failures.Outliers(func(node string) int { return b.passedBy(node, o.Now) })
}

func (b *Board) passedBy(node string, now time.Time) int {
	if b.passing != nil {
		return b.passing[node]
	}
	passed := b.others[events.StateOK] // An arbiter of format 8 doesn't say who runs these, so they count for each node.
	for c, def := range b.catalog.Checks {
		for _, r := range b.results[c] {
			if r.node == node && outlier.Passes(&def, node, r.status, now.Sub(r.at)) {
				passed++
			}
		}
	}
	return passed
}
