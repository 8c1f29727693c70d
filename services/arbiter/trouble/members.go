package trouble

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// maxNodes is how many nodes are remembered at most.
	maxNodes = 1000
	// clocksApart is how much the clocks of two nodes may differ.
	clocksApart = time.Minute
)

// Members has the nodes that run a member of the bus. The caller passes it every few seconds. If no member answers, it is
// ignored.
type Members struct {
	Here   map[string]string // members that answer, by name, with their addresses as listed; "": not listed
	Listed []string          // the addresses that these members list
	// Former has earlier names of these members, with the time of the change: their data folder was used again under another
	// name.
	Former map[string]time.Time
	Disks  map[string]Disk // problems of the disks of these members, by name

	Hidden []string // members that don't answer, but are connected to one that does
	Cut    string   // which running members can't reach each other, for people; empty: none
	Behind string   // whose copies are behind, likewise
}

// Expected has the nodes that were known before this arbiter started, with their addresses as in Members. Those that don't report
// are reported as down.
type Expected struct{ Nodes map[string]string }

func (Members) input()  {}
func (Expected) input() {}

// Known returns the nodes to remember across a restart, with their addresses.
func Known(s *State) map[string]string {
	known := map[string]string{}
	for name, n := range s.nodes {
		if n.retired.IsZero() && !n.forgotten && !n.renamed && len(known) < maxNodes {
			known[name] = n.addr
		}
	}
	return known
}

// Removed returns since when some names belong to no node any more: no member lists the node, or it has another name.
func Removed(s *State) map[string]time.Time {
	removed := map[string]time.Time{}
	for name, until := range s.former {
		removed[name] = until.Add(clocksApart)
	}
	for name, n := range s.nodes {
		if !n.retired.IsZero() {
			removed[name] = n.retired
		}
	}
	return removed
}

func (s *State) expected(in Expected, now time.Time) {
	for name, addr := range in.Nodes {
		if s.nodes[name] == nil && len(s.nodes) < maxNodes {
			s.nodes[name] = &node{lastSeen: now, down: true, neverSeen: true, addr: addr}
			s.keyState(events.TroubleKey{Kind: events.TroubleNode, Node: name})
		}
	}
}

// members stores which members answer. A node that runs plugins is up while it reports so itself. Others only run a member of the
// bus, and are up while it answers. A node whose address no member lists any more was removed.
func (s *State) members(in Members, now time.Time) {
	if len(in.Here) == 0 {
		return
	}
	s.former = in.Former
	s.setDisks(in, now)
	s.cut.set(in.Cut, now)
	s.behind.set(in.Behind, now)
	for name, addr := range in.Here {
		if n := s.nodes[name]; n == nil || !n.prober {
			s.present(name, now)
		}
		s.nodes[name].member = true
		if addr != "" {
			s.nodes[name].addr = addr
		}
	}
	for name, n := range s.nodes {
		_, here := in.Here[name]
		if !here && !n.prober && !n.down && now.Sub(n.lastSeen) > events.PresenceTimeout {
			s.nodeDown(name, false, now)
		}
		n.hide(name, in.Hidden, now)
		switch {
		case n.addr == "" || here || slices.Contains(in.Listed, n.addr):
			n.retired = time.Time{}
		case n.retired.IsZero():
			n.retired = now
		}
		until, former := in.Former[name]
		n.renamed = former && n.down && (n.neverSeen || n.lastSeen.Before(until.Add(clocksApart)))
	}
}
