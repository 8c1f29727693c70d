package board

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/outlier"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Outliers returns the nodes that fail most of their checks while other nodes pass them. The board must have all checks.
func (b *Board) Outliers(o *Overview) outlier.Nodes {
	up := b.up(o.Now)
	if len(up) < 2 {
		return nil
	}
	tally, judge := outlier.Tally{}, b.Judgements(o.Now)
	var results []outlier.Result
	for c, def := range b.catalog.Checks {
		results = results[:0]
		j := judge(c)
		for _, r := range b.results[c] {
			if up[r.node] && j.State != events.StateDown && !slices.Contains(j.Outsiders, r.node) {
				results = append(results, outlier.Result{Node: r.node, Status: r.status, Output: r.output, Age: o.Now.Sub(r.at)})
			}
		}
		tally.Add(&def, results)
	}
	return tally.Outliers()
}
