package round

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func (s *State) catalog(checks []events.Definition, now time.Time) {
	s.configured, s.defs = true, checks
	for _, c := range s.sorted() {
		ok := events.FindDefinition(checks, c.Check) != nil
		if !ok && c.def != nil {
			s.remove(c, now)
		}
		if !ok {
			s.markMissing(c, now)
		}
	}
	for i := range checks {
		c := s.entry(checks[i].Check)
		c.forgetAddressesIfEdited(&checks[i].Run)
		if c.def == nil || len(c.def.Fallback) == 0 {
			c.proberVoted = now
		}
		c.def = &checks[i]
		s.restore(c)
		if c.recording() {
			c.round.tape.addDefinition(*c.def, s.tapeNodes(c), c.round.now(now))
		}
		s.updateBlind(c, now)
	}
}

// remove handles a check that was removed from the configuration. Its outage stays open for RemovedAfter, see markMissing. A
// proposal that is being written can't be cancelled. One that waits for its next attempt is given up, unless people may have been
// notified without a majority: then the outage must get into the log, so that its end can follow.
func (s *State) remove(c *check, now time.Time) {
	if c.round != nil && !c.round.decided {
		now = c.round.now(now)
		c.round.tape.add(tapeInput{Removed: true}, now)
		s.endDismissed(c, whyUnconfigured, now)
	}
	if c.pending != nil && !c.pending.writing && c.pending.published == 0 {
		c.pending, c.round = nil, nil
	}
	c.lostBy, c.def, c.shortSince, c.blind = c.def.Group, nil, time.Time{}, false
	s.schedule(c)
	s.dropUnused(c)
}

// dropUnused frees what a check that isn't configured no longer needs. That includes its results, unless they could close an
// outage if the check is added again. It drops the whole entry if the log has no event that the next proposal must follow.
func (s *State) dropUnused(c *check) {
	if c.def != nil || c.pending != nil {
		return
	}
	if c.outage == nil {
		c.results = nil
	}
	if c.seq == 0 {
		delete(s.checks, c.Check)
	}
}
