package testrun

import (
	"testing"
	"time"
)

func TestPatience(t *testing.T) {
	for text, want := range map[string]time.Duration{"": 20 * time.Second, "4m": 4 * time.Minute} {
		t.Setenv(envPatience, text)
		if got := Patience(); got != want {
			t.Errorf("%q: %v, want %v", text, got, want)
		}
	}
}

func TestWrongPatienceIsRefused(t *testing.T) {
	for _, text := range []string{"4", "0s"} {
		t.Run(text, func(t *testing.T) {
			t.Setenv(envPatience, text)
			defer func() { _ = recover() }()
			t.Errorf("it passes for %v", Patience())
		})
	}
}

func TestOnlyTheShortRunSkips(t *testing.T) {
	skipped := true
	t.Run("long", func(t *testing.T) {
		Long(t, "an example")
		skipped = false
	})
	if skipped != testing.Short() {
		t.Errorf("skipped: %t, -short: %t", skipped, testing.Short())
	}
}
