package phone

import "strings"

// InVainByWords is for a delivery that a release up to 1.0 has stored, which has only the words of Outcome. It returns what they say.
func InVainByWords(outcome string) InVain {
	switch {
	case outcome == "no further call: half of per_hour is kept for new outages":
		return NotRepeated
	case strings.HasSuffix(outcome, ", but nobody acknowledged it"):
		return Unacknowledged
	case strings.Contains(outcome, "nobody answered the call"), strings.HasSuffix(outcome, " was declined, or the line was busy"):
		return Unanswered
	default:
		return NotInVain
	}
}
