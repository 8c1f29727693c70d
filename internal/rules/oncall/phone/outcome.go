package phone

import (
	"fmt"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The words of outcomes. No decision reads them.
const (
	unanswered     = "nobody answered "
	declined       = " was declined, or the line was busy"
	unacknowledged = ", but nobody acknowledged it"
	endedFirst     = ", and the outage has ended meanwhile"

	// NoCall is the reply that is stored for a notification for which no phone rings.
	NoCall = "no call: the phone rings only while something is down and not acknowledged"
	// NoRepetition is the reply for a repeated round that would use up the calls of an hour.
	NoRepetition = "no further call: half of per_hour is kept for new outages"
)

// Outcome says how a need has ended with this step, for the history of its outages.
func (s *Step) Outcome(n *Need) string {
	if s.Action == Refuse && n.round > 0 {
		return NoRepetition
	}
	if s.Action == Refuse {
		return fmt.Sprintf("no call: the limit of %s in an hour is reached", events.Count(n.Limit, "call"))
	}
	c := &s.Call
	text := "the call at " + c.Dialed.UTC().Format("15:04:05 UTC")
	switch {
	case c.Status.Answered() && s.Action == Missed:
		text += " was answered, perhaps by a mailbox" + unacknowledged
	case c.Status.Answered() && n.has(Acknowledged):
		text += " was answered, and the outage was acknowledged"
	case s.Unproven(n):
		text += " was answered, perhaps by a mailbox" + endedFirst
	case c.Status.Answered():
		text += " was answered, perhaps by a mailbox"
	case c.Status == "no-answer":
		text = unanswered + text
	case c.Status == "busy":
		text += declined
	case c.Status == Canceled:
		text += " was cancelled: it never rang, or Twilio did not say what became of it"
	default:
		text += " did not get through; Twilio's console has the reason"
	}
	tries := max(n.tried, 1)
	if c.ID != n.last.ID {
		tries = n.tries(c)
	}
	namesNone := len(n.Outages) > 0 && len(c.unnamed(n.Outages)) == len(n.Outages)
	switch {
	case tries > 1:
		return fmt.Sprintf("try %d of %d: %s", tries, n.Tries, text)
	case c.Status.Missed() && namesNone:
		return "no second call for the same storm: " + text
	default:
		return text
	}
}

// Unproven reports whether the call was answered, and its outage ended before anybody could acknowledge it.
func (s *Step) Unproven(n *Need) bool {
	counts := s.Action == Done && s.Call.Status.Answered()
	return counts && n.Provable && !n.has(Acknowledged)
}
