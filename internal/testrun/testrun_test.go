package testrun

import (
	"testing"
	"testing/synctest"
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

// failure notes that a test has failed, and lets it go on.
type failure struct {
	testing.TB
	failed bool
}

func (f *failure) Fatalf(string, ...any) { f.failed = true }

func TestPatienceBeginsAfterTheExpectedTime(t *testing.T) {
	t.Setenv(envPatience, "20s")
	synctest.Test(t, func(t *testing.T) {
		f := &failure{TB: t}
		began := time.Now()
		Await(f, time.Minute, "it fails", func() bool { return f.failed })
		if took := time.Since(began); took < 80*time.Second || took > 82*time.Second {
			t.Errorf("it failed after %v", took)
		}
	})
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
