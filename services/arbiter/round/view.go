package round

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// View is a copy of what an arbiter knows about one check. Outages are shared, so don't change them.
type View struct {
	events.Judgement // empty if it isn't configured
	Check            events.Check
	Configured       bool              // false: removed from the configuration; if it is down, its outage ends after RemovedAfter
	Blind            bool              // too few sites could run it for two intervals
	Words            []events.NodeVote // the latest result of each node, sorted by node
	Seq              uint64            // of the last committed event, 0 if there is none
	Outage           *events.Outage    // open and committed
	Round            string            // id of the current round
	Votes            []events.NodeVote // in that round so far
	Pending          *events.Outage    // decided and not committed yet
	Tries            int               // how often Pending was proposed
}

// Judges returns how many sites can run a check, and how many are needed. configured is false if it isn't configured. Until a node
// has a verdict, none can: after a restart, nobody knows yet whether the nodes will abstain again.
func Judges(s *State, name events.Check) (able, agree int, configured bool) {
	c := s.checks[name]
	if c == nil || c.def == nil {
		return 0, 0, false
	}
	for _, w := range c.results {
		if w.status != "" && !w.undecided() {
			j := s.judgement(c)
			return len(j.Able), j.Needed, true
		}
	}
	return 0, c.def.Agree, true
}

// Runs reports whether a check is configured for a node.
func Runs(s *State, name events.Check, node string) bool {
	c := s.checks[name]
	return c != nil && c.def != nil && c.def.LooksFrom(node)
}

// Waits returns the event of a check that is decided and not committed yet, or nil. Don't change it.
func Waits(s *State, name events.Check) *events.Outage {
	if c := s.checks[name]; c != nil && c.pending != nil {
		return c.pending.outage
	}
	return nil
}

// Counts has the number of checks in each state.
type Counts struct {
	Configured int
	Open       int // configured, with a committed outage
	Blind      int
	Pending    int // with an event that is not committed yet
}

// Size returns the number of checks.
func Size(s *State) int { return len(s.checks) }

// Count counts all checks.
func Count(s *State) Counts {
	var n Counts
	for _, c := range s.checks {
		if c.def != nil {
			n.Configured++
		}
		if c.outage != nil && c.def != nil {
			n.Open++
		}
		if c.blind {
			n.Blind++
		}
		if c.pending != nil {
			n.Pending++
		}
	}
	return n
}

// Rounds counts the rounds since the start. Those that have started and not ended are current.
type Rounds struct {
	Started   uint64
	Opened    uint64 // ended with an agreement that the check is down
	Closed    uint64 // ended with agreement that it has recovered
	Dismissed uint64 // ended without agreement
	Overtaken uint64 // ended undecided, because another arbiter was first
}

// Tally returns how many rounds there were, and how they ended.
func Tally(s *State) Rounds { return s.rounds }

// Overview returns the views of all checks, sorted by host, then test.
func Overview(s *State) []View {
	all := s.sorted()
	views := make([]View, len(all))
	for i, c := range all {
		views[i] = s.view(c)
	}
	return views
}

func (s *State) view(c *check) View {
	v := View{
		Check: c.Check, Configured: c.def != nil, Blind: c.blind, Words: c.latestVotes(),
		Seq: c.seq, Outage: c.outage,
	}
	if c.def != nil {
		v.Judgement = s.judgement(c).Clone()
	}
	if c.round != nil {
		v.Round, v.Votes = c.round.id, slices.Clone(c.round.allVotes())
	}
	if c.pending != nil {
		v.Pending, v.Tries = c.pending.outage, c.pending.tries
	}
	return v
}

// longestPutOff is the longest interval of a check whose round may wait for its next result.
const longestPutOff = 5 * time.Minute

// MayPutOff reports whether a result would start a round that waits for other nodes, and the check's next result comes soon enough to do
// that instead. It never does for a run that somebody has asked for, as a mailer does with a parent.
func MayPutOff(s *State, r *events.Result) bool {
	c := s.checks[r.Check]
	if c == nil || c.def == nil || r.Status.Vote() != c.startingVote() {
		return false
	}
	isAwaited := strings.HasPrefix(r.Confirms, events.TryPrefix)
	return c.def.Agree > 1 && c.def.Interval.Duration() <= longestPutOff && !isAwaited
}
