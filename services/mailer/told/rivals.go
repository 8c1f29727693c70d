package told

import "time"

// rivals are two events on one subject, with different ids. Either two arbiters have decided the same thing, or it has happened twice.
type rivals struct {
	about    string
	asked    rival // the event of which the recipient may still have to be notified
	notified rival // the event of which the recipient was notified without a majority
}

// rival is one of the two events.
type rival struct {
	decided time.Time // by its arbiter's clock
	seq     uint64    // its position in the log; 0: it isn't there
}

func (r rival) inLog() bool { return r.seq != 0 }

// mayBeOne reports whether the two can be the same thing, provided that nothing lies between them.
func (p rivals) mayBeOne() bool {
	if p.notified.inLog() {
		return !p.asked.inLog() // The log accepts the same thing only once.
	}
	notifiedLaterBy := p.notified.decided.Sub(p.asked.decided)
	if notifiedLaterBy.Abs() > SameFor {
		return false
	}
	// Suppose a beginning is in the log, and an arbiter that can't read the log decides one well after it. The first may have ended by then.
	afterLoggedBeginning := p.asked.inLog() && !ends(p.about) && notifiedLaterBy > SameMoment
	return !afterLoggedBeginning
}

// separatedBy reports whether an event in the log has undone one of the two before the other happened. At most one of the two is in the log.
func (p rivals) separatedBy(x Logged) bool {
	if !undoes(x.About, p.about) {
		return false
	}
	switch {
	case p.notified.inLog():
		return x.Seq > p.notified.seq
	case p.asked.inLog() && x.Seq > p.asked.seq:
		// x has undone the asked event, and only the clocks say whether the notified event came after that.
		if ends(p.about) {
			return x.Decided.Before(p.notified.decided)
		}
		// If the clocks leave that open, two beginnings count as two. The recipient gets no more messages for that: the asked beginning
		// is over, so it goes into one message with its end.
		return x.Decided.Sub(p.notified.decided) < Skew
	default: // The asked event follows x in the log, or isn't there. So what matters is whether x has undone the notified one.
		return !x.Decided.Before(p.notified.decided)
	}
}

// separatedAt reports whether an opposite event that isn't in the log lies between the two, going by when it was decided.
func (p rivals) separatedAt(opposite time.Time) bool {
	if opposite.After(p.notified.decided) && opposite.Before(p.asked.decided) {
		return true
	}
	// If it began again after the asked end, the notified end belongs to that later beginning.
	return ends(p.about) && opposite.After(p.asked.decided) && opposite.Before(p.notified.decided)
}
