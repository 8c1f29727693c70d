package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The first gates: do nodes run the check, and did one of them report DOWN?

func (m *incident) configured() Gate {
	d := m.Definition
	switch paused := m.Catalog.PausedMatching(m.Check.String()); {
	case d != nil && d.Stored():
		return Gate{State: Passed, Why: "on the page or by the API; dmonitor audit says by whom"}
	case len(paused) > 0 && !m.happened() && !m.At.Before(paused[0].Since):
		return Gate{State: Stopped, lead: "not checked", Why: fmt.Sprintf("%s paused it %s; resume it on the page or by the API", paused[0].By, m.clock(paused[0].Since))}
	case len(paused) > 0:
		return Gate{State: Passed, Why: fmt.Sprintf("it was; %s paused it %s", paused[0].By, m.clock(paused[0].Since))}
	case d != nil:
		folder := "hosts.d/" + d.Host
		if d.Group != "" {
			folder = "groups.d/" + d.Group
		}
		why := fmt.Sprintf("by %s/%s on %s, changed %s", folder, d.Test, d.From, m.clock(d.Edited))
		if m.happened() && d.Edited.After(m.began) {
			why += ", after this; it may have been different before"
		}
		return Gate{State: Passed, Why: why}
	case m.removed():
		return Gate{State: Passed, Why: "it was; " + m.closed.Reason}
	case m.happened():
		return Gate{State: Passed, Why: "it isn't any more; it was then"}
	}
	why := "no such check is configured"
	if len(m.Suggestions) > 0 {
		why += "; did you mean " + strings.Join(m.Suggestions, " or ") + "?"
	}
	return Gate{State: Stopped, lead: "not checked", Why: why}
}

func (m *incident) checked() Gate {
	var ran, silent []string
	for _, v := range m.votes {
		if v.Status == "" {
			silent = append(silent, v.Node)
		} else {
			ran = append(ran, v.Node)
		}
	}
	why := alike.Few(ran) + verb(ran, " runs it", " run it")
	if !m.now() || m.happened() {
		why = alike.Few(ran) + " ran it"
	}
	switch {
	case len(silent) == 0:
	case m.outage() != "": // enough nodes had answered
		why += "; " + alike.Few(silent) + verb(silent, " was", " were") + " still pending"
	default:
		why += "; " + alike.Few(silent) + " did not answer in time"
	}
	can, cannot := m.runners()
	if m.now() && len(cannot) > 0 {
		why += "; " + alike.Obstacles(cannot)
	}
	switch {
	case len(ran) > 0:
		return Gate{State: Passed, Why: why}
	case m.now() && len(can) == 0:
		return Gate{State: Stopped, lead: "not checked", Why: cmp.Or(alike.Obstacles(cannot), "no node is up")}
	case m.Idle:
		return Gate{State: Stopped, lead: "not checked", Why: "it was new, or no node was up"}
	case m.lacks(Results), m.OldestResult.IsZero(), m.OldestResult.After(m.At.Add(-Reach(m.Definition))):
		return m.noResults(can)
	case m.now():
		return Gate{State: Stopped, lead: "not checked", Why: m.overdue(can)}
	default:
		why := fmt.Sprintf("no results from %s to %s", m.clock(m.At.Add(-Reach(m.Definition))), m.clock(m.At.Add(Reach(m.Definition))))
		return Gate{State: Stopped, lead: "not checked", Why: why}
	}
}

// noResults explains why there are no results of that time.
func (m *incident) noResults(can []string) Gate {
	why := "the results of that time are not stored any more: they are kept in memory, for a day at most"
	switch {
	case m.lacks(Results):
		why = "the results can't be read"
	case m.now() && m.Now.Sub(m.Definition.Edited) < Reach(m.Definition):
		return Gate{State: Stopped, lead: "not checked yet", Why: m.overdue(can)}
	case m.now():
		why = "no results yet since the nodes started"
	case !m.OldestResult.IsZero():
		why += "; the oldest is from " + m.clock(m.OldestResult)
	}
	return Gate{State: Unclear, Why: why}
}

// overdue explains why nodes that can run the check may have no result.
func (m *incident) overdue(can []string) string {
	if age := m.Now.Sub(m.Definition.Edited); age < Reach(m.Definition) {
		return fmt.Sprintf("it was configured %s ago, and runs every %s", fineSpan(age), fineSpan(m.Definition.Interval.Duration()))
	}
	parts := []string{fmt.Sprintf("no results from %s in the last %s, though it should run every %s",
		alike.Few(can), fineSpan(Reach(m.Definition)), fineSpan(m.Definition.Interval.Duration()))}
	for _, p := range m.Nodes {
		if p.Late > 0 && slices.Contains(can, p.Node) {
			parts = append(parts, fmt.Sprintf("%s is overloaded: it dropped %d late runs", p.Node, p.Late))
		}
	}
	return strings.Join(parts, "; ")
}

func (m *incident) seen() Gate {
	for _, v := range m.votes {
		if v.Vote == events.Down {
			return Gate{State: Passed, Why: m.whoFailed(), Votes: m.cast(events.Down)}
		}
	}
	if m.happened() { // an outage whose opening event isn't stored any more
		return Gate{State: Passed, Why: "at " + m.clock(m.began)}
	}
	up, none := m.of(events.Up), m.of(events.None)
	if len(up) == 0 {
		return m.nothingSeen()
	}
	var last time.Time
	for _, v := range m.cast(events.Up) {
		if v.Time.After(last) {
			last = v.Time
		}
	}
	who := phrase.List(up)
	if len(up) > 2 && len(none) == 0 {
		who = fmt.Sprintf("all %d nodes", len(up))
	}
	result := upStatus(m.cast(events.Up))
	g := Gate{State: Stopped, lead: "no node reported DOWN", Votes: m.votes}
	g.Why = fmt.Sprintf("the latest result of %s is %s, %s ago", who, result, fineSpan(m.Now.Sub(last)))
	if !m.now() {
		g.Why = fmt.Sprintf("around %s the result of %s was %s", m.clock(m.At), who, result)
	}
	if m.now() && m.Judgement.AwaitsBeat {
		g.Why = "the job hasn't reported yet, and isn't overdue"
	}
	if len(none) > 0 {
		g.Why += "; " + m.couldNotCheck()
	}
	warns := m.Flaky || slices.ContainsFunc(m.votes, func(v events.NodeVote) bool { return v.Status == events.Warning })
	if warns && m.now() {
		g.more = append(g.more, m.whoTakesWarnings())
	}
	if able, agree, _ := m.ability(); able < agree { // Too few sites could have reported DOWN.
		g.State = Unclear
	}
	return g
}

// upStatus names the status of some results that count as up.
func upStatus(up []events.NodeVote) string {
	has := func(s events.Status) bool {
		return slices.ContainsFunc(up, func(v events.NodeVote) bool { return v.Status == s })
	}
	switch {
	case !has(events.Warning):
		return "OK"
	case has(events.OK):
		return "OK or WARNING"
	default:
		return "WARNING"
	}
}

// nothingSeen returns the gate for a time without votes.
func (m *incident) nothingSeen() Gate {
	switch {
	case len(m.of(events.None)) > 0:
		return Gate{State: Unclear, Why: m.couldNotCheck(), Votes: m.votes}
	case m.now() || m.lacks(Rounds) || m.lacks(History):
		return Gate{State: Unclear, Why: "the results are not known"}
	default:
		return Gate{
			State: Stopped, lead: "no node reported DOWN",
			Why: fmt.Sprintf("if one node reports DOWN, all others check at once, and that did not happen from %s to %s", m.clock(m.At.Add(-Around)), m.clock(m.At.Add(Around))),
		}
	}
}

// whoFailed names the first node that reported DOWN, with the plugin's output.
func (m *incident) whoFailed() string {
	down := m.cast(events.Down)
	first := slices.MinFunc(down, earlier)
	why := fmt.Sprintf("%s reported DOWN at %s%s", first.Node, m.clock(first.Time), aside(fold.Reason(first.Output)))
	if others := len(down) - 1; others > 0 {
		why += fmt.Sprintf("; %s too", alike.Few(slices.DeleteFunc(m.of(events.Down), func(n string) bool { return n == first.Node })))
	}
	return why
}

// cast returns the votes of one kind.
func (m *incident) cast(v events.Vote) (out []events.NodeVote) {
	for _, nv := range m.votes {
		if nv.Vote == v && nv.Status != "" {
			out = append(out, nv)
		}
	}
	return out
}
