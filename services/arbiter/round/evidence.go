package round

import (
	"iter"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxSiblings is how many checks of a host are evidence for one of them: so many before it, and so many after it, by name. A host may have
// thousands, which may all fail at once.
const maxSiblings = 16

// Locate sets the function that says where a check breaks when its outage is opened. It may read the state, and must not wait.
func Locate(s *State, where func(*events.Outage) *events.Where) { s.locate = where }

// Evidence returns the latest results of a check, and those of its host's other checks that arrived since a time or lost packets.
// Nodes that are down don't count, nor do stale results.
func (t Standing) Evidence(since time.Time) cause.Evidence {
	s, c := t.state, t.check
	e := cause.Evidence{Test: c.Test, Agree: c.def.Agree, Since: since}
	for name := range s.nodes {
		if s.alone && len(s.nodes) == 1 {
			e.Alone = name
		}
		i, ok := c.find(name)
		switch {
		case !s.canRun(c, name):
		case ok && !c.def.Stale(t.now.Sub(c.results[i].arrived)):
			e.Votes = append(e.Votes, c.results[i].asVote())
		case c.def.Sites == 0:
			e.Votes = append(e.Votes, events.NodeVote{Node: name, Vote: events.None})
		}
	}
	slices.SortFunc(e.Votes, func(a, b events.NodeVote) int { return compareNames(a.Node, b.Node) })
	for d := range s.ofHost(c) {
		if d.Check == c.Check { // Its earlier results say which address a pending node uses.
			e.Results = c.appendResults(e.Results, time.Time{})
		} else {
			e.Results = s.checks[d.Check].appendResults(e.Results, since)
		}
	}
	return e
}

// ofHost returns the configured checks of a check's host: itself, and up to maxSiblings on each side.
func (s *State) ofHost(c *check) iter.Seq[*events.Definition] {
	return func(yield func(*events.Definition) bool) {
		at, _ := slices.BinarySearchFunc(s.defs, c.Check, func(d events.Definition, c events.Check) int { return d.Check.Compare(c) })
		for i := max(at-maxSiblings, 0); i < min(at+maxSiblings+1, len(s.defs)); i++ {
			if d := &s.defs[i]; d.Host == c.Host && !yield(d) {
				return
			}
		}
	}
}

func (c *check) appendResults(all []cause.Result, since time.Time) []cause.Result {
	for _, w := range c.results {
		m := &w.measured
		hasProbe := m.apart() || m.probe != nil
		lostPackets := m.probe != nil && m.probe.Lost // The loss may have begun before a run timed out.
		if hasProbe && !w.arrived.Before(since) || lostPackets {
			all = append(all, cause.Result{
				Test: c.Test, NodeVote: w.asVote(), Worked: m.workedAddress(), WorkedAt: time.UnixMilli(m.worked),
				Pool: m.usual.pool(m.lastAddress()), Lossless: m.usual.losslessAt(),
			})
		}
	}
	return all
}

// forgetAddressesIfEdited keeps a check that now asks for another name from looking like a name that has moved.
func (c *check) forgetAddressesIfEdited(next *events.Run) {
	if c.def == nil || c.def.Plugin == next.Plugin && slices.Equal(c.def.Args, next.Args) {
		return
	}
	for _, w := range c.results {
		w.measured.worked = 0
	}
}

// Deciding reports whether the check has a current round, or an event that is not committed yet.
func (t Standing) Deciding() bool { return t.check.round != nil || t.check.pending != nil }

// IsPresent reports whether a node is up.
func IsPresent(s *State, node string) bool { return s.nodes[node] != nil }
