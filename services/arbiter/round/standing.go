package round

import (
	"iter"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/outlier"
	"github.com/dmonitor/dmonitor/internal/rules/standing"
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

// Judgement returns the state of the check, and who can judge it. flaky says whether it fails again and again. The lists are valid until the next
// check is judged.
func (t Standing) Judgement(flaky bool) events.Judgement {
	return t.state.judgementAt(t.check, t.now, flaky)
}

// Describe returns the check for a command. flaky is the output of its warning that it fails again and again, if it has one.
func (t Standing) Describe(flaky string) events.DescribedCheck {
	d := events.DescribedCheck{Definition: *t.check.def, Votes: t.Votes(), Outage: t.Outage(), Flaky: flaky}
	d.Judgement = t.Judgement(flaky != "").Clone()
	if len(d.Judgement.Outsiders) > 0 {
		d.Insiders = t.Insiders()
	}
	return d
}

// judgement returns who can judge a check. The lists are valid until the next check is judged.
func (s *State) judgement(c *check) events.Judgement { return s.judgementAt(c, s.now, false) }

func (s *State) judgementAt(c *check, now time.Time, flaky bool) events.Judgement {
	f := c.facts(s.spareResults[:0])
	f.Up = s.presences()
	f.Now = now
	f.Flaky = flaky
	s.spareResults = f.Latest
	s.spareJudgement = standing.Judge(&f, s.spareJudgement)
	return s.spareJudgement
}

// facts returns what is known about the check itself, with its results appended to latest. That is enough to tell insiders from outsiders.
func (c *check) facts(latest []standing.Result) standing.Facts {
	latest = slices.Grow(latest, len(c.results))
	for _, w := range c.results {
		latest = append(latest, standing.Result{
			Node: w.node, Site: w.site, Status: w.status, Output: w.output, Arrived: w.arrived, AwaitsBeat: w.awaitsBeat, Reach: w.reach,
		})
	}
	return standing.Facts{Def: c.def, Latest: latest, Open: c.outage != nil, Disputed: c.disputed}
}

// presences returns the nodes that are up, sorted by name.
func (s *State) presences() []events.Presence {
	if s.up == nil {
		for _, n := range s.nodes {
			s.up = append(s.up, events.Presence{Node: n.name, Site: n.site, Plugins: n.plugins})
		}
		slices.SortFunc(s.up, func(a, b events.Presence) int { return compareNames(a.Node, b.Node) })
	}
	return s.up
}

// Runs returns the latest results of the nodes that are up and run the check.
func (t Standing) Runs() iter.Seq[outlier.Result] {
	return func(yield func(outlier.Result) bool) {
		for _, w := range t.check.results {
			runs := w.status != "" && t.state.nodes[w.node] != nil && t.check.def.LooksFrom(w.node)
			if runs && !yield(outlier.Result{Node: w.node, Status: w.status, Output: w.output, Age: t.now.Sub(w.arrived)}) {
				return
			}
		}
	}
}
