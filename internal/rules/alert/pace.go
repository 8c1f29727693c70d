package alert

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The events of alerts and of checks share the log, the mailers and their queue, which all work in order. So a flood waits here, before the
// log, and a check's event finds only a few dozen of one source ahead of it. Within a source, each team has its share of the pace.
const (
	AtOnce    = 50 // events of one source that an arbiter lets pass without waiting
	PerSecond = 25 // and then, of all arbiters together
	newNames  = 5  // how often in a flood an alert with a new name overtakes it
)

// mostNames is after how many names the list begins anew, so that a source which never rests doesn't fill the memory.
const mostNames = 1000

// pace is how many events a source has had lately.
type pace struct {
	spent        int       // less PerSecond for each Tick
	backlogMoved time.Time // when another arbiter last committed one that had waited

	names     []string // of the alerts that have begun since the source was last at rest, while new ones count
	overtaken int      // how often one with a new name hasn't waited

	shares map[share]int // what each has spent lately
}

// share is the beginnings, or the ends, of a source's alerts for the same recipients. Each has an equal part of PerSecond, and what one
// leaves goes to the others. So no team waits for the flood of another team, and an end doesn't wait for a flood of beginnings.
type share struct {
	team string
	ends bool
}

// tick lets further events pass.
func (p *pace) tick() {
	p.spent = max(p.spent-PerSecond, 0)
	if p.spent == 0 {
		p.shares = nil
	}
	maps.DeleteFunc(p.shares, func(_ share, spent int) bool { return spent == 0 }) // It had no event in a whole second.
	for k, spent := range p.shares {
		p.shares[k] = max(spent-p.part(), 0)
	}
}

// part returns how many events each share may have in a second.
func (p *pace) part() int { return max(PerSecond/len(p.shares), 1) }

// join returns the share that counts an event. With very many teams, the last ones have a share together.
func (p *pace) join(k share) share {
	if p.shares == nil {
		p.shares = map[share]int{}
	}
	if _, known := p.shares[k]; !known && len(p.shares) >= PerSecond {
		k.team = ""
	}
	if _, known := p.shares[k]; !known {
		p.shares[k] = 0
	}
	return k
}

// hasLeft reports whether a share has had less than its part. A single one has only what the source has.
func (p *pace) hasLeft(k share) bool { return len(p.shares) > 1 && p.shares[k] < p.part() }

// shareOf returns the share of an entry's next event. The entry keeps it while it waits, because a file may have many rules.
func (b *Book) shareOf(e *entry) share {
	if e.share == nil {
		check := e.view.check(e.state.first)
		r := Report{Sender: e.view.Sender, Host: check.Host, Name: NameOf(check), Alert: *e.view.text(e.state.first)}
		e.share = &share{team: strings.Join(b.recipients(&r), "\n"), ends: e.hasBegun() && !e.state.on()}
	}
	return e.owner.join(*e.share)
}

// hasBegun reports whether the last event of an entry has opened an outage or a warning.
func (e *entry) hasBegun() bool {
	return slices.ContainsFunc(e.slots, func(s slot) bool { return s.open })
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
func (b *Book) holds(e *entry, now time.Time) bool {
	s := e.owner
	if !e.news || e.paid || e.hurried && e.unsaved() || e.view.ID == s.overflowID {
		return false
	}
	goesFirst := slices.ContainsFunc(e.view.Marks, func(m Mark) bool { return m.At.Equal(e.view.Latest) && b.leads(m.Node) })
	if !goesFirst && s.anotherWorks(now) {
		return true
	}
	most := AtOnce
	if !goesFirst {
		most = PerSecond // That is spent as long as the arbiter that goes first works.
	}
	isNew := goesFirst && s.isNew(e)
	k := b.shareOf(e)
	switch {
	case s.spent < most, goesFirst && s.hasLeft(k):
	case isNew:
		s.overtaken++
	default:
		return true
	}
	e.pay()
	return false
}

// pay counts an entry's next event, and lets it pass.
func (e *entry) pay() {
	e.owner.spent++
	e.chargeShare()
	e.paid = true
}

// chargeShare counts an event against the share of its entry, if this arbiter has looked that up.
func (e *entry) chargeShare() {
	s := e.owner
	if e.share != nil {
		k := s.join(*e.share)
		s.shares[k] = min(s.shares[k]+1, 2*s.part())
	}
}

// countEvent follows a change of an entry. news is whether it has an event to commit now. An event that it was waiting for counts whichever
// arbiter has committed it. If an alert was resolved while its beginning waited, the end follows at once, and people get WAS DOWN.
func (b *Book) countEvent(e *entry, news bool, now time.Time) {
	last, s := e.lastEvent(), e.owner
	if e.news && last.After(e.lastCounted) {
		endFollows := e.paid && news && e.hasBegun()
		if !e.paid {
			s.spent = min(s.spent+1, 2*AtOnce)
			e.chargeShare()
		}
		b.noteCommit(e, now)
		e.paid = false
		if endFollows {
			e.pay()
		}
		e.share = nil
	}
	e.lastCounted, e.news, e.paid = last, news, e.paid && news
}

// leads reports whether this arbiter goes first with the reports that a node has received.
func (b *Book) leads(node string) bool { return node == b.node || !b.peers[node].arbiter }
