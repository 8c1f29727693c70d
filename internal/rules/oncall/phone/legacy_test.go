package phone

import "testing"

// The words are those that releases have stored.
func TestOldWords(t *testing.T) {
	for released, want := range map[string]InVain{
		"try 2 of 2: nobody answered the call at 03:00:00 UTC":                                    Unanswered,
		"the call at 03:00:00 UTC was declined, or the line was busy":                             Unanswered,
		"the call at 03:00:00 UTC was answered, perhaps by a mailbox, but nobody acknowledged it": Unacknowledged,
		"no further call: half of per_hour is kept for new outages":                               NotRepeated,
		"no call: the limit of 6 calls in an hour is reached":                                     NotInVain,
	} {
		if got := InVainByWords(released); got != want {
			t.Errorf("%q: got %d, want %d", released, got, want)
		}
	}
}
