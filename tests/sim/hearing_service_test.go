package sim

import (
	"flag"
	"slices"
	"strings"
	"testing"
)

var serviceSeed = flag.Uint64("service", 0, "play this story about a failing service alone, and print it")

// A service that was down for 20 of 30 minutes has reached everybody who was due, and is UNHEARD unless somebody has answered a call. Only
// an acknowledgement, a silence, or a parent that cuts it off excuses that. Restarts wake nobody before they add up to her delay.
func TestNoServiceStaysQuiet(t *testing.T) {
	playHearings(t, "service", *serviceSeed, func(seed uint64) *Hearing { return NewService(seed).Hearing }, []string{
		"bad services", "services that were unheard in a pause", "services that were unheard despite a copy", "services that woke nobody",
		stateFlapping, "silences",
	})
}

// The stories are worth something only if they notice a safety net that lacks a rule.
func TestQuietServicesAreNoticed(t *testing.T) {
	for name, weaken := range map[string]func(*Service){
		"each outage counts alone":   func(s *Service) { s.format = 6 },
		"a copy makes up for a call": func(s *Service) { s.acknowledgeable = nil },
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(40) {
				s := NewService(seed + 1)
				weaken(s)
				if failures := s.Run(); len(failures) > 0 && strings.Contains(failures[0], "only 0 nodes say UNHEARD") {
					return
				}
			}
			t.Error("no story notices that")
		})
	}
}

// A short run of TestNoServiceStaysQuiet has no such story.
func TestSecondCrashLoop(t *testing.T) {
	for _, f := range NewService(uint64(slices.Index(ailments, twoLoops))).Run() {
		t.Error(f)
	}
}

// A call is missed just as a crash loop ends. The next loop begins with its stand-ins, so UNHEARD doesn't wait for the delays.
func TestStandInsOfTheLoopBefore(t *testing.T) {
	for _, f := range NewService(1329360238).Run() {
		t.Error(f)
	}
}

// In these stories something happens just after a crash, before any check has seen it.
func TestCrashThatNoCheckHasSeenYet(t *testing.T) {
	for _, seed := range []uint64{1196482006, 1196482038} {
		for _, f := range NewService(seed).Run() {
			t.Error(seed, f)
		}
	}
}

// A flapping check goes down in a silence, and flapping still covers that outage when the silence ends. Delays count from then.
func TestFlappingOutlastsASilence(t *testing.T) {
	for _, f := range NewService(1359620500).Run() {
		t.Error(f)
	}
}
