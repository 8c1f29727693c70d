package trait

import "testing"

func TestOfRecipient(t *testing.T) {
	t.Parallel()
	for recipient, want := range map[string]Set{
		"twilio/ann":           {Phone: true},
		"ann@example.com":      {},
		"call/ann@example.com": {}, // a mail address, too
		"own-pager/ann":        {},
	} {
		if got := OfRecipient(recipient); got != want {
			t.Errorf("%s: %+v, want %+v", recipient, got, want)
		}
	}
}

// The rules rely on these: for example, they keep warnings from whatever rings by asking whether it is loud.
func TestTraitsAgree(t *testing.T) {
	t.Parallel()
	for mistake, has := range map[string]func(Set) bool{
		"rings, but isn't loud":               func(s Set) bool { return s.Rings && !s.Loud },
		"manages incidents, but doesn't ring": func(s Set) bool { return s.Incidents && !s.Rings },
		"is no person's, but isn't shared":    func(s Set) bool { return (s.Incidents || s.Machine) && !s.Shared },
	} {
		for _, channel := range Channels(has) {
			t.Errorf("%s %s", channel, mistake)
		}
	}
}
