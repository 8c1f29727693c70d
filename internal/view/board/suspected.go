package board

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// SuspectedCheck is a check that some nodes report DOWN, too few for an outage.
type SuspectedCheck struct {
	events.Check
	Votes []events.NodeVote `json:"votes"`          // the latest result of each node that is up, sorted by node
	Since time.Time         `json:"since,omitzero"` // zero: unknown
}

// Outputs lists the outputs of the nodes that report DOWN, each text once.
func (s SuspectedCheck) Outputs() []SharedOutput { return Span{Votes: s.Votes}.Outputs() }

// Latest returns the latest result of each node that is up and runs a check, sorted by node.
func (b *Board) Latest(c events.Check, now time.Time) []events.NodeVote {
	votes := []events.NodeVote{}
	for _, r := range b.current(c, now) {
		site := r.node
		if n, known := b.nodes[r.node]; known {
			site = n.Site
		}
		votes = append(votes, events.NodeVote{
			Node: r.node, Site: site, Vote: r.status.Vote(), Status: r.status, Output: r.output, Time: r.at, Elapsed: r.elapsed, Response: r.response,
		})
	}
	slices.SortFunc(votes, func(a, b events.NodeVote) int { return strings.Compare(a.Node, b.Node) })
	return votes
}

// current returns the results that count now. If no node is up, these are the last known ones.
func (b *Board) current(c events.Check, now time.Time) (all []lastResult) {
	f := standing.Facts{Def: new(b.catalog.Checks[c]), Up: b.Present(now), Now: now}
	for _, r := range b.results[c] {
		if f.IsCurrent(r.node, r.at) {
			all = append(all, r)
		}
	}
	return all
}

func (b *Board) suspected(c events.Check, outsiders []string, now time.Time) SuspectedCheck {
	s, def := SuspectedCheck{Check: c, Votes: b.Latest(c, now)}, b.catalog.Checks[c]
	for _, r := range b.current(c, now) {
		if r.status.Vote() != events.Down || slices.Contains(outsiders, r.node) {
			continue
		}
		if at := r.turns.downSince(r.at, def.Interval.Duration()); s.Since.IsZero() || at.Before(s.Since) {
			s.Since = at
		}
	}
	if d := b.answers[c]; d != nil {
		s.Since = d.Since
	}
	if f := b.findings[found{events.FindingPartial, c}]; !f.Since.IsZero() && f.Ended.IsZero() {
		s.Since = f.Since
	}
	return s
}

// downSince returns since when a node has reported DOWN in each turn, if its latest result is DOWN and arrived at a time. It goes back as
// far as the turns do.
func (t *turns) downSince(at time.Time, interval time.Duration) time.Time {
	first := 0
	for back := 1; back < RecentTurns; back++ {
		if s := bySeverity[t.worst[back]]; s == "" {
			continue
		} else if s.Vote() != events.Down {
			break
		}
		first = back
	}
	return at.Add(-time.Duration(first) * interval)
}
