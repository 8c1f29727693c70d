package round

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Forgotten is a node that is gone for good, or has another name now. Its votes from before At keep no outage open. The caller repeats it for
// as long as AbsentVoters has the node.
type Forgotten struct {
	Node string
	At   time.Time
}

func (Forgotten) input() {}

// AbsentVoters returns the nodes that are down, and whose DOWN votes may keep an outage open, or who are insiders that outsiders wait for.
// They are sorted.
func AbsentVoters(s *State) []string {
	absent := map[string]bool{}
	for _, c := range s.checks {
		hasSilence := c.hasSilence()
		for _, w := range c.results {
			keepsOpen := c.outage != nil && w.vote == events.Down
			overrules := hasSilence && w.reach.Reached
			if (keepsOpen || overrules) && s.nodes[w.node] == nil {
				absent[w.node] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(absent))
}

// forget drops a node's results. It leaves out checks with a current round, whose tape has them.
func (s *State) forget(in Forgotten) {
	if s.nodes[in.Node] != nil {
		return
	}
	for _, c := range s.checks {
		i, found := c.find(in.Node)
		if found && c.round == nil && !c.results[i].arrived.After(in.At) {
			c.results = slices.Delete(c.results, i, i+1)
			s.change(c)
		}
	}
}
