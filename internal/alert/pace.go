package alert

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The events of alerts and of checks share the log, the mailers and their queue, which all work in order. So a flood waits here, before the
// log, and a check's event finds only a few dozen of one source ahead of it.
const (
	AtOnce    = 50 // events of one source that an arbiter lets pass without waiting
	PerSecond = 25 // and then, of all arbiters together
	newNames  = 5  // how often in a flood an alert with a new name overtakes it
)

// mostNames is after how many names the list begins anew, so that a source which never rests doesn't fill the memory.
const mostNames = 1000

// pace is how many events a source has had lately.
type pace struct {
	spent int       // less PerSecond for each Tick
	moved time.Time // when the last one was committed

	names     []string // of the alerts that have begun since the source was last at rest, while new ones count
	overtaken int      // how often one with a new name hasn't waited
}

// NameOf returns what the alerts of one rule have in common, whatever their hosts and labels: "diskfull".
func NameOf(c events.Check) string { return strings.TrimSuffix(c.Test, events.AlertMark+c.AlertID()) }

// isNew notes the name of an alert that fires, and reports whether the present flood hasn't had it.
func (p *pace) isNew(e *entry) bool {
	if p.spent == 0 || len(p.names) > mostNames {
		p.names, p.overtaken = nil, 0
	}
	name := NameOf(e.state.first.Check)
	if !e.state.on() || p.overtaken == newNames || slices.Contains(p.names, name) {
		return false
	}
	p.names = append(p.names, name)
	return true
}

// holds reports whether the job of an entry has to wait for a later Tick. Otherwise it counts the entry's next event. The record waits, too,
// unless an intake needs it: the journals have it, and the nodes are busy enough accepting the flood.
func (b *Book) holds(e *entry) bool {
	s := e.owner
	if !e.news || e.paid || e.hurried && e.unsaved() || e.view.ID == s.overflowID {
		return false
	}
	goesFirst := slices.ContainsFunc(e.view.Marks, func(m Mark) bool { return m.At.Equal(e.view.Latest) && b.leads(m.Node) })
	most := AtOnce
	if !goesFirst {
		most = PerSecond // That is spent as long as the arbiter that goes first works.
	}
	isNew := goesFirst && s.isNew(e)
	switch {
	case s.spent < most:
	case isNew:
		s.overtaken++
	default:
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
