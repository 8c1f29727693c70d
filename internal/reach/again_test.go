package reach

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAgain(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 11, 10, 3, 0, 0, 0, time.UTC)
	minute := func(n int) time.Time { return start.Add(time.Duration(n) * time.Minute) }
	missed := func(address string, round, at int) Attempt { return Attempt{address, round, minute(at)} }
	var c events.Catalog
	c.Logins.People = []events.Person{{Name: "ann", Steps: []events.PersonStep{{To: "twilio/ann"}, {To: "call/ann"}}}}
	first := []Attempt{{Address: "twilio/ann"}, missed("call/ann", 0, 1), missed("call/bob", 0, 2)}
	for name, x := range map[string]struct {
		later []Attempt
		now   int
		want  Repetition
		next  time.Time
	}{
		"the pause counts from the last miss": {now: 16, next: minute(17)},
		"then the first one is tried again":   {now: 17, want: Repetition{1, "person/ann"}},
		"the next one waits while it rings":   {later: []Attempt{{Address: "call/ann", Round: 1}}, now: 60},
		"and follows when it is missed":       {later: []Attempt{missed("call/ann", 1, 18)}, now: 18, want: Repetition{1, "call/bob"}},
		"a delivered SMS is no miss":          {later: []Attempt{{Address: "twilio/ann", Round: 1}}, now: 60, want: Repetition{1, "person/ann"}},
		"somebody else has answered":          {later: []Attempt{{Address: "call/cy"}}, now: 60},
		"a late first miss has its own pause": {later: []Attempt{missed("call/ann", 1, 18), missed("call/bob", 0, 19)}, now: 19, next: minute(34)},
		"the second pause":                    {later: []Attempt{missed("call/ann", 1, 18), missed("call/bob", 1, 19)}, now: 19, next: minute(34)},
		"the second repetition":               {later: []Attempt{missed("call/ann", 1, 18), missed("call/bob", 1, 19)}, now: 34, want: Repetition{2, "person/ann"}},
		"there is no third":                   {later: []Attempt{missed("call/ann", 2, 35), missed("call/bob", 2, 36)}, now: 6000},
	} {
		got, next := Again(c, []string{"person/ann", "call/bob"}, append(x.later, first...), minute(x.now))
		if got != x.want || !next.Equal(x.next) {
			t.Errorf("%s: %+v, and again at %v; want %+v and %v", name, got, next, x.want, x.next)
		}
	}
}

// Nodes of format 5 would store the reminder of a repeated round. They can't read a notice of version 6, and leave it to the others.
func TestTheNoticeOfARound(t *testing.T) {
	t.Parallel()
	check := events.Check{Host: "www", Test: "ssh"}
	for round := 1; round <= Repetitions; round++ {
		r := RoundReminder("a1", check, round, "fra", time.Date(2026, 11, 10, 3, 0, 0, 0, time.UTC))
		if err := r.Validate(); err != nil || RoundOf(r.ID) != round {
			t.Errorf("%s is of round %d, want %d: %v", r.ID, RoundOf(r.ID), round, err)
		}
		n := events.Notice{Recipient: "call/ann", Remark: r, Again: round}
		record := events.Waiting{Notice: n}
		_, _ = events.Encode(&n) // It sets the version before it finds what is missing.
		_, _ = events.Encode(&record)
		if n.V != 6 || record.V != 6 {
			t.Errorf("the notice has version %d and its record %d", n.V, record.V)
		}
	}
	for _, id := range []string{"", events.RemarkID("a1", events.Reminded, 1), events.RemarkID("a1", events.Flapping, roundSteps+1)} {
		if RoundOf(id) != 0 {
			t.Errorf("%q passes for a repeated round", id)
		}
	}
}
