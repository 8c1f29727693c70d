package board

import (
	"cmp"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// As for the arbiter, a site that has never reached a private host says nothing about it while another site has (package reach).

// Insiders records that nodes have reached a check's host. Their latest results may not show that.
func (b *Board) Insiders(c events.Check, nodes []string) {
	for i, r := range b.results[c] {
		if slices.Contains(nodes, r.node) {
			b.results[c][i].reach.Reached = true
		}
	}
}

// isOverruled reports whether a result is an outsider's, and another site has reached the host.
func (b *Board) isOverruled(def *events.Definition, r *lastResult) (overruled bool) {
	if !r.reach.Silent {
		return false
	}
	for _, other := range b.results[def.Check] {
		if !other.reach.Reached || !def.LooksFrom(other.node) {
			continue
		}
		if b.siteOf(other.node) == b.siteOf(r.node) {
			return false
		}
		overruled = true
	}
	return overruled
}

// lacksInsider reports whether a result is overruled, and no node that has reached the host can judge the check now.
func (b *Board) lacksInsider(def *events.Definition, r *lastResult, up map[string]bool) bool {
	return b.isOverruled(def, r) && !slices.ContainsFunc(b.results[def.Check], func(in lastResult) bool {
		runs := up[in.node] && def.LooksFrom(in.node)
		return in.reach.Reached && runs && !events.Undecided(in.status, in.output)
	})
}

func (b *Board) siteOf(node string) string { return cmp.Or(b.nodes[node].Site, node) }
