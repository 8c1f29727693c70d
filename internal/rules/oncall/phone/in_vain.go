package phone

// InVain says whether a notification has failed because a phone rang, and woke nobody.
type InVain uint8

// The ways in which a phone rings in vain.
const (
	NotInVain      InVain = iota // the call has reached somebody, or the notification has failed for another reason
	Unanswered                   // nobody answered, the call was declined, or the line was busy
	Unacknowledged               // the voice has spoken, perhaps to a mailbox, and nobody acknowledged the outage
	NotRepeated                  // it rang in vain in an earlier round, and the limit allows no call for this one
)

// InVain returns whether the phone has rung in vain for a need that ends with this step. Outcome says the same in words.
func (s *Step) InVain(n *Need) InVain {
	switch {
	case s.Action == Refuse && n.round > 0:
		return NotRepeated
	case s.Action != Missed:
		return NotInVain
	case s.Call.Status.Answered():
		return Unacknowledged
	case s.Call.RangOut():
		return Unanswered
	default:
		return NotInVain
	}
}
