package round

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The sentences that people read in the log, on the page and in mails. Nothing is decided here.

// roundVoter returns the word for what has one vote in a round.
func roundVoter(r *round) string {
	return events.Voter(events.HaveSites(r.votes) || slices.ContainsFunc(r.asked, (*node).hasSite))
}

// voter returns the word for what has one vote among the nodes that are up.
func (s *State) voter() string {
	return events.Voter(slices.ContainsFunc(slices.Collect(maps.Values(s.nodes)), (*node).hasSite))
}

func (n *node) hasSite() bool { return n.site != n.name }

const clockLayout = "2006-01-02 15:04:05 UTC"

// report returns who reports a state: "fra reports DOWN", "fra and nyc report DOWN".
func report(names []string, state string) string {
	if len(names) == 1 {
		return names[0] + " reports " + state
	}
	return phrase.List(names) + " report " + state
}

func needed(agree int, voter string) string {
	return fmt.Sprintf("%d %s needed", agree, events.Plural(agree, voter))
}

// nodes returns the nodes that have answered and whose vote is v.
func (r *round) nodes(v events.Vote) []string {
	var out []string
	for _, nv := range r.votes {
		if nv.Vote == v {
			out = append(out, nv.Node)
		}
	}
	return out
}

func (r *round) whyAsk(res *events.Result, asked []string) string {
	state := strings.ToUpper(string(res.Status))
	if out := firstLine(res.Output); out != "" {
		state += fmt.Sprintf(" (%s)", out)
	}
	if r.closing {
		state += " while the check is down"
	}
	verb := "runs"
	if len(asked) > 1 {
		verb = "run"
	}
	return fmt.Sprintf("%s reports %s; %s %s the check now", res.Node, state, phrase.List(asked), verb)
}

// firstLine shortens the output of a plugin to a part of a sentence.
func firstLine(s string) string {
	s, _, _ = strings.Cut(s, "\n")
	return events.CleanText(s, 120)
}

func whyOpened(r *round) string {
	sites, together := events.Sites(r.votes, events.Down), ""
	if len(sites) > 1 {
		together = " at the same moment"
	}
	return report(sites, "DOWN") + together + "; " + needed(r.def.Agree, roundVoter(r))
}

func whyClosed(s *State, c *check, now time.Time) string {
	up := report(events.Sites(c.round.votes, events.Up), "UP")
	if doubts := c.possiblyDown(c.round.def, c.round, now); len(doubts) > 0 {
		return fmt.Sprintf("%s; only %s could still report DOWN, and an outage needs %d %ss", up,
			phrase.List(s.mark(doubts, " (not running)")), c.round.def.Agree, roundVoter(c.round))
	}
	return up + "; no other " + roundVoter(c.round) + " could still report DOWN"
}

// whyDelayed is the beginning of the reason of a closing that may come late.
func whyDelayed(g *events.Gap) string {
	return fmt.Sprintf("no node ran the check from %s to %s, so it may have recovered during that time",
		g.From.UTC().Format(clockLayout), g.To.UTC().Format(clockLayout))
}

const whyAlone = "it decides alone, because no remote prober has voted on this check lately"

const whyUnconfigured = "the check was removed from the configuration"

func whyDismissed(s *State, c *check, r *round, now time.Time) string {
	if r.closing {
		return whyNotClosed(s, c, r, now)
	}
	down, sites := r.nodes(events.Down), events.Sites(r.votes, events.Down)
	why := "only " + report(down, "DOWN")
	f, outsiders := c.facts(nil), c.outsidersIn(r.votes)
	switch {
	case len(outsiders) > 0 && f.HasInsider():
		why += ", but " + alike.Outsiders(outsiders...)
	case len(down) == 0:
		why = "no node reports DOWN any more"
	case len(down) > len(sites):
		why += fmt.Sprintf(", which is %d of %d needed sites", len(sites), r.def.Agree)
	case len(down) > 1:
		why += ", " + needed(r.def.Agree, roundVoter(r))
	}
	return strings.Join(append([]string{why}, otherVotes(r, events.Up, "UP")...), "; ")
}

func whyNotClosed(s *State, c *check, r *round, now time.Time) string {
	why := "no node reports UP any more"
	if up := r.nodes(events.Up); len(up) > 0 {
		enough := fmt.Sprintf("%d %ss are", r.def.Agree, roundVoter(r))
		if r.def.Agree == 1 {
			enough = "1 " + roundVoter(r) + " is"
		}
		why = fmt.Sprintf("only %s; %s could still report DOWN, and %s enough for an outage", report(up, "UP"),
			cmp.Or(phrase.List(s.mark(c.possiblyDown(r.def, r, now), " (not running)")), "no "+roundVoter(r)), enough)
	}
	return strings.Join(append([]string{why}, otherVotes(r, events.Down, "DOWN")...), "; ")
}

// others returns the nodes that voted v, those that abstained and those that didn't answer.
func otherVotes(r *round, v events.Vote, state string) []string {
	var parts []string
	if names := r.nodes(v); len(names) > 0 {
		parts = append(parts, report(names, state))
	}
	if names := r.nodes(events.None); len(names) > 0 {
		parts = append(parts, report(names, "UNKNOWN"))
	}
	if names := r.unansweredNames(); len(names) > 0 {
		parts = append(parts, phrase.List(names)+" did not answer in time")
	}
	if len(r.asked) == 0 {
		parts = append(parts, "no other node can run the check")
	}
	return parts
}

func (r *round) unansweredNames() []string {
	var names []string
	for _, n := range r.unanswered() {
		names = append(names, n.name)
	}
	return names
}

// mark appends a mark to those sites of which no node is up.
func (s *State) mark(sites []string, mark string) []string {
	out := slices.Clone(sites)
	for i, site := range out {
		present := false
		for _, n := range s.nodes {
			present = present || n.site == site
		}
		if !present {
			out[i] += mark
		}
	}
	return out
}

// whyRemoved says when a check was removed, and from which group: its host has left the group, or the group has lost the test.
func whyRemoved(missing time.Time, group string) string {
	why := "removed from the configuration at " + missing.UTC().Format(clockLayout)
	if group != "" {
		why += ": the group " + group + " no longer has it"
	}
	return why
}

// whyBlind returns which sites can run the check, and for the other nodes why they can't.
func (s *State) whyBlind(c *check, j *events.Judgement) string {
	can := "no node can run this check"
	switch {
	case len(j.Able) > 0:
		can = "only " + phrase.List(j.Able) + " can run this check"
	case c.def.Sites > 0:
		can = fmt.Sprintf("none of the %s that should run this check can", events.Count(c.def.Sites, s.voter()))
	}
	parts := []string{can, needed(j.Needed, s.voter())}
	for _, o := range j.Obstacles {
		o.Output = firstLine(o.Output) // The reason is cut, and has to have room for all nodes.
		parts = append(parts, alike.Obstacle(o))
	}
	return strings.Join(parts, "; ")
}
