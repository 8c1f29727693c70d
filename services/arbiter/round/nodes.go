package round

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/reach"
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
	able := s.able(c)
	needs := s.needs(c)
	switch enough := len(able) >= needs; {
	case enough && c.blind:
		c.blind, c.shortSince = false, time.Time{}
		s.change(c)
		s.emit(Decision{
			Kind: NotBlind, Check: c.Check, Votes: c.latestVotes(), Able: len(able), Agree: needs,
			Reason: fmt.Sprintf("%s can run this check again; %s", phrase.List(able), needed(needs, s.voter())),
		})
	case enough:
		c.shortSince = time.Time{}
	case c.shortSince.IsZero():
		c.shortSince = now
	case !c.blind && now.Sub(c.shortSince) >= blindAfter(c.def):
		c.blind = true
		s.change(c)
		s.emit(Decision{
			Kind: Blind, Check: c.Check, Votes: c.latestVotes(), Able: len(able), Agree: needs,
			Code: s.blindCode(c), Reason: events.CleanText(s.whyBlind(c, able), events.MaxReason),
		})
	}
	s.schedule(c)
}

// askable returns the nodes that can run the check, sorted by name, but not more than an event can list.
func (s *State) askable(c *check, def *events.Definition, except string) []*node {
	var out []*node
	for _, n := range s.nodes {
		if n.name != except && def.LooksFrom(n.name) && s.obstacle(c, n.name) == "" {
			out = append(out, n)
		}
	}
	slices.SortFunc(out, func(a, b *node) int { return compareNames(a.name, b.name) })
	return out[:min(len(out), events.MaxVotes-1)]
}

// obstacle returns why a node can't run the check; empty if it can.
func (s *State) obstacle(c *check, name string) string {
	n := s.nodes[name]
	switch {
	case !c.def.LooksFrom(name):
		return "does not run this check"
	case n == nil:
		return "is down"
	}
	if _, ok := slices.BinarySearch(n.plugins, c.def.Plugin); !ok {
		// The node lists only plugins that it can run. The file may exist without the right to execute it.
		return "has no check_" + c.def.Plugin + " it can run"
	}
	return ""
}

// obstacles returns the nodes that should run the check but have no result for it, with the reasons, sorted by node.
func (s *State) obstacles(c *check) []Obstacle {
	names := map[string]bool{}
	for name := range s.nodes {
		names[name] = true
	}
	for _, w := range c.results {
		names[w.node] = true
	}
	var out []Obstacle
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if !c.def.LooksFrom(name) {
			continue
		}
		reason := s.obstacle(c, name)
		if i, ok := c.find(name); reason == "" && ok {
			reason = s.whyNoVote(c, c.results[i])
		}
		if reason != "" {
			out = append(out, Obstacle{Node: name, Reason: reason})
		}
	}
	return out
}

// whyNoVote returns why a node's latest result says nothing about the check; empty if it does.
func (s *State) whyNoVote(c *check, w *lastResult) string {
	switch {
	case w.undecided():
		return "reports " + alike.Reported(w.status, firstLine(w.output))
	case s.lacksInsider(c, w):
		return reach.Never
	default:
		return ""
	}
}

// blindCode returns what the latest results say about why a check is blind.
func (s *State) blindCode(c *check) troublecode.Code {
	code := troublecode.Plain
	for _, w := range c.results {
		if s.obstacle(c, w.node) == "" {
			code = troublecode.Merge(code, troublecode.OfResult(w.status, w.output))
		}
	}
	return code
}

// able returns the sites that can run the check: at least one of their nodes can, and its latest result, if there is one, is not
// undecided. If only some sites run the check regularly and none of them can, there are none: nobody would notice that it is down.
func (s *State) able(c *check) []string {
	if c.def.Sites > 0 && !s.isWatched(c) {
		return nil
	}
	var sites []string
	for _, n := range s.nodes {
		if !slices.Contains(sites, n.site) && s.canRun(c, n.name) {
			sites = append(sites, n.site)
		}
	}
	slices.Sort(sites)
	return sites
}

func (s *State) canRun(c *check, name string) bool {
	if s.obstacle(c, name) != "" {
		return false
	}
	i, ok := c.find(name)
	return !ok || !c.results[i].undecided() && !s.lacksInsider(c, c.results[i])
}

// isWatched reports whether one of the nodes that run the check regularly can do so.
func (s *State) isWatched(c *check) bool {
	if s.up == nil {
		for _, n := range s.nodes {
			s.up = append(s.up, events.Presence{Node: n.name, Site: n.site, Plugins: n.plugins})
		}
		slices.SortFunc(s.up, func(a, b events.Presence) int { return compareNames(a.Node, b.Node) })
	}
	return slices.ContainsFunc(c.def.Chosen(s.up, nil), func(i int) bool { return s.canRun(c, s.up[i].Node) })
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
