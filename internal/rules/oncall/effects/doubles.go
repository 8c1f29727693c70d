package effects

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Double is a time in which somebody is on call in two rotas for the same checks. An outage that she misses has no second level then.
type Double struct {
	Rotas       [2]string
	People      []string
	From, Until time.Time // Until is zero if it doesn't end
	Zone        *time.Location
}

// String returns the warning.
func (d Double) String() string {
	return fmt.Sprintf("%s would be on call in both %s and %s from %s, and these rotas are for the same checks",
		oncall.Names(d.People), d.Rotas[0], d.Rotas[1], Between(d.From, d.Until, d.Zone))
}

// Doubles returns the doubles that the change brings about, by their rotas and then by time.
func (c Comparison) Doubles() []Double {
	if len(c.After.Rotas) < 2 {
		return nil
	}
	return c.DoublesAmong(c.Before.Peers(), c.After.Peers())
}

// DoublesAmong is Doubles for a caller that knows the peers before and after the change.
func (c Comparison) DoublesAmong(before, after map[string][]string) (all []Double) {
	for _, one := range slices.Sorted(maps.Keys(after)) {
		for _, other := range after[one] {
			if one < other {
				all = append(all, c.doublesIn(one, other, slices.Contains(before[one], other))...)
			}
		}
	}
	return all
}

func (c Comparison) doublesIn(one, other string, werePeers bool) (all []Double) {
	a, b := c.After.Rotas[one], c.After.Rotas[other]
	var oldA, oldB events.Rota
	if werePeers {
		oldA, oldB = c.Before.Rotas[one], c.Before.Rotas[other]
	}
	unchanged := sameTurns(oldA, a) && sameTurns(oldB, b)
	if unchanged || len(c.common(a.Everybody(), b.Everybody())) == 0 {
		return nil
	}
	for d := range c.differences(c.inBoth(&oldA, &oldB), c.inBoth(&a, &b)) {
		if people := c.without(d.Is, d.Was); len(people) > 0 {
			all = append(all, Double{Rotas: [2]string{a.Name, b.Name}, People: people, From: d.From, Until: d.Until, Zone: a.Location()})
		}
	}
	return all
}

func (c Comparison) inBoth(a, b *events.Rota) duty {
	return func(at, end time.Time) ([]string, time.Time) {
		inA, until := onCall(a)(at, end)
		inB, until := onCall(b)(at, until)
		return c.common(inA, inB), until
	}
}

func (c Comparison) common(a, b []string) []string { return c.without(a, c.without(a, b)) }

// FirstDoubles returns a warning for each two rotas that have doubles, about the first of them.
func FirstDoubles(all []Double) (warnings []string) {
	for len(all) > 0 {
		n := slices.IndexFunc(all, func(d Double) bool { return d.Rotas != all[0].Rotas })
		if n < 0 {
			n = len(all)
		}
		warning := all[0].String()
		if n > 1 {
			warning += "; that happens again later"
		}
		warnings = append(warnings, warning)
		all = all[n:]
	}
	return warnings
}
