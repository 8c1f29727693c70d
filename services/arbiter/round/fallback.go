package round

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A single node decides alone until it gets a remote prober. When that prober is away, or abstains, it does so again
// (events.Definition.Fallback).

// proberWait is how long a prober's vote may be overdue before the node decides alone. A reboot takes less.
const proberWait = time.Minute

// noteProber records the vote of a remote prober.
func (c *check) noteProber(r *events.Result, at time.Time) {
	isProber := len(c.def.Fallback) > 0 && !slices.Contains(c.def.Fallback, r.Node)
	if isProber && r.Status.Vote() != events.None && at.After(c.proberVoted) {
		c.proberVoted = at
	}
}

// needs returns how many sites must be able to run the check, or it is blind.
func (s *State) needs(c *check) int {
	return c.def.Needs(func(node string) bool { return s.canRun(c, node) })
}

// inForce returns the definition by which a round would be decided now. Once the probers' votes are overdue, it leaves them out.
func (s *State) inForce(c *check) *events.Definition {
	due := c.proberVoted.Add(c.def.Interval.Duration() + c.def.Timeout.Duration())
	if s.now.Sub(due) < proberWait || s.needs(c) == c.def.Agree {
		return c.def
	}
	alone := *c.def
	alone.Agree = 1
	alone.Alone = alone.Fallback
	return &alone
}

// leavesOutProbers reports whether inForce has left the probers out of a definition.
func leavesOutProbers(d *events.Definition) bool { return d.Agree == 1 && len(d.Fallback) > 0 }
