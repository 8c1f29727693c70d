package round

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ForgetAfter is how long the last DOWN vote of a node keeps an outage open if the node doesn't vote again: a day, so that a node
// that was removed for good doesn't keep it open for ever. Two intervals of the check are added. The time starts with the node's
// last vote, or when the outage was opened if that is later. It doesn't start when the node was last seen up, so that an arbiter
// that starts in between gets the same result.
const ForgetAfter = 24 * time.Hour

// possiblyDown returns the sites that may still see the check down while its outage is open. These are the sites whose latest
// vote was DOWN, in the round that opened the outage or since. With a round r, they also include sites that have not answered in
// it, unless their latest vote was UP. An UP vote in the round outweighs DOWN votes from other nodes of the same site.
// Outsiders keep no outage open.
func (c *check) possiblyDown(def *events.Definition, r *round, now time.Time) []string {
	var votes []events.NodeVote
	f := c.facts(nil)
	for _, w := range c.results {
		if def.LooksFrom(w.node) && !f.IsOverruled(w.node) {
			votes = append(votes, events.NodeVote{Site: w.site, Vote: c.stance(r, w, now)})
		}
	}
	if r == nil {
		return events.Sites(votes, events.Down)
	}
	for _, n := range r.unanswered() {
		if _, spoke := c.find(n.name); !spoke && !c.forgotten(&lastResult{}, now) {
			votes = append(votes, events.NodeVote{Site: n.site, Vote: events.Down})
		}
	}
	return events.Sites(votes, events.Down)
}

// stance returns the vote to assume for a node: DOWN if it may still see the check down.
func (c *check) stance(r *round, w *lastResult, now time.Time) events.Vote {
	suspect := w.sinceOpened && w.vote == events.Down
	if r != nil {
		v, answered := r.vote(w.node)
		switch {
		case answered && v.Vote != events.None:
			return v.Vote
		case !answered && r.wasAsked(w.node):
			suspect = w.vote != events.Up
		}
	}
	if suspect && !c.forgotten(w, now) {
		return events.Down
	}
	return events.None
}

// forgotten reports whether the node's last vote is too old to keep an outage open.
func (c *check) forgotten(w *lastResult, now time.Time) bool {
	last, limit := w.voted, ForgetAfter
	if c.outage != nil && last.Before(c.outage.Opened) {
		last = c.outage.Opened
	}
	if c.def != nil {
		limit += blindAfter(c.def)
	}
	return now.Sub(last) > limit
}
