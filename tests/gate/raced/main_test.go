package main

import "testing"

// Only what starts no goroutine is left out. The helpers of tests are not pure, even below a pure folder.
func TestWhatIsRaced(t *testing.T) {
	for dir, want := range map[string]bool{
		"services/mailer":                        true,
		"services/mailer/outbox":                 false,
		"internal/rules/oncall":                  false,
		"internal/rules/oncall/phone/twiliotest": true,
		"tests/rig":                              true,
		"tests/sim":                              false,
	} {
		if got := isRaced(dir); got != want {
			t.Errorf("%s is raced: %t, want %t", dir, got, want)
		}
	}
}
