package trouble

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// node is a node that has reported, or is expected to.
type node struct {
	lastSeen  time.Time // when it last reported; if it never has, since when it is expected
	since     time.Time // since when it is up, if it is
	missed    time.Time // since when this arbiter has listened in vain, if it is down; not before a pause of the arbiter
	down      bool
	stopped   bool
	neverSeen bool // it has never reported to this arbiter
	hidden    bool // its messages may be missing only because of a cut; see hide

	offline bool      // as of its last report
	prober  bool      // it runs plugins, and reports itself that it is up
	member  bool      // it has answered as a member
	addr    string    // of its member, as listed by the members; empty: none is known
	retired time.Time // since when no member lists that address; zero: one does

	forgotten bool // it was removed, according to the log
	renamed   bool // it is up under another name
}

func (s *State) present(name string, now time.Time) {
	n := s.nodes[name]
	if n == nil {
		n = &node{down: true}
		s.nodes[name] = n
		s.keyState(events.TroubleKey{Kind: events.TroubleNode, Node: name})
	}
	if n.down {
		n.down, n.since = false, now
	}
	n.lastSeen, n.neverSeen, n.retired, n.forgotten, n.renamed = now, false, time.Time{}, false, false
}

// isRemote reports whether the node is only a client of the bus.
func (n *node) isRemote() bool { return !n.member && n.addr == "" }

// hide notes whether a cut explains the silence of a node. A hidden member is up, and any remote prober may be connected to it. The
// arbiters that reach all members still report a prober that is down.
func (n *node) hide(name string, members []string, now time.Time) {
	runs := slices.Contains(members, name)
	n.hidden = runs || n.isRemote() && len(members) > 0
	if n.hidden {
		n.missed = now
	}
	if runs {
		n.lastSeen = now
	}
}

// setForgotten follows an event of the log about a removed node. An operator may have removed it.
func (s *State) setForgotten(t *events.Trouble) {
	if n := s.nodes[t.Node]; n != nil && t.Retired {
		n.forgotten = n.down
	}
}

func (s *State) nodeDown(name string, goodbye bool, now time.Time) {
	n := s.nodes[name]
	if n == nil || n.down {
		return
	}
	n.down, n.stopped, n.missed = true, goodbye, now.Add(-2*events.PresenceTimeout) // Without a pause it is noticed sooner.
	if goodbye {
		n.lastSeen = now
	}
}

func (s *State) dueNode(m *keyState) (time.Time, events.TroubleEvent, bool) {
	n := s.nodes[m.key.Node]
	switch {
	case n == nil || n.forgotten:
	case n.renamed:
		return moment.Later(n.lastSeen, m.learned).Add(s.rules.Back), events.Ended, m.open() != nil
	case n.down && !n.retired.IsZero():
		return moment.Later(n.retired, m.learned).Add(s.rules.Back), events.Ended, m.open() != nil
	case m.open() == nil && n.down:
		grace := s.rules.Node
		if n.stopped {
			grace = s.rules.Goodbye
		}
		return moment.Later(moment.Later(n.lastSeen, n.missed), s.graceFrom).Add(grace), events.Began, !n.hidden
	case m.open() != nil && !n.down && n.lastSeen.After(m.learned): // Otherwise it may be about to be reported down here, too.
		return moment.Later(n.since, m.learned).Add(s.rules.Back), events.Ended, true
	}
	return time.Time{}, "", false
}

// AskNotMonitored sets whom to ask when a node is lost. The function returns the checks that the node may run, and that no other node can
// run now, sorted. They become blind only after two intervals, which is too late for the notification about the node.
func AskNotMonitored(s *State, without func(node string) []events.Check) { s.notMonitored = without }

func (s *State) listNotMonitored(t *events.Trouble) {
	if s.notMonitored == nil {
		return
	}
	all := s.notMonitored(t.Node)
	t.NotMonitored = slices.Clone(all[:min(len(all), events.MaxBlindListed)])
	t.NotMonitoredTotal = len(all)
}

// describeNode writes the reason. People may read it a year later, so it says since when a node is down, and not for how long.
func (s *State) describeNode(t *events.Trouble) {
	n := s.nodes[t.Node]
	lastSeen := s.clock.Of(n.lastSeen)
	t.Prober = n.prober && n.isRemote()
	if t.Event == events.Began {
		t.Began = lastSeen
		s.listNotMonitored(t)
	}
	switch {
	case t.Event == events.Ended && n.renamed:
		t.Retired = true
		t.Reason = "node " + t.Node + " was renamed: its data folder is in use under another name"
	case t.Event == events.Ended && n.down:
		t.Retired = true
		t.Reason = "node " + t.Node + " was removed: no node lists it any more"
	case n.neverSeen:
		t.Code = string(troublecode.NeverSeen)
		t.Reason = troublecode.WhyNeverSeen(t.Node, "this node", lastSeen)
	case t.Event == events.Ended:
		t.Reason = "node " + t.Node + " is up again, after " + lasted(t, s.clock.Of(n.since))
	case n.stopped:
		t.Code = string(troublecode.Gone)
		t.Reason = "node " + t.Node + " was stopped at " + troublecode.Clock(lastSeen) + ", and has not started again"
	default:
		t.Code = string(troublecode.Gone)
		t.Reason = "node " + t.Node + " is down: no message from it since " + troublecode.Clock(lastSeen)
	}
}
