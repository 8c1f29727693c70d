package board

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// open returns the checks that are down.
func (b *Board) open() map[events.Check]bool {
	open := map[events.Check]bool{}
	for _, s := range b.spans {
		if s.Closed.IsZero() && !s.Opened.IsZero() {
			open[s.Check] = true
		}
	}
	return open
}

// ableSites returns a function that counts the sites that can judge a check now. As for the arbiter, a site needs a node that is up,
// runs the check, has its plugin, and whose latest result was not "unknown". If no node is up, the page shows the last known state, so
// the function assumes that enough sites can judge the check. So it does if a node can that decides alone without its probers.
func (b *Board) ableSites(now time.Time) func(*events.Definition) int {
	up := b.Present(now)
	isUp := b.up(now)
	open := b.open()
	sites := make([]string, 0, len(up)) // reused for each check
	return func(def *events.Definition) int {
		if len(up) == 0 {
			return def.Agree
		}
		sites = sites[:0]
		can := func(i int) bool {
			return def.Lacks(up[i].Plugins) == "" && def.LooksFrom(up[i].Node) && b.couldJudge(def, up[i].Node, isUp)
		}
		if def.Sites > 0 && !slices.ContainsFunc(def.Chosen(up, nil), can) {
			return 0 // Nobody would notice that it is down.
		}
		canRun := func(node string) bool {
			i := slices.IndexFunc(up, func(p events.Presence) bool { return p.Node == node })
			return i >= 0 && can(i)
		}
		decidesAlone := def.Needs(canRun) < def.Agree
		if decidesAlone && (open[def.Check] || !b.isDisputed(def)) {
			return def.Agree
		}
		for i := range up {
			n := &up[i]
			if !slices.Contains(sites, n.Site) && can(i) {
				sites = append(sites, n.Site)
			}
		}
		return len(sites)
	}
}

// isDisputed reports whether a check is down for its node, but was last up for a remote prober. The node doesn't decide that alone.
func (b *Board) isDisputed(def *events.Definition) bool {
	has := func(ofNode bool, vote events.Vote) bool {
		return slices.ContainsFunc(b.results[def.Check], func(r lastResult) bool {
			return slices.Contains(def.Fallback, r.node) == ofNode && r.status.Vote() == vote
		})
	}
	return has(true, events.Down) && has(false, events.Up)
}

// couldJudge reports whether a node's latest result for a check, if there is one, was up or down, and counts.
func (b *Board) couldJudge(def *events.Definition, node string, up map[string]bool) bool {
	results := b.results[def.Check]
	for i := range results {
		if results[i].node == node {
			return !events.Undecided(results[i].status, results[i].output) && !b.lacksInsider(def, &results[i], up)
		}
	}
	return true
}
