package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The gates in the middle: could enough sites judge the check, and did they report DOWN at the same time?

// ability returns how many sites were able to judge the check, how many have to agree, and the names of the able ones, if known. Both
// numbers are 0 if they aren't stored.
func (m *incident) ability() (able, agree int, who []string) {
	who = m.sitesThatVoted()
	switch {
	case m.isJudgedNow(): // A site that may decide alone does so only while the others can't judge the check.
		able = len(m.Judgement.Able)
		return able, max(m.Judgement.Needed, min(able, m.Definition.Agree)), m.Judgement.Able
	case m.round != nil:
		return m.round.Able, m.round.Agree, who
	case m.opened != nil:
		return m.opened.Able, m.opened.Agree, who
	case m.Definition == nil:
		return 0, 0, nil
	}
	if b := m.blindAt(m.began); b != nil {
		return b.Able, b.Agree, who
	}
	if len(m.votes) == 0 {
		return 0, 0, nil
	}
	return len(who), m.Definition.Agree, who
}

// blindAt returns the entry for the check in the log of troubles at a given time; nil: it wasn't blind.
func (e *Evidence) blindAt(at time.Time) (blind *events.BlindCheck) {
	for _, t := range e.Troubles {
		if t.Kind != events.TroubleBlind || t.Time.After(at) {
			continue
		}
		blind = nil
		for i := range t.Checks { // empty if the trouble has ended
			if t.Checks[i].Check == e.Check {
				blind = &t.Checks[i]
			}
		}
	}
	return blind
}

// sitesThatVoted includes outsiders if another node has voted, because they can second that.
func (m *incident) sitesThatVoted() (sites []string) {
	hasVoter := slices.ContainsFunc(m.votes, func(v events.NodeVote) bool { return v.Vote != events.None })
	for _, v := range m.votes {
		if hasVoter && v.Status.Vote() != events.None && !slices.Contains(sites, v.Site) {
			sites = append(sites, v.Site)
		}
	}
	return sites
}

func (m *incident) judged() Gate {
	able, agree, who := m.ability()
	switch {
	case agree == 0:
		return Gate{State: Unclear, Why: "the number of " + m.voter() + "s that could judge it is not stored"}
	case able >= agree:
		return Gate{State: Passed, Why: fmt.Sprintf("%s can judge it, %d needed", events.Count(able, m.voter()), agree)}
	}
	why := "no " + m.voter() + " can run this check"
	switch {
	case able == len(who) && able > 0:
		why = fmt.Sprintf("only %s can run this check", phrase.List(who))
	case able > 0:
		why = "only " + events.Count(able, m.voter()) + " can run this check"
	}
	why += ", and " + m.needed(agree)
	others := m.couldNotCheck()
	if m.isJudgedNow() {
		others = alike.Obstacles(m.obstacles())
	}
	if others != "" {
		why += "; " + others
	}
	return Gate{State: Stopped, lead: "blind", Why: why, Votes: m.votes}
}

// voter returns "site" or "node". The nodes that are up count too, because there may be no votes.
func (m *incident) voter() string {
	return events.Voter(events.HaveSites(m.votes) || events.NodesHaveSites(m.Nodes))
}

// couldNotCheck names the nodes without a vote, and the reason of the first one. Outsiders have their own. It is empty if all have voted.
func (m *incident) couldNotCheck() string {
	var undecided, outsiders, parts []string
	var output string
	for _, v := range m.cast(events.None) {
		if v.Status.Vote() == events.Down { // see standing.Counted
			outsiders = append(outsiders, v.Node)
		} else {
			undecided = append(undecided, v.Node)
			output = cmp.Or(output, v.Output)
		}
	}
	if len(undecided) > 0 {
		parts = append(parts, alike.Few(undecided)+" could not check it"+aside(output))
	}
	if len(outsiders) > 0 {
		parts = append(parts, alike.Outsiders(outsiders...))
	}
	return strings.Join(parts, "; ")
}

// needed returns how many sites have to agree, for the end of a sentence.
func (m *incident) needed(agree int) string {
	return fmt.Sprintf("%s %s to agree", events.Count(agree, m.voter()), verb(make([]string, agree), "has", "have"))
}

func (m *incident) agreed() Gate {
	witnesses := events.Sites(m.votes, events.Down)
	_, agree, _ := m.ability()
	switch {
	case m.outage() != "" || m.round != nil && m.round.Verdict == events.DeclaredDown:
		return Gate{State: Passed, Why: m.whySure(), Votes: m.votes}
	case m.round != nil && len(witnesses) >= agree: // Some of them were outsiders, and only the arbiter has stored which.
		return Gate{State: Stopped, Why: m.round.Reason, Votes: m.votes}
	case m.round != nil:
		return Gate{State: Stopped, Why: m.whyAlone(witnesses, agree) + m.apart(), Votes: m.votes}
	case m.Now.Sub(m.began) < m.answerTime() && !m.again:
		return Gate{State: Stopped, lead: "not notified yet", Why: m.whoFailed() + "; the other nodes run the check now", Votes: m.votes}
	case m.isNow(events.StateSuspected) && m.Definition != nil && agree < m.Definition.Agree && !m.noMajority():
		return Gate{State: Stopped, lead: "not notified yet", Why: m.whoFailed() + "; it decides alone when its remote probers' votes are a minute overdue", Votes: m.votes}
	case len(witnesses) >= agree:
		return Gate{State: Unclear, Why: phrase.List(witnesses) + " reported DOWN; whether at the same time is not stored", Votes: m.votes}
	}
	return Gate{State: Stopped, Why: m.whyAlone(witnesses, agree) + m.whyNoRound(), Votes: m.votes}
}

// whySure names the sites that agreed.
func (m *incident) whySure() string {
	if m.Alert != nil {
		return "reported by " + m.Sender()
	}
	witnesses := events.Sites(m.votes, events.Down)
	switch len(witnesses) {
	case 0: // the log no longer has the beginning of the outage
		return "declared DOWN at " + m.clock(m.began)
	case 1:
		return witnesses[0] + " reported DOWN, and one " + m.voter() + " is enough"
	default:
		return alike.Few(witnesses) + " reported DOWN at the same time"
	}
}

// whyAlone names the nodes that reported DOWN, and what the others reported meanwhile.
func (m *incident) whyAlone(witnesses []string, agree int) string {
	down := m.cast(events.Down)
	if len(down) == 0 {
		return fmt.Sprintf("no node reports DOWN any more (%d needed)", agree)
	}
	why := fmt.Sprintf("only %s reported DOWN (%s, %d needed)", alike.Few(m.of(events.Down)), events.Count(len(witnesses), m.voter()), agree)
	if outsiders := slices.DeleteFunc(m.of(events.Down), func(node string) bool { return !m.isOutsider(node) }); len(outsiders) > 0 {
		why += ", but " + alike.Outsiders(outsiders...)
	}
	why += m.whoReportedOK(slices.MinFunc(down, earlier).Time)
	if none := m.couldNotCheck(); none != "" {
		why += "; " + none
	}
	if silent := m.silent(); len(silent) > 0 {
		why += "; " + alike.Few(silent) + " did not answer in time"
	}
	return why
}

// whoReportedOK names the nodes that reported OK after a given time or before it, and how much later or earlier.
func (m *incident) whoReportedOK(first time.Time) (why string) {
	var before, after []string
	var most [2]time.Duration
	for _, v := range m.cast(events.Up) {
		if d := v.Time.Sub(first); d < 0 {
			before, most[0] = append(before, v.Node), max(most[0], -d)
		} else {
			after, most[1] = append(after, v.Node), max(most[1], d)
		}
	}
	if len(after) > 0 {
		when := "at once"
		if most[1] >= 50*time.Millisecond {
			when = fineSpan(most[1]) + " later"
		}
		why = fmt.Sprintf("; %s reported OK %s", alike.Few(after), when)
	}
	if len(before) > 0 {
		why += fmt.Sprintf("; %s had reported OK %s before", alike.Few(before), fineSpan(most[0]))
	}
	return why
}

func earlier(a, b events.NodeVote) int { return a.Time.Compare(b.Time) }

// silent returns the nodes that were asked and have not answered.
func (m *incident) silent() (nodes []string) {
	for _, v := range m.votes {
		if v.Status == "" {
			nodes = append(nodes, v.Node)
		}
	}
	return nodes
}

// apart names another site that reported DOWN some time earlier or later. Such reports don't count as agreement.
func (m *incident) apart() string {
	mine := events.Sites(m.votes, events.Down)
	why, nearest := "", 10*time.Minute
	for _, r := range m.Rounds {
		gap := r.Started.Sub(m.round.Started)
		other := slices.DeleteFunc(events.Sites(r.Votes, events.Down), func(s string) bool { return slices.Contains(mine, s) })
		if r.Closing || len(other) == 0 || gap.Abs() >= nearest {
			continue
		}
		nearest, why = gap.Abs(), fmt.Sprintf("; %s reported DOWN too, but %s later", alike.Few(other), fineSpan(gap))
		if gap < 0 {
			why = fmt.Sprintf("; %s had reported DOWN too, but %s before", alike.Few(other), fineSpan(-gap))
		}
	}
	return why
}

// whyNoRound explains a missing round: after a round in which only one node reported DOWN, that node starts few rounds or none.
func (m *incident) whyNoRound() string {
	for _, r := range slices.Backward(m.Rounds) {
		if r.Closing || r.Verdict != events.Dismissed || r.Started.After(m.began) {
			continue
		}
		return fmt.Sprintf("; it was the only one at %s as well, so the other nodes weren't asked again", m.clock(r.Started))
	}
	return ""
}

func (m *incident) committed() Gate {
	switch {
	case m.opened != nil:
		return Gate{State: Passed, Why: fmt.Sprintf("at %s, by %s", m.clock(m.opened.Time), m.opened.By)}
	case m.closed != nil:
		return Gate{State: Passed, Why: "at " + m.clock(m.closed.Opened)}
	case m.lacks(Outages):
		return Gate{State: Unclear, Why: "the log of outages can't be read"}
	case m.noMajority():
		return Gate{
			State: Stopped, lead: "not notified yet",
			Why: fmt.Sprintf("the outage can't be committed, because a disk fails or too few nodes are up; "+
				"if two nodes agree, or there is only one, people are notified after %s",
				fineSpan(events.UncommittedAfter)),
		}
	case m.round != nil, m.isNow(events.StateSuspected):
		return Gate{State: Stopped, lead: "not notified yet", Why: "the outage is not committed yet"}
	default:
		return Gate{State: Stopped, Why: "no outage was declared"}
	}
}

// noMajority reports whether the members had no majority then.
func (m *incident) noMajority() bool {
	lost := m.now() && m.lacks(Notices)
	for _, t := range m.Troubles {
		if t.Kind == events.TroubleMajority && !t.Began.After(m.end.Add(events.UncommittedAfter)) {
			lost = t.Event != events.Ended || t.Time.After(m.end)
		}
	}
	return lost
}
