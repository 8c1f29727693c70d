package trouble

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Disk is a problem of a node's disk.
type Disk struct {
	Why    string // one sentence for people
	Quotes string // troublecode.Fingerprint of the problem
	Urgent bool   // the node can't store anything, so it doesn't count in the majority
}

// disk is the state of one node's disk.
type disk struct {
	Disk              // the current state; Why is empty if the disk is OK
	changed time.Time // since when it has a problem, or has none
	urgent  time.Time // since when the problem is urgent; zero: it isn't
}

// setDisks stores the state of the disks of all members that answer. The others are unknown.
func (s *State) setDisks(in Members, now time.Time) {
	for name := range in.Here {
		is, d := in.Disks[name], s.disks[name]
		if d == nil {
			if is.Why == "" && s.keys[diskKey(name)] == nil {
				continue // The usual case.
			}
			d = &disk{changed: now}
			s.disks[name] = d
			s.keyState(diskKey(name))
		}
		if (is.Why == "") != (d.Why == "") {
			d.changed = now
		}
		switch {
		case !is.Urgent:
			d.urgent = time.Time{}
		case d.urgent.IsZero():
			d.urgent = now
		}
		d.Disk = is
	}
}

func diskKey(node string) events.TroubleKey {
	return events.TroubleKey{Kind: events.TroubleDisk, Node: node}
}

func (s *State) dueDisk(m *keyState) (time.Time, events.TroubleEvent, bool) {
	d, n, open := s.disks[m.key.Node], s.nodes[m.key.Node], m.open()
	switch {
	case open != nil && n != nil && (n.forgotten || !n.retired.IsZero()):
		return moment.Later(n.retired, m.learned).Add(s.rules.Back), events.Ended, true
	case d == nil || n != nil && n.down:
		return time.Time{}, "", false
	case open == nil && d.Why != "":
		at := moment.Later(d.changed, s.graceFrom).Add(s.rules.Node)
		if n != nil { // What a node said before its absence is old, and now it has to catch up.
			at = moment.Later(at, n.since.Add(s.rules.Back))
		}
		return at, events.Began, true
	case open != nil && d.Why == "":
		return moment.Later(d.changed, m.learned).Add(s.rules.Back), events.Ended, true
	case open != nil && !open.Urgent && !d.urgent.IsZero():
		return moment.Later(d.urgent, s.graceFrom).Add(s.rules.Node), events.Grew, true
	}
	return time.Time{}, "", false
}

func (s *State) describeDisk(t *events.Trouble) {
	d := s.disks[t.Node]
	switch {
	case t.Event == events.Ended && (d == nil || d.Why != ""):
		t.Reason = "node " + t.Node + " was removed: no node lists it any more"
	case t.Event == events.Ended:
		t.Reason = "the disk of node " + t.Node + " is OK again, after " + lasted(t, t.Time)
	default:
		if t.Event == events.Began {
			t.Began = s.clock.Of(d.changed)
		}
		t.Urgent, t.Reason = d.Urgent, "node "+t.Node+": "+d.Why
		t.Quotes = d.Quotes
	}
}
