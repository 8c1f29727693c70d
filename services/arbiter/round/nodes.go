package round

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// blindIntervals is for how many intervals too few sites can run a check before it is blind. So the restart of a node makes no
// check blind.
const blindIntervals = 2

func blindAfter(d *events.Definition) time.Duration { return blindIntervals * d.Interval.Duration() }

func (s *State) present(p *events.Presence, now time.Time) {
	old := s.nodes[p.Node]
	if old != nil && old.site == p.Site && slices.Equal(old.plugins, p.Plugins) {
		return
	}
	n := &node{name: p.Node, site: p.Site, plugins: slices.Sorted(slices.Values(p.Plugins))}
	s.nodes[p.Node], s.up = n, nil
	s.recordForAll(now, func(c *check) tapeInput { return tapeInput{Present: new(n.tapeNode(c.def))} })
	s.updateBlindOf(p.Node, now)
}

func (s *State) gone(name string, now time.Time) {
	if s.nodes[name] == nil {
		return
	}
	delete(s.nodes, name)
	s.up = nil
	s.recordForAll(now, func(*check) tapeInput { return tapeInput{Gone: name} })
	s.updateBlindOf(name, now)
}

func (s *State) updateBlindOf(name string, now time.Time) {
	for _, c := range s.sorted() {
		if c.def != nil && c.def.LooksFrom(name) {
			s.updateBlind(c, now)
		}
	}
}

// updateBlind decides whether a check is blind: too few sites can run it. It is called after each change of that.
func (s *State) updateBlind(c *check, now time.Time) {
	j := s.judgement(c)
	switch enough := !j.TooFew(); {
	case enough && c.blind:
		c.blind, c.shortSince = false, time.Time{}
		s.change(c)
		s.emit(Decision{
			Kind: NotBlind, Check: c.Check, Votes: c.latestVotes(), Able: len(j.Able), Agree: j.Needed,
			Reason: fmt.Sprintf("%s can run this check again; %s", phrase.List(j.Able), needed(j.Needed, s.voter())),
		})
	case enough:
		c.shortSince = time.Time{}
	case c.shortSince.IsZero():
		c.shortSince = now
	case !c.blind && now.Sub(c.shortSince) >= blindAfter(c.def):
		c.blind = true
		s.change(c)
		s.emit(Decision{
			Kind: Blind, Check: c.Check, Votes: c.latestVotes(), Able: len(j.Able), Agree: j.Needed,
			Code: troublecode.OfObstacles(j.Obstacles), Reason: events.CleanText(s.whyBlind(c, &j), events.MaxReason),
		})
	}
	s.schedule(c)
}

// askable returns the nodes that can run the check, sorted by name, but not more than an event can list.
func (s *State) askable(c *check, def *events.Definition, except string) []*node {
	var out []*node
	for _, n := range s.nodes {
		if n.name != except && def.LooksFrom(n.name) && s.canRun(c, n.name) {
			out = append(out, n)
		}
	}
	slices.SortFunc(out, func(a, b *node) int { return compareNames(a.name, b.name) })
	return out[:min(len(out), events.MaxVotes-1)]
}

// canRun reports whether a node is up, runs the check, and has its plugin.
func (s *State) canRun(c *check, name string) bool {
	n := s.nodes[name]
	return n != nil && c.def.LooksFrom(name) && c.def.Lacks(n.plugins) == ""
}

// latestVotes returns the latest result of each node as a vote.
func (c *check) latestVotes() []events.NodeVote {
	votes := make([]events.NodeVote, 0, len(c.results))
	for _, w := range c.results {
		if w.status != "" {
			votes = append(votes, w.asVote())
		}
	}
	return votes
}
