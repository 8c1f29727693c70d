package oncall

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// If ann misses a call while her other phone rings, that call decides. Nothing else holds up her stand-in.
func TestAFallbackWaitsForHerOtherCall(t *testing.T) {
	t.Parallel()
	start := at(t, "2026-11-10 03:00")
	for name, x := range map[string]struct {
		steps, failed string
		lastEnds      int // the minute in which the message to each of her steps ends
		want          string
	}{
		"it still rings":               {"call/ann, call/home", "call/ann 1", 60, ""},
		"it was answered before":       {"call/ann, call/home", "call/ann 1", 0, "call/bob ntfy/bob"},
		"his steps count from its end": {"call/ann, call/home", "call/ann 1, call/home 2", 2, "ntfy/bob"},
		"an SMS is no call":            {"call/ann, twilio/ann", "call/ann 1", 60, "call/bob ntfy/bob"},
		"a refused mail doesn't wait":  {"call/ann, ann@x", "ann@x 1", 60, "call/bob ntfy/bob"},
	} {
		c := twoRotas(peopleWith("ann: "+x.steps), nil, events.Recipient{Address: "rota/ops"})
		p := progressOf(c, start, x.failed, "")
		p.EndsAfter = func(_ string, at time.Time) bool { return start.Add(minutes(x.lastEnds).Duration()).After(at) }
		if got := standingIn(WalkFallback(c, p, start.Add(6*time.Minute))); got != x.want {
			t.Errorf("%s: %q stand in, want %q", name, got, x.want)
		}
	}
}

// There may be more to do when a stand-in's next step is due, and when somebody comes back.
func TestAReliefSaysWhenToLookAgain(t *testing.T) {
	t.Parallel()
	start := at(t, "2026-11-10 03:00")
	minute := func(n int) time.Time { return start.Add(minutes(n).Duration()) }
	away := []events.Absence{{Person: "bob", From: start, Until: minute(8)}}
	for want, absences := range map[int][]events.Absence{11: nil, 8: away} {
		c := twoRotas(nil, absences, events.Recipient{Address: "rota/ops"})
		if got := WalkFallback(c, progressOf(c, start, "call/ann 6", ""), minute(6)).Next; !got.Equal(minute(want)) {
			t.Errorf("at %v, want minute %d", got, want)
		}
	}
	c := twoRotas(nil, away, events.Recipient{Address: "rota/ops"})
	if got := WalkFallback(c, Progress{Recipients: c.Recipients, Start: start}, minute(6)).Next; !got.IsZero() {
		t.Errorf("nothing has failed, but it looks again at %v", got)
	}
}

func TestAReliefHasTheLastMiss(t *testing.T) {
	t.Parallel()
	c, start := twoRotas(nil, nil, events.Recipient{Address: "rota/db"}), at(t, "2026-11-10 03:00")
	p := progressOf(c, start, "call/eve 12, call/dan 6", "")
	if got := WalkFallback(c, p, start.Add(time.Hour)).LastMiss; !got.Equal(start.Add(12 * time.Minute)) {
		t.Errorf("the last miss was at %v", got)
	}
	if p.Failed[0].Address != "call/eve" {
		t.Error("the caller's failures were sorted")
	}
}

// Bob isn't on call. The else of a rota counts for him only if that rota reaches him by next.
func TestWhoseElseCounts(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		recipient events.Recipient
		want      bool
	}{
		"his rota, with next":     {events.Recipient{Address: "rota/ops", Next: minutes(10)}, true},
		"his rota, without next":  {events.Recipient{Address: "rota/ops"}, false},
		"another rota, with next": {events.Recipient{Address: "rota/db", Next: minutes(10)}, false},
		"another address":         {events.Recipient{Address: "boss@x"}, false},
	} {
		x.recipient.Else = []string{"else@x"}
		c := twoRotas(nil, nil, x.recipient)
		list := FallbackList(c, c.Recipients, "person/bob", "call/bob", at(t, "2026-11-10 03:00"))
		if slices.ContainsFunc(list, func(one Candidate) bool { return strings.HasPrefix(one.Why, "else of") }) != x.want {
			t.Errorf("%s: the list is %v", name, list)
		}
	}
}

// Cy is away, so a@x and b@x get her outages. They aren't each other's else.
func TestTheElseOfSomebodyWhoIsAwayIsNoRota(t *testing.T) {
	t.Parallel()
	now := at(t, "2026-11-10 03:00")
	away := []events.Absence{{Person: "cy", From: now, Until: now.Add(time.Hour)}}
	c := twoRotas(nil, away, withElse("person/cy", "a@x", "b@x"), onlyOperator("boss@x"))
	if got := insteadOf(c, &ssh, "a@x", now, nil); !slices.Equal(got, []string{"boss@x"}) {
		t.Errorf("%q stand in", got)
	}
}
