package why

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// incident is the subject of an answer: an outage, a dismissed round, or a down vote without a known round. If nothing happened, it has
// only the results of that time.
type incident struct {
	*Evidence
	round      *events.Round
	opened     *events.Outage
	closed     *events.Outage    // the event that ended it
	votes      []events.NodeVote // one per node, sorted by node
	began, end time.Time
	again      bool          // a down vote of a node whose previous result was down, too
	escalation []oncall.Step // see steps
}

// choose returns the incident nearest to the time in question. If two are equally near, it returns the later one.
func choose(e *Evidence) *incident {
	if e.Warning != nil {
		return &incident{Evidence: e, began: e.Warning.Since}
	}
	all := e.outages()
	all = append(all, e.dismissed(all)...)
	if m := e.suspicion(all); m != nil {
		all = append(all, m)
	}
	nothing := &incident{Evidence: e, votes: standing.Counted(e.resultsAt(e.At), e.Judgement.Outsiders), began: e.At, end: e.At}
	best, nearest := nothing, Around+1
	for _, m := range all {
		if d := m.from(e.At); d < nearest || d == nearest && m.began.After(best.began) {
			best, nearest = m, d
		}
	}
	if e.now() && best.end.Before(e.At) && (e.lacks(Results) || e.lacks(Rounds)) {
		return nothing // There may be a newer incident that can't be read.
	}
	hadEnoughNodes := best.round != nil && best.round.Able >= best.round.Agree
	if e.isNow(events.StateBlind) && best.outage() == "" && hadEnoughNodes {
		return nothing // That round was before the check became blind.
	}
	return best
}

// from returns how far a time is from the incident.
func (m *incident) from(at time.Time) time.Duration {
	return max(m.began.Sub(at), at.Sub(m.end), 0)
}

// outages returns an incident for each outage, with all its events.
func (e *Evidence) outages() (all []*incident) {
	byID, paired := map[string]*incident{}, map[string]past.Outage{}
	for i := range e.Outages {
		o := &e.Outages[i]
		m := byID[o.Outage]
		if m == nil {
			m = &incident{Evidence: e, began: o.Opened, end: e.Now}
			byID[o.Outage], all = m, append(all, m)
		}
		var ends bool
		if paired[o.Outage], ends = paired[o.Outage].With(o); ends {
			m.closed, m.end = o, o.Time
		} else if o.Event == events.Opened {
			m.opened, m.votes = o, o.Votes
		}
	}
	for _, m := range all {
		for i := range e.Rounds {
			if r := &e.Rounds[i]; !r.Closing && r.Outage == m.outage() {
				m.round, m.votes = r, r.Votes
			}
		}
	}
	return all
}

// dismissed returns the rounds without an outage in the log. An arbiter that lags may dismiss a round while an outage is open.
func (e *Evidence) dismissed(outages []*incident) (all []*incident) {
	for i := range e.Rounds {
		r := &e.Rounds[i]
		has := func(m *incident) bool { return m.outage() == r.Outage || m.from(r.Ended) == 0 }
		if r.Closing || slices.ContainsFunc(outages, has) {
			continue
		}
		all = append(all, &incident{Evidence: e, round: r, votes: r.Votes, began: r.Started, end: r.Ended})
	}
	return all
}

// suspicion returns the nearest down vote that isn't part of another incident; nil: there is none. Either its round isn't stored yet, or
// there was no round: a node that remains the only one to report DOWN starts few rounds or none.
func (e *Evidence) suspicion(others []*incident) *incident {
	known := map[string]bool{}
	for _, m := range others {
		for _, v := range m.votes {
			known[v.Result] = true
		}
	}
	var found *incident
	var first events.NodeVote
	before := map[string]events.Vote{}
	for _, v := range e.Results {
		again := before[v.Node] == events.Down
		before[v.Node] = v.Vote
		during := func(m *incident) bool { // or so shortly before that the outage followed from it
			return m.outage() != "" && !v.Time.After(m.end) && m.began.Sub(v.Time) <= e.answerTime()
		}
		suspects := v.Vote == events.Down && !e.isOutsider(v.Node)
		if !suspects || known[v.Result] || slices.ContainsFunc(others, during) {
			continue
		}
		m := &incident{Evidence: e, began: v.Time, end: v.Time, again: again}
		if found == nil || m.from(e.At) <= found.from(e.At) {
			found, first = m, v
		}
	}
	if found != nil {
		found.votes = standing.Counted(e.answersTo(first), e.Judgement.Outsiders)
	}
	return found
}

// answerTime returns how long a round waits for answers.
func (e *Evidence) answerTime() time.Duration {
	if e.Definition == nil {
		return events.DefaultTimeout + grace
	}
	return e.Definition.Timeout.Duration() + grace
}

// resultsAt returns the latest result of each node at a given time, or else its first one after it. It leaves out results that are too
// far away to be valid then.
func (e *Evidence) resultsAt(at time.Time) []events.NodeVote { return sorted(e.latestResults(at)) }

func (e *Evidence) latestResults(at time.Time) map[string]events.NodeVote {
	latest := map[string]events.NodeVote{}
	for _, v := range e.Results {
		after := v.Time.Sub(at)
		if _, known := latest[v.Node]; after.Abs() <= Reach(e.Definition) && (after <= 0 || !known) {
			latest[v.Node] = v
		}
	}
	return latest
}

// answersTo returns a vote with the next results of the other nodes if they came soon enough to be answers, or else with their latest
// ones before it.
func (e *Evidence) answersTo(first events.NodeVote) []events.NodeVote {
	latest := e.latestResults(first.Time)
	for _, v := range slices.Backward(e.Results) {
		if after := v.Time.Sub(first.Time); after >= 0 && after <= e.answerTime() {
			latest[v.Node] = v
		}
	}
	latest[first.Node] = first
	return sorted(latest)
}

func sorted(latest map[string]events.NodeVote) []events.NodeVote {
	return slices.SortedFunc(maps.Values(latest), func(a, b events.NodeVote) int { return strings.Compare(a.Node, b.Node) })
}

func (m *incident) outage() string {
	switch {
	case m.opened != nil:
		return m.opened.Outage
	case m.closed != nil:
		return m.closed.Outage
	case m.round != nil: // perhaps the log can't be read or written
		return m.round.Outage
	default:
		return ""
	}
}

// removed reports whether the outage ended because the check was removed.
func (m *incident) removed() bool { return m.closed != nil && m.closed.Event == events.Removed }

// happened reports whether a node reported DOWN.
func (m *incident) happened() bool {
	return m.outage() != "" || m.round != nil || len(m.of(events.Down)) > 0
}

// of returns the nodes with this vote. events.None selects nodes whose result was no vote, not those that didn't answer.
func (m *incident) of(v events.Vote) (nodes []string) {
	for _, nv := range m.votes {
		if nv.Vote == v && nv.Status != "" {
			nodes = append(nodes, nv.Node)
		}
	}
	return nodes
}
