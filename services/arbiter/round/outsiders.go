package round

import (
	"cmp"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/reach"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Suppose the NAS at home has a private address, and two of three nodes are rented. The node at home has reached it, and is an insider.
// The rented ones hear nothing, and never have: they are outsiders. Their DOWN votes only second those of insiders.

// OutsidersFormat is the first format whose arbiters know outsiders.
const OutsidersFormat = 10

// HasOlderNodes sets whether a node runs 1.3. Its arbiter counts every vote, and would open each outage again that this one closes. So
// there are no outsiders meanwhile.
func HasOlderNodes(s *State, older bool) { s.older = older }

// noteReach records what a node's result says about its way to the host.
func (s *State) noteReach(c *check, w *lastResult, status events.Status, p *events.Probe) {
	host := c.Host
	if c.def != nil {
		host = cmp.Or(c.def.Address, host)
	}
	w.reach.Note(host, status, p)
	w.reach.Silent = w.reach.Silent && !s.older
}

// learnFromSiblings makes insiders of the nodes that have reached a private address in another check of the host. So a check that is added
// while they are away raises no alarm. Don't call it during a round, whose tape has only its own check.
func (s *State) learnFromSiblings(c *check) {
	for d := range s.ofHost(c) {
		if d.Check == c.Check {
			continue
		}
		for _, other := range s.checks[d.Check].results {
			if reach.IsPrivate(other.measured.workedAddress()) && c.def.LooksFrom(other.node) {
				s.result(c, other.node, other.site, other.arrived).reach.Reached = true
			}
		}
	}
}

// hasSilence reports whether a node hears nothing from a private address.
func (c *check) hasSilence() bool {
	return slices.ContainsFunc(c.results, func(w *lastResult) bool { return w.reach.Silent })
}

// isInsider reports whether a node runs the check, and has reached its host.
func (c *check) isInsider(w *lastResult) bool { return w.reach.Reached && c.def.LooksFrom(w.node) }

func (c *check) hasInsider() bool { return slices.ContainsFunc(c.results, c.isInsider) }

func (c *check) isInside(site string) bool {
	return slices.ContainsFunc(c.results, func(w *lastResult) bool { return w.site == site && c.isInsider(w) })
}

// isOutsider reports whether a node's last vote is DOWN for the silence of a private address that its site has never reached.
func (c *check) isOutsider(w *lastResult) bool { return w.reach.Silent && !c.isInside(w.site) }

// isOverruled reports whether a node is an outsider, and another site knows better.
func (c *check) isOverruled(w *lastResult) bool { return c.isOutsider(w) && c.hasInsider() }

// isOutsidersVote reports whether a vote of the current round is an outsider's.
func (c *check) isOutsidersVote(v events.NodeVote) bool {
	i, ok := c.find(v.Node)
	return ok && v.Vote == events.Down && c.isOutsider(c.results[i])
}

// agreesOnDown reports whether enough sites vote DOWN in the current round. Outsiders count only when the round is complete, because any
// answer may be that of an insider.
func (c *check) agreesOnDown(complete bool) bool {
	votes := c.round.votes
	if !complete || !c.insidersAgree() {
		votes = slices.DeleteFunc(slices.Clone(votes), c.isOutsidersVote)
	}
	return len(events.Sites(votes, events.Down)) >= c.round.def.Agree
}

// insidersAgree reports whether there is no insider, or one votes DOWN and none UP. One that votes UP would close the outage at once.
func (c *check) insidersAgree() bool {
	down := slices.ContainsFunc(events.Sites(c.round.votes, events.Down), c.isInside)
	up := len(events.Sites(c.round.votes, events.Up)) > 0
	return !c.hasInsider() || down && !up
}

// withoutOutsiders turns the votes of outsiders into abstentions. An event that closes an outage may not have enough DOWN votes to open one.
func (c *check) withoutOutsiders(votes []events.NodeVote) []events.NodeVote {
	for i, v := range votes {
		if c.isOutsidersVote(v) {
			votes[i].Vote = events.None
			votes[i].Status = events.Unknown
			votes[i].Output = "its result doesn't count: " + v.Node + " " + reach.Never
		}
	}
	return votes
}

// lacksInsider reports whether a node's vote is worth nothing now: it is an outsider, and no insider can run the check.
func (s *State) lacksInsider(c *check, w *lastResult) bool {
	if !c.isOverruled(w) {
		return false
	}
	return !slices.ContainsFunc(c.results, func(in *lastResult) bool {
		return c.isInsider(in) && s.obstacle(c, in.node) == "" && !in.undecided()
	})
}

// Insiders returns the nodes that have reached the check's host, if another site is an outsider; otherwise nil.
func (t Standing) Insiders() (nodes []string) {
	c := t.check
	isOutsider := func(w *lastResult) bool { return c.isOutsider(w) && c.def.LooksFrom(w.node) }
	if !slices.ContainsFunc(c.results, isOutsider) {
		return nil
	}
	for _, w := range c.results {
		if c.isInsider(w) {
			nodes = append(nodes, w.node)
		}
	}
	return nodes
}
