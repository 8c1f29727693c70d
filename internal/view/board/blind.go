package board

import (
	"cmp"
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

	Down   []string `json:"down,omitempty"`   // the nodes that report DOWN all the same
	Output string   `json:"output,omitempty"` // of one of them

	obstacles []events.Obstacle // from which Why is made
}

// With returns the check with the reasons why it is blind.
func (b BlindCheck) With(obstacles ...events.Obstacle) BlindCheck {
	b.obstacles = slices.Clone(obstacles)
	b.Why = []string{}
	for _, o := range obstacles {
		b.Why = append(b.Why, alike.Obstacle(o))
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
	all, judge, up := []BlindCheck{}, b.Judgements(now), b.up(now)
	for c, def := range b.catalog.Checks {
		if j := judge(c); j.TooFew() {
			all = append(all, b.withFailure(BlindCheck{Check: c, Able: len(j.Able), Agree: j.Needed}, &def, up))
		}
	}
	slices.SortFunc(all, func(a, b BlindCheck) int { return cmp.Or(len(b.Down)-len(a.Down), a.Compare(b.Check)) })
	for i := range min(explained, len(all)) {
		all[i] = all[i].With(judge(all[i].Check).Obstacles...)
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
