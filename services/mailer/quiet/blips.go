package quiet

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Suppose a gateway with `for: 2m` is down for 10 s every four minutes, and a host behind it, which is checked every five, dies. Nobody hears
// of the gateway, and it never flaps. If each of its recoveries granted the host one more run, nobody would ever hear of the host either.

// excusedUntil returns until when the outages of a check's parents explain its own. From then on it gets one more run, and its `for`.
// Outages of the parents that nobody has heard of explain no more than the check's own `for`.
func (b *Book) excusedUntil(c events.Check, x *outage) time.Time {
	until := x.opened.Add(b.forOf(c))
	for _, parent := range b.mayCover(c) {
		for _, p := range b.checks[parent] {
			if p.excuses(x, b.forOf(parent)) {
				until = moment.Later(until, p.closed)
			}
		}
	}
	return until
}

// excuses reports whether a parent's outage explains that of a child up to its own end. The arbiters' second opinion has the same rule.
func (x *outage) excuses(child *outage, ownFor time.Duration) bool {
	if !x.informed().IsZero() || x.acknowledge.ID != "" {
		return true
	}
	if x.hasWaited() {
		return false
	}
	// A gateway that blips with its own parent is suppressed by that one, and not by its `for`.
	if x.withheld.Cause == events.ByParent && x.closed.Sub(x.opened) < ownFor {
		return false
	}
	// Somebody has silenced the parent, say, and restarts it a few times.
	return x.opened.Before(child.opened.Add(SteadyAfter)) || x.closed.Sub(x.opened) >= SteadyAfter
}

// stillWaits reports whether the latest outage of a check is waiting because of `for`.
func (b *Book) stillWaits(c events.Check, at time.Time) bool {
	x := b.last(c)
	if x == nil {
		return false
	}
	_, waits := b.byFor(c, x, at)
	return waits
}

// parentHasBlipped reports whether a parent with `for` has recovered from an outage of which nobody was notified.
func (b *Book) parentHasBlipped(c events.Check) bool {
	return slices.ContainsFunc(b.mayCover(c), func(parent events.Check) bool {
		p := b.last(parent)
		return p != nil && !p.closed.IsZero() && b.forOf(parent) > 0 && p.informed().IsZero()
	})
}
