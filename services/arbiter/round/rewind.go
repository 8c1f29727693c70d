package round

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A log can lose events: it drops old ones, somebody restores an older state of it, or its copies have diverged. An arbiter that
// went on believing in a lost outage would never declare it again, and the log would refuse all its proposals for that check.

// Rewound is the last event of a check according to the log's leader, which was asked when the arbiter knew the event with the
// sequence From. Seq is 0 if the log has none; Outage names the check even then. It is ignored unless it contradicts that event.
//
// A wrong Rewound, from a leader that is out of date, does no harm: the log refuses the next proposal, and the caller reads it again.
type Rewound struct {
	Committed
	From uint64
}

func (Rewound) input() {}

// Missing returns the checks whose last known event a copy of the log lacks, each with the sequence of that event. last returns a
// check's last event in that copy. The copy may only be behind, so the caller asks the leader, and passes the answer as Rewound.
func Missing(s *State, last func(events.Check) Committed) map[events.Check]uint64 {
	missing := map[events.Check]uint64{}
	for name, c := range s.checks {
		if c.seq > 0 && c.lostIn(last(name)) {
			missing[name] = c.seq
		}
	}
	return missing
}

// lostIn reports whether a log with this last event lacks the last one that the arbiter knows. Events of a newer version have no id.
func (c *check) lostIn(log Committed) bool {
	return log.Seq < c.seq || log.Seq == c.seq && c.last != "" && log.Outage.ID != "" && log.Outage.ID != c.last
}

// rewind follows a log that has lost events of a check. An open outage is proposed again with its old id, so that people who were
// notified aren't notified again, and learn when it ends.
func (s *State) rewind(in Rewound, now time.Time) {
	c := s.checks[in.Outage.Check]
	if c == nil || c.seq != in.From || !c.lostIn(in.Committed) {
		return
	}
	lost := c.outage
	if lost != nil { // Whatever was about to end it has to wait until it is in the log again.
		s.countOvertaken(c)
		c.pending, c.round = nil, nil
		s.emit(Decision{Kind: Lost, Check: c.Check, Round: lost.Round, Reason: whyLost, Outage: lost})
	}
	c.seq, c.last = 0, ""
	s.adoptClosed(c, &events.Outage{}, now)
	s.committed(in.Outage, in.Seq, now)
	if lost != nil {
		s.remember(Remembered{Outage: lost, Since: lost.Time}, now)
	}
	s.dropUnused(c)
	s.schedule(c)
}

const whyLost = "the history no longer has this outage"
