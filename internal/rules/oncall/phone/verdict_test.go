package phone

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// sleeper is a phone, and what happens to the one outage for which it rings. All times are seconds.
type sleeper struct {
	rings    int    // for so long
	then     Status // in-progress lasts for 15 s
	page     string
	tries    int
	limit    int
	settles  int // when the outage gets its standing; 0: never
	standing Standing
	takeOver int // when another node takes over; 0: never
}

func (s *sleeper) status(age int) Status {
	switch {
	case s.then == "queued":
		return s.then
	case age < s.rings:
		return "ringing"
	case s.then == "in-progress" && age >= s.rings+15:
		return "completed"
	default:
		return s.then
	}
}

// play returns when the phone was dialed, and when and how the need has ended.
func (s *sleeper) play() (dialed []int, ended int, outcome string) {
	fresh := Need{Page: s.page, Limit: s.limit, Gather: 5 * time.Second, Tries: s.tries, Provable: true, Patience: DefaultPatience}
	l, n := Log{}, fresh
	for second := range 3600 {
		now := night.Add(time.Duration(second) * time.Second)
		if second == s.takeOver {
			n = fresh
		}
		n.Outages, n.NewID = []Outage{down("a", "ssh", 0)}, fmt.Sprint(second)
		if s.settles > 0 && second >= s.settles {
			n.Outages[0].Standing = s.standing
		}
		if len(dialed) > 0 {
			last := l.Calls[len(dialed)-1]
			l = l.Learn(last.ID, "CA", s.status(second-dialed[len(dialed)-1]), now)
		}
		var step Step
		l, step = l.Next(n, now)
		n.Call = step.Call.ID
		switch step.Action {
		case Dial:
			dialed = append(dialed, second)
		case Cancel:
			l = l.Learn(n.Call, "CA", Canceled, now)
		case Again:
			n = n.Again(step.Call)
		case Done:
			return dialed, second, "reached: " + step.Outcome(&n)
		case Missed, Refuse:
			return dialed, second, "missed: " + step.Outcome(&n)
		}
	}
	return dialed, 0, "no end"
}

func TestVerdict(t *testing.T) {
	const page, mailbox, nobody = "https://example.com", Status("in-progress"), Status("no-answer")
	for name, c := range map[string]struct {
		sleeper
		dialed  []int
		ended   int
		outcome string
	}{
		"a mailbox is missed when the call ends": {
			sleeper{rings: 20, then: mailbox, page: page, limit: 10}, []int{5}, 43, "missed: the call at 03:00:05 UTC was answered, perhaps by a mailbox, but nobody",
		},
		"a reply has over a minute": {
			sleeper{rings: 20, then: mailbox, limit: 10}, []int{5}, 107, "missed: the call at 03:00:05 UTC was answered",
		},
		"a reply at the last moment counts": {
			sleeper{rings: 20, then: mailbox, limit: 10, tries: 2, settles: 105, standing: Acknowledged}, []int{5}, 105, "reached: the call at 03:00:05 UTC was answered, and",
		},
		"so does one just before the next try": {
			sleeper{rings: 20, then: mailbox, limit: 10, tries: 2, settles: 135, standing: Acknowledged}, []int{5}, 135, "reached: the call at 03:00:05 UTC was answered, and",
		},
		"a silence proves nothing, and ends the tries": {
			sleeper{rings: 20, then: mailbox, page: page, limit: 10, tries: 2, settles: 30, standing: Suppressed}, []int{5}, 43, "missed: the call",
		},
		"the outage ends just before the next try": {
			sleeper{rings: 40, then: nobody, limit: 10, tries: 2, settles: 73, standing: Ended}, []int{5}, 73, "missed: nobody answered the call at 03:00:05",
		},
		"a call that stays queued is cancelled": {
			sleeper{then: "queued", limit: 10}, []int{5}, 61, "missed: the call at 03:00:05 UTC was cancelled",
		},
		"so is one whose ringing never ends": {
			sleeper{rings: 9999, limit: 10}, []int{5}, 181, "missed: the call at 03:00:05 UTC was cancelled",
		},
		"five tries fit the default limit, 30 s apart": {
			sleeper{rings: 40, then: nobody, limit: 10, tries: 5}, []int{5, 76, 147, 218, 289}, 329, "missed: try 5 of 5: nobody answered",
		},
		"tries use half of the limit": {
			sleeper{rings: 40, then: nobody, limit: 5, tries: 5}, []int{5, 76}, 116, "missed: try 2 of 5: nobody answered",
		},
		"a limit of one allows only the first": {
			sleeper{rings: 40, then: nobody, limit: 1, tries: 5}, []int{5}, 45, "missed: nobody answered",
		},
		"a node that takes over goes on counting": {
			sleeper{rings: 20, then: mailbox, page: page, limit: 20, tries: 4, takeOver: 160}, []int{5, 74, 143, 214}, 252, "missed: try 4 of 4: ",
		},
	} {
		dialed, ended, outcome := c.play()
		near := func(a, b int) bool { return a-b <= 2 && b-a <= 2 }
		if !slices.EqualFunc(dialed, c.dialed, near) || !near(ended, c.ended) || !strings.HasPrefix(outcome, c.outcome) {
			t.Errorf("%s: dialed at %v; at %d %s", name, dialed, ended, outcome)
		}
	}
}

// TestRounds: a repeated round rings although a call was missed a moment ago, unless that was the same round of the same storm.
func TestRounds(t *testing.T) {
	now := night.Add(50 * time.Second)
	for round, want := range []Action{Wait, Missed, Wait} {
		l := Log{[]Call{{ID: "old", Round: round, Begun: night, Dialed: night, SID: "CA", Status: "no-answer", Newest: night}}}
		n := Need{Outages: []Outage{down("a", "ssh", 0)}, NewID: "new", Limit: 10, Gather: time.Second}
		if _, got := l.Next(n.Repeats(1, now), now); got.Action != want {
			t.Errorf("after a call of round %d: got %+v", round, got)
		}
	}
}
