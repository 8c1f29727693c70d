package board

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// BlindCheck is a check that too few sites can judge.
type BlindCheck struct {
	events.Check
	Able  int      `json:"able"`
	Agree int      `json:"agree"`
	Why   []string `json:"why"` // why the other nodes can't judge it; each sentence begins with a node
}

// BlindChecks lists the checks that too few sites can judge, by name. It includes those that are down, and all of them if no node is up.
func (b *Board) BlindChecks(now time.Time) []BlindCheck {
	return b.blindChecks(now, len(b.catalog.Checks))
}

// blindChecks is BlindChecks, but says why only for the first ones. If a node is gone, all checks may be blind.
func (b *Board) blindChecks(now time.Time, explained int) []BlindCheck {
	all, able, up := []BlindCheck{}, b.ableSites(now), b.up(now)
	for c, def := range b.catalog.Checks {
		n := 0
		if len(up) > 0 {
			n = able(&def)
		}
		if n < def.Agree {
			all = append(all, BlindCheck{Check: c, Able: n, Agree: def.Agree})
		}
	}
	slices.SortFunc(all, func(a, b BlindCheck) int { return a.Compare(b.Check) })
	for i := range min(explained, len(all)) {
		def := b.catalog.Checks[all[i].Check]
		all[i].Why = b.obstacles(&def, up)
	}
	return all
}

// obstacles says of each node that should run a check why it can't judge it, sorted by node.
func (b *Board) obstacles(def *events.Definition, up map[string]bool) []string {
	latest := map[string]lastResult{}
	for name := range up {
		latest[name] = lastResult{}
	}
	for _, r := range b.results[def.Check] {
		latest[r.node] = r
	}
	why := []string{}
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		r, lacks := latest[name], def.Lacks(b.nodes[name].Plugins)
		switch {
		case !def.LooksFrom(name):
		case !up[name]:
			why = append(why, name+" is down")
		case lacks != "":
			why = append(why, name+" has no check_"+lacks+" it can run")
		case events.Undecided(r.status, r.output):
			first, _, _ := strings.Cut(r.output, "\n")
			why = append(why, name+" "+alike.Reports(r.status, first))
		}
	}
	return why
}
