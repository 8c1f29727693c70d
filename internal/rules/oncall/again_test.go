package oncall

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestNextRepetition(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 11, 10, 3, 0, 0, 0, time.UTC)
	minute := func(n int) time.Time { return start.Add(time.Duration(n) * time.Minute) }
	missed := func(address string, round, at int) Attempt {
		return Attempt{Address: address, Round: round, Missed: minute(at)}
	}
	var c events.Catalog
	c.Logins.People = []events.Person{{Name: "ann", Steps: []events.PersonStep{{To: "twilio/ann"}, {To: "call/ann"}}}}
	first := []Attempt{{Address: "twilio/ann"}, missed("call/ann", 0, 1), missed("call/bob", 0, 2)}
	second := []Attempt{missed("call/ann", 1, 18), missed("call/bob", 1, 19)}
	again := func(round int, who string, at int) Repetition {
		return Repetition{Round: round, Who: who, Due: minute(at)}
	}
	for name, x := range map[string]struct {
		later []Attempt
		want  Repetition
	}{
		"the pause counts from the last miss": {nil, again(1, "person/ann", 17)},
		"the next one waits while it rings":   {[]Attempt{{Address: "call/ann", Round: 1}}, Repetition{}},
		"and follows when it is missed":       {second[:1], again(1, "call/bob", 17)},
		"a delivered SMS is no miss":          {[]Attempt{{Address: "twilio/ann", Round: 1}}, again(1, "person/ann", 16)},
		"somebody else has answered":          {[]Attempt{{Address: "call/cy"}}, Repetition{}},
		"a late first miss has its own pause": {[]Attempt{second[0], missed("call/bob", 0, 19)}, again(1, "call/bob", 34)},
		"the second repetition":               {second, again(2, "person/ann", 34)},
		"remind me has used up a round":       {[]Attempt{{Address: "call/ann", Round: 1, Outdated: true}}, again(2, "person/ann", 17)},
		"but not the next one":                {[]Attempt{{Address: "call/bob", Round: 1, Outdated: true}, missed("call/ann", 2, 35)}, again(2, "call/bob", 17)},
		"there is no third":                   {[]Attempt{missed("call/ann", 2, 35), missed("call/bob", 2, 36)}, Repetition{Exhausted: true}},
	} {
		if got := NextRepetition(c, Relief{AllMissed: []string{"person/ann", "call/bob"}}, slices.Concat(first, x.later), RoundPause); got != x.want {
			t.Errorf("%s: %+v, want %+v", name, got, x.want)
		}
	}
}

func TestNothingIsRepeatedWhileSomebodyMayReact(t *testing.T) {
	t.Parallel()
	if got := NextRepetition(events.Catalog{}, Relief{}, []Attempt{{Address: "call/ann", Missed: night}}, RoundPause); got != (Repetition{}) {
		t.Errorf("got %+v", got)
	}
}

func TestPeopleCountRoundsFromOne(t *testing.T) {
	t.Parallel()
	if got := BecauseAgain(1); !strings.HasSuffix(got, "this is round 2 of 3.") {
		t.Errorf("got %q", got)
	}
}

// Nodes of format 5 would store the reminder of a repeated round. They can't read a notice of version 6, and leave it to the others.
func TestTheNoticeOfARound(t *testing.T) {
	t.Parallel()
	check := events.Check{Host: "www", Test: "ssh"}
	for round := 1; round <= Repetitions; round++ {
		r := RoundReminder("a1", check, round, "fra", time.Date(2026, 11, 10, 3, 0, 0, 0, time.UTC))
		if err := r.Validate(); err != nil || RoundOf(r.ID) != round || r.ID != events.RemarkID("a1", r.Kind, r.Step) {
			t.Errorf("%s is of round %d, want %d: %v", r.ID, RoundOf(r.ID), round, err)
		}
	}
	for _, id := range []string{"", events.RemarkID("a1", events.Reminded, 1), events.RemarkID("a1", events.Flapping, roundSteps+1)} {
		if RoundOf(id) != 0 {
			t.Errorf("%q passes for a repeated round", id)
		}
	}
}
