package round

import (
	"iter"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Reports is what the nodes last reported about a check.
type Reports struct {
	events.Check
	Interval time.Duration
	Agree    int
	Open     bool              // its outage is committed
	Results  []events.NodeVote // the latest of each node, sorted by node; without outsiders
}

// Unusual returns the configured checks of which a node's latest result is not OK, and those for which also returns true.
func Unusual(s *State, also func(events.Check) bool) iter.Seq[Reports] {
	return func(yield func(Reports) bool) {
		for name, c := range s.checks {
			if c.def == nil || !c.unusual() && !also(name) {
				continue
			}
			r := Reports{Check: name, Interval: c.def.Interval.Duration(), Agree: s.inForce(c).Agree, Open: c.outage != nil}
			r.Results = make([]events.NodeVote, 0, len(c.results))
			outsiders := s.judgement(c).Outsiders
			for _, w := range c.results {
				if c.def.LooksFrom(w.node) && !slices.Contains(outsiders, w.node) {
					r.Results = append(r.Results, w.asVote())
				}
			}
			if len(r.Results) == 1 && len(outsiders) > 0 { // No second node will ever see a warning.
				r.Agree = 1
			}
			if !yield(r) {
				return
			}
		}
	}
}

func (c *check) unusual() bool {
	for _, w := range c.results {
		if w.status != events.OK {
			return true
		}
	}
	return false
}

// IsConfigured reports whether a check is configured.
func IsConfigured(s *State, name events.Check) bool {
	c := s.checks[name]
	return c != nil && c.def != nil
}
