package trouble

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Answered has the health of the processes that have answered. The caller passes it regularly, and soon after a node has started.
type Answered struct{ All []events.Health }

func (Answered) input() {}

// crashes is what a node has last said about whether it keeps dying. While it is down, that stays as it is.
type crashes struct {
	condition
	quotes   string
	answered time.Time
}

func (s *State) setCrashes(in Answered, now time.Time) {
	dying := map[string]events.Problem{}
	for _, h := range in.All {
		for _, p := range h.Problems {
			if problem.Code(p.Code) == problem.NodeKeepsDying {
				dying[h.Node] = p
			}
		}
	}
	for _, h := range in.All {
		key := events.TroubleKey{Kind: events.TroubleCrashes, Node: h.Node}
		p, dies := dying[h.Node]
		if !dies && s.keys[key] == nil {
			continue // The usual case.
		}
		s.keyState(key)
		c := s.crashes[h.Node]
		if c == nil {
			c = &crashes{}
			s.crashes[h.Node] = c
		}
		c.set(p.Text, now)
		c.quotes = troublecode.Fingerprint(p)
		c.answered = now
	}
}

// dueCrashes begins a trouble without a grace: the node has waited for three ends, and this arbiter may be about to die, too. Arbiters ask
// at different times, so only an answer counts that is newer than the last event.
func (s *State) dueCrashes(m *keyState) (time.Time, events.TroubleEvent, bool) {
	c, open := s.crashes[m.key.Node], m.open()
	switch {
	case open != nil && s.isRemoved(m.key.Node):
		return moment.Later(s.nodes[m.key.Node].retired, m.learned).Add(s.rules.Back), events.Ended, true
	case c == nil:
	case open == nil && c.why != "":
		return c.answered, events.Began, c.answered.After(m.learned)
	case open != nil && c.why == "":
		return c.answered, events.Ended, c.answered.Sub(moment.Later(c.changed, m.learned)) >= s.rules.Back
	}
	return time.Time{}, "", false
}

// isRemoved reports whether no node with this name will answer again.
func (s *State) isRemoved(name string) bool {
	n := s.nodes[name]
	return n != nil && (n.forgotten || n.renamed || !n.retired.IsZero())
}

func (s *State) describeCrashes(t *events.Trouble) {
	switch {
	case t.Event == events.Began:
		t.Reason = "node " + t.Node + ": " + s.crashes[t.Node].why
		t.Quotes = s.crashes[t.Node].quotes
	case s.isRemoved(t.Node):
		t.Retired = true
		t.Reason = "node " + t.Node + " was removed or renamed"
	default:
		t.Reason = "node " + t.Node + " is stable again, after " + lasted(t, t.Time)
	}
}
