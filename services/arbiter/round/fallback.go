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

// noteProber records when a remote prober has voted, and whether it contradicts the node.
func (c *check) noteProber(r *events.Result, at time.Time) {
	switch vote := r.Status.Vote(); {
	case len(c.def.Fallback) == 0, vote == events.None:
	case c.isNode(r.Node):
		c.disputed = c.disputed && vote == events.Down
	case at.After(c.proberVoted):
		c.proberVoted = at
		c.disputed = vote == events.Up && slices.ContainsFunc(c.results, func(w *lastResult) bool { return c.isNode(w.node) && w.vote == events.Down })
	}
}

// Found is a stored finding. After a restart, only that says that a check has been down for the node while a prober found it up.
type Found struct{ Finding *events.Finding }

func (Found) input() {}

func (s *State) found(f *events.Finding, now time.Time) {
	c := s.checks[f.Check]
	isPartial := f.Kind == events.FindingPartial && f.Ended.IsZero()
	if !isPartial || c == nil || c.def == nil {
		return
	}
	isNodesFailure := func(v events.NodeVote) bool { return c.isNode(v.Node) && v.Vote == events.Down }
	endsDispute := func(w *lastResult) bool {
		if c.isNode(w.node) {
			return w.vote == events.Up
		}
		return w.vote == events.Down
	}
	if slices.ContainsFunc(f.Votes, isNodesFailure) && !slices.ContainsFunc(c.results, endsDispute) {
		c.disputed = true
		s.updateBlind(c, now)
	}
}

// isNode reports whether a name belongs to the site that may decide alone, and not to a remote prober.
func (c *check) isNode(name string) bool { return slices.Contains(c.def.Fallback, name) }

// inForce returns the definition by which a round would be decided now. Once the probers' votes are overdue, it leaves them out.
func (s *State) inForce(c *check) *events.Definition {
	due := c.proberVoted.Add(c.def.Interval.Duration() + c.def.Timeout.Duration())
	areOverdue := len(c.def.Fallback) > 0 && s.now.Sub(due) >= proberWait
	if !areOverdue || s.judgement(c).Needed == c.def.Agree {
		return c.def
	}
	alone := *c.def
	alone.Agree = 1
	alone.Alone = alone.Fallback
	return &alone
}

// leavesOutProbers reports whether inForce has left the probers out of a definition.
func leavesOutProbers(d *events.Definition) bool { return d.Agree == 1 && len(d.Fallback) > 0 }
