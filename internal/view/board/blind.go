package board

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/reach"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// BlindCheck is a check that too few sites can judge.
type BlindCheck struct {
	events.Check
	Able  int      `json:"able"`
	Agree int      `json:"agree"`
	Why   []string `json:"why"` // why the other nodes can't judge it; each sentence begins with a node

	Down   []string `json:"down,omitempty"`   // the nodes that report DOWN all the same
	Output string   `json:"output,omitempty"` // of one of them

	obstacles []Obstacle // from which Why is made
}

// Obstacle is why one node can't judge a check.
type Obstacle struct {
	node      string
	one, many string // the rest of a sentence about this node, and about several with the same obstacle
	code      troublecode.Code
}

// NodeDown is the obstacle of a node that is down.
func NodeDown(node string) Obstacle { return Obstacle{node, "is down", "are down", troublecode.Plain} }

const offRemedy = " (restore it again with the key, or write the check again)"

// NoPlugin is the obstacle of a node that lacks a plugin.
func NoPlugin(node, plugin string) Obstacle {
	if plugin == sent.OffPlugin {
		return Obstacle{node, "leaves it " + sent.WhyOff + offRemedy, "leave it " + sent.WhyOff + offRemedy, troublecode.Plain}
	}
	return Obstacle{node, "has no check_" + plugin + " it can run", "have no check_" + plugin + " they can run", troublecode.Plain}
}

// NoVote is the obstacle of a node whose latest result is undecided.
func NoVote(node string, status events.Status, output string) Obstacle {
	first, _, _ := strings.Cut(output, "\n")
	what := alike.Reported(status, first)
	return Obstacle{node, "reports " + what, "report " + what, troublecode.OfResult(status, output)}
}

// With returns the check with the reasons why it is blind.
func (b BlindCheck) With(obstacles ...Obstacle) BlindCheck {
	b.obstacles = obstacles
	b.Why = []string{}
	for _, o := range obstacles {
		b.Why = append(b.Why, o.node+" "+o.one)
	}
	return b
}

// BlindChecks lists the checks that too few sites can judge: first those that nodes report DOWN, then by name. It includes those with an
// outage, and all of them if no node is up.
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
			all = append(all, b.withFailure(BlindCheck{Check: c, Able: n, Agree: def.Agree}, &def, up))
		}
	}
	slices.SortFunc(all, func(a, b BlindCheck) int { return cmp.Or(len(b.Down)-len(a.Down), a.Compare(b.Check)) })
	for i := range min(explained, len(all)) {
		def := b.catalog.Checks[all[i].Check]
		all[i] = all[i].With(b.obstacles(&def, up)...)
	}
	return all
}

// withFailure adds what the nodes that are up report DOWN.
func (b *Board) withFailure(c BlindCheck, def *events.Definition, up map[string]bool) BlindCheck {
	for _, r := range b.results[c.Check] {
		counts := up[r.node] && def.LooksFrom(r.node)
		if counts && r.status.Vote() == events.Down {
			c.Down = append(c.Down, r.node)
			c.Output, _, _ = strings.Cut(r.output, "\n")
		}
	}
	slices.Sort(c.Down)
	return c
}

// obstacles says of each node that should run a check why it can't judge it, sorted by node.
func (b *Board) obstacles(def *events.Definition, up map[string]bool) (why []Obstacle) {
	latest := map[string]lastResult{}
	for name := range up {
		latest[name] = lastResult{}
	}
	for _, r := range b.results[def.Check] {
		latest[r.node] = r
	}
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		r, lacks := latest[name], def.Lacks(b.nodes[name].Plugins)
		switch {
		case !def.LooksFrom(name):
		case !up[name]:
			why = append(why, NodeDown(name))
		case lacks != "":
			why = append(why, NoPlugin(name, lacks))
		case events.Undecided(r.status, r.output):
			why = append(why, NoVote(name, r.status, r.output))
		case b.lacksInsider(def, &r, up):
			why = append(why, Obstacle{name, reach.Never, reach.NeverMany, troublecode.Plain})
		}
	}
	return why
}
