package round

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// remember proposes again an event that this arbiter published as uncommitted before a restart. People were notified of it, so it
// must get into the log. Only then the opposite event can follow. It does nothing if the log already has a newer event.
func (s *State) remember(in Remembered, now time.Time) {
	o := in.Outage
	c := s.checks[o.Check]
	if c == nil || c.def == nil || c.pending != nil || !c.follows(o, in.Since) {
		return
	}
	if o.Event == events.Opened {
		s.recallVotes(c, o, now)
	}
	s.countOvertaken(c)
	c.round = recalled(o, c.def, in.Since)
	// The log may accept it at once. So wait as long as the first time before publishing it again.
	c.pending = &proposal{outage: o, since: in.Since, publishAt: now.Add(events.UncommittedAfter)}
	s.propose(c)
	s.schedule(c)
}

// follows reports whether an event that was decided at that time can be the next one in the log.
func (c *check) follows(o *events.Outage, decided time.Time) bool {
	if o.Event == events.Closed {
		return c.outage != nil && c.outage.Outage == o.Outage
	}
	return o.Event == events.Opened && c.outage == nil && c.closed.Before(decided)
}

// recallVotes stores the votes of the event as the latest results of their nodes, unless a node has sent a newer one. They
// arrived before the restart.
func (s *State) recallVotes(c *check, o *events.Outage, now time.Time) {
	for _, v := range o.Votes {
		if v.Vote == events.None {
			continue
		}
		switch w := s.result(c, v.Node, v.Site, now); {
		case w.arrived.Before(v.Time):
			s.adoptVote(c, w, v)
		case w.voted.Before(v.Time): // The node has only abstained since.
			w.vote, w.voted = v.Vote, v.Time
		}
	}
}

// recalled returns the round that decided an event, as far as the event contains it.
func recalled(o *events.Outage, def *events.Definition, decided time.Time) *round {
	return &round{
		id: o.Round, closing: o.Event == events.Closed, def: def, started: decided, deadline: decided,
		votes: slices.Clone(o.Votes), sent: true, decided: true,
	}
}
