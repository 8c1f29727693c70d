package round

import (
	"iter"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Standing is what is known about one configured check at one moment. It is valid until the next Apply.
type Standing struct {
	events.Check
	state *State
	check *check
	now   time.Time
}

// Standings returns all configured checks, in no particular order.
func Standings(s *State, now time.Time) iter.Seq[Standing] {
	return func(yield func(Standing) bool) {
		for name, c := range s.checks {
			if c.def != nil && !yield(Standing{name, s, c, now}) {
				return
			}
		}
	}
}

// StandingOf returns one check; false if it isn't configured.
func StandingOf(s *State, name events.Check, now time.Time) (Standing, bool) {
	c := s.checks[name]
	return Standing{name, s, c, now}, c != nil && c.def != nil
}

// Definition returns the definition in force. It never changes: a new configuration has another one.
func (t Standing) Definition() *events.Definition { return t.check.def }

// Outage returns the event that opened the present outage; nil: there is none. It never changes.
func (t Standing) Outage() *events.Outage { return t.check.outage }

// InRound reports whether the nodes are voting, or their decision isn't committed yet.
func (t Standing) InRound() bool { return t.check.round != nil }

// Votes returns the latest result of each node.
func (t Standing) Votes() []events.NodeVote { return t.check.latestVotes() }

// State returns the state that people see. As on the page, results of nodes that are down don't count, unless all are.
func (t Standing) State() events.CheckState {
	c, up := t.check, t.state.nodes
	latest := make([]events.Status, 0, 8)
	for _, w := range c.results {
		if w.status == "" || len(up) > 0 && (up[w.node] == nil || !c.def.LooksFrom(w.node) || c.def.Stale(t.now.Sub(w.arrived))) {
			continue
		}
		if !c.isOverruled(w) {
			latest = append(latest, w.status)
		}
	}
	return events.StateOf(c.outage != nil, len(up) > 0 && !t.state.enough(c), latest)
}

// enough reports whether as many sites can run a check as have to agree. It is able without the names of the sites.
func (s *State) enough(c *check) bool {
	if c.def.Sites > 0 && !s.isWatched(c) {
		return false
	}
	needs := s.needs(c)
	sites := make([]string, 0, 8)
	for _, n := range s.nodes {
		if !slices.Contains(sites, n.site) && s.canRun(c, n.name) {
			if sites = append(sites, n.site); len(sites) >= needs {
				return true
			}
		}
	}
	return false
}

// LatestRun is the latest result of a check on one node.
type LatestRun struct {
	Node   string
	Status events.Status
	Output string
	Age    time.Duration
}

// Runs returns the latest results of the nodes that are up and run the check.
func (t Standing) Runs() iter.Seq[LatestRun] {
	return func(yield func(LatestRun) bool) {
		for _, w := range t.check.results {
			runs := w.status != "" && t.state.nodes[w.node] != nil && t.check.def.LooksFrom(w.node)
			if runs && !yield(LatestRun{w.node, w.status, w.output, t.now.Sub(w.arrived)}) {
				return
			}
		}
	}
}
