package alert

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
)

// The events of alerts and of checks share the log, the mailers and their queue, which all work in order. So a flood waits here, before the
// log, and a check's event finds only a few dozen of one source ahead of it.
const (
	AtOnce    = 50 // events of one source that an arbiter lets pass without waiting
	PerSecond = 25 // and then, of all arbiters together
)

// pace is how many events a source has had lately.
type pace struct {
	spent int       // less PerSecond for each Tick
	moved time.Time // when the last one was committed
}

// holds reports whether the job of an entry has to wait for a later Tick. Otherwise it counts the entry's next event. The record waits, too,
// unless an intake needs it: the journals have it, and the nodes are busy enough accepting the flood.
func (b *Book) holds(e *entry) bool {
	s := e.owner
	if !e.news || e.paid || e.hurried && e.unsaved() || e.view.ID == s.overflowID {
		return false
	}
	most := AtOnce
	if !slices.ContainsFunc(e.view.Marks, func(m Mark) bool { return m.At.Equal(e.view.Latest) && b.leads(m.Node) }) {
		most = PerSecond // That is spent as long as the arbiter that goes first works.
	}
	if s.spent >= most {
		e.since = moment.Later(e.since, s.moved) // It isn't late while those before it are committed.
		return true
	}
	s.spent, e.paid = s.spent+1, true
	return false
}

// countEvent follows a change of an entry. news is whether it has an event to commit now. An event that it was waiting for counts whichever
// arbiter has committed it.
func (e *entry) countEvent(news bool, now time.Time) {
	last, s := e.lastEvent(), e.owner
	if e.news && last.After(e.lastCounted) {
		if !e.paid {
			s.spent = min(s.spent+1, 2*AtOnce)
		}
		s.moved, e.paid = now, false
	}
	e.lastCounted, e.news, e.paid = last, news, e.paid && news
}

// leads reports whether this arbiter goes first with the reports that a node has received.
func (b *Book) leads(node string) bool { return node == b.node || !b.peers[node].arbiter }
