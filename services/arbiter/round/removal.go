package round

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// RemovedAfter is how long a check must be missing from the merged configuration before its outage ends with a removed event.
// That leaves time to rename a host's folder, or to move a check from one node's files to another's. The time starts again when
// an arbiter starts.
const RemovedAfter = time.Minute

// markMissing notes that the configuration doesn't have a check, if it has been read.
func (s *State) markMissing(c *check, now time.Time) {
	if !s.configured || c.def != nil || !c.missing.IsZero() {
		return
	}
	c.missing = now
	s.schedule(c)
}

// restore notes that the configuration has a check, perhaps again. A removal that waits for its next attempt is given up.
func (s *State) restore(c *check) {
	c.missing = time.Time{}
	p := c.pending
	switch {
	case p == nil || !p.removes():
	case p.writing:
		p.cancelled = true
	default:
		c.pending = nil
	}
}

// removal returns when the outage of a check ends because the check was removed; false if there is no such outage.
func (c *check) removal() (time.Time, bool) {
	return c.missing.Add(RemovedAfter), c.outage != nil && c.pending == nil && c.def == nil && !c.missing.IsZero()
}

// proposeRemoved ends an outage because its check was removed. There are no votes, because no node runs the check any more.
func (s *State) proposeRemoved(c *check, now time.Time) {
	o := &events.Outage{
		Event: events.Removed, Outage: c.outage.Outage, ID: events.EventID(c.outage.Outage, events.Removed), Check: c.Check,
		Time: now, Opened: c.outage.Opened, Agree: c.outage.Agree, Reason: whyRemoved(s.clock.Of(c.missing), c.lostBy), By: s.by, Note: c.outage.Note,
	}
	if i := slices.IndexFunc(s.paused, func(p events.Pause) bool { return p.Check == c.Check }); i >= 0 {
		o.Paused = true
		o.Reason = "paused by " + s.paused[i].By + " at " + s.paused[i].Since.UTC().Format(clockLayout)
	} else if source, off := s.off[c.Check]; off {
		o.Paused = true
		o.Reason = "paused by \"off: true\" in its file on " + source
	}
	c.pending = &proposal{undated: o, since: now}
	s.propose(c)
}

// removes reports whether the proposal ends an outage because its check was removed. Such a decision has no round, is given up
// when the check is added again, and is never published without a majority: it can wait.
func (p *proposal) removes() bool { return p.outage.Event == events.Removed }
