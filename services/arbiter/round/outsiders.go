package round

import (
	"cmp"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Package standing says who is an insider of a private host, and who an outsider. In a round, the DOWN votes of outsiders only second those of
// insiders.

// noteReach records what a node's result says about its way to the host.
func (s *State) noteReach(c *check, w *lastResult, status events.Status, p *events.Probe) {
	host := c.Host
	if c.def != nil {
		host = cmp.Or(c.def.Address, host)
	}
	w.reach.Note(host, status, p)
	w.reach.Silent = w.reach.Silent && !s.countsEveryVote
}

// learnFromSiblings makes insiders of the nodes that have reached a private address in another check of the host. So a check that is added
// while they are away raises no alarm. Don't call it during a round, whose tape has only its own check.
func (s *State) learnFromSiblings(c *check) {
	for d := range s.ofHost(c) {
		if d.Check == c.Check {
			continue
		}
		for _, other := range s.checks[d.Check].results {
			if standing.IsPrivate(other.measured.workedAddress()) && c.def.LooksFrom(other.node) {
				s.result(c, other.node, other.site, other.arrived).reach.Reached = true
			}
		}
	}
}

// hasSilence reports whether a node hears nothing from a private address.
func (c *check) hasSilence() bool {
	return slices.ContainsFunc(c.results, func(w *lastResult) bool { return w.reach.Silent })
}

// outsidersIn returns the nodes whose votes in the current round are those of outsiders.
func (c *check) outsidersIn(votes []events.NodeVote) (nodes []string) {
	f := c.facts(nil)
	for _, v := range votes {
		if v.Vote == events.Down && f.IsOutsider(v.Node) {
			nodes = append(nodes, v.Node)
		}
	}
	return nodes
}

// agreesOnDown reports whether enough sites vote DOWN in the current round. Outsiders count only when the round is complete, because any
// answer may be that of an insider.
func (c *check) agreesOnDown(complete bool) bool {
	votes := c.round.votes
	if !complete || !c.insidersAgree() {
		outsiders := c.outsidersIn(votes)
		votes = slices.DeleteFunc(slices.Clone(votes), func(v events.NodeVote) bool { return slices.Contains(outsiders, v.Node) })
	}
	return len(events.Sites(votes, events.Down)) >= c.round.def.Agree
}

// insidersAgree reports whether there is no insider, or one votes DOWN and none UP. One that votes UP would close the outage at once.
func (c *check) insidersAgree() bool {
	f := c.facts(nil)
	down := slices.ContainsFunc(events.Sites(c.round.votes, events.Down), f.IsInside)
	up := len(events.Sites(c.round.votes, events.Up)) > 0
	return !f.HasInsider() || down && !up
}

// withoutOutsiders turns the votes of outsiders into abstentions. An event that closes an outage may not have enough DOWN votes to open one.
func (c *check) withoutOutsiders(votes []events.NodeVote) []events.NodeVote {
	outsiders := c.outsidersIn(votes)
	for i, v := range votes {
		if slices.Contains(outsiders, v.Node) {
			votes[i].Vote = events.None
			votes[i].Status = events.Unknown
			votes[i].Output = "its result doesn't count: " + alike.Outsiders(v.Node)
		}
	}
	return votes
}

// Insiders returns the nodes that run the check, and have reached its host.
func (t Standing) Insiders() []string {
	f := t.check.facts(nil)
	return f.Insiders()
}

// Memories returns what a reader of the latest results needs to judge each check as this arbiter does.
func Memories(s *State) (all []events.Memory) {
	for name, c := range s.checks {
		if c.def == nil || !c.disputed && !c.hasSilence() {
			continue
		}
		isPlainlyDown := c.outage != nil && !c.disputed && len(s.judgement(c).Outsiders) == 0 // There may be 20,000, and no memory changes their state.
		if !isPlainlyDown {
			f := c.facts(nil)
			all = append(all, events.Memory{Check: name, Insiders: f.Insiders(), Disputed: c.disputed})
		}
	}
	return all
}
