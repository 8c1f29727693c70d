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

// Each wait ends exactly when the patience does.
func TestPatienceEnds(t *testing.T) {
	a := down("a", "ssh", 0)
	for name, c := range map[string]struct {
		status      Status
		at          time.Duration
		before, now Action
	}{
		"a call stays queued":            {"queued", DefaultPatience.Queued, Ask, Cancel},
		"it never stops ringing":         {"ringing", longest, Ask, Cancel},
		"its end is never reported":      {"in-progress", longest + DefaultPatience.Reply, Wait, Missed},
		"a node of format 5 had the end": {"completed", DefaultPatience.Reply, Wait, Missed},
	} {
		l, n := Log{[]Call{placed("old", 0, c.status, a)}}, needOf(a)
		n.Call, n.Provable, n.Tries = "old", true, 1
		_, before := l.Next(n, night.Add(c.at-time.Second))
		_, now := l.Next(n, night.Add(c.at))
		if before.Action != c.before || now.Action != c.now {
			t.Errorf("%s: the actions are %d and %d, want %d and %d", name, before.Action, now.Action, c.before, c.now)
		}
	}
}

// The next try is dropped if the outage is settled before it is dialed. Only an answered call may have been the reason for that.
func TestATryIsDropped(t *testing.T) {
	a := down("a", "ssh", 0)
	for name, c := range map[string]struct {
		first    Status
		standing Standing
		want     Action
	}{
		"she has answered and acknowledged": {"completed", Acknowledged, Done},
		"somebody else has acknowledged":    {"no-answer", Acknowledged, Missed},
		"a silence proves nothing":          {"completed", Suppressed, Missed},
	} {
		first := placed("old", 0, c.first, a)
		if _, got := (Log{[]Call{first}}).Next(needOf(a.standing(c.standing)).Again(first), night.Add(time.Minute)); got.Action != c.want {
			t.Errorf("%s: action %d, want %d", name, got.Action, c.want)
		}
	}
}

func TestWhatTheHistorySaysOfACall(t *testing.T) {
	const call, mailbox = "the call at 03:00:00 UTC", " was answered, perhaps by a mailbox"
	a := down("a", "ssh", 0)
	step := func(action Action, s Status) Step { return Step{Action: action, Call: placed("c", 0, s, a)} }
	provable := func(n *Need) { n.Provable = true }
	second := placed("c", 0, "busy", a)
	for name, c := range map[string]struct {
		step Step
		need Need
		want string
	}{
		"nothing could prove it":    {step(Done, "completed"), needOf(a), call + mailbox},
		"it ended before the proof": {step(Done, "completed"), needOf(a.standing(Ended)).with(provable), call + mailbox + ", and the outage has ended meanwhile"},
		"declined":                  {step(Missed, "busy"), needOf(a), call + " was declined, or the line was busy"},
		"failed":                    {step(Missed, "failed"), needOf(a), call + " did not get through; Twilio's console has the reason"},
		"another one acknowledged":  {step(Missed, "no-answer"), needOf(a.standing(Acknowledged)), "nobody answered " + call},
		"a test":                    {step(Missed, "no-answer"), needOf(), "nobody answered " + call},
		"the same storm":            {step(Missed, "no-answer"), needOf(down("b", "ssh", 0)), "no second call for the same storm: nobody answered " + call},
		"a repeated round":          {step(Missed, "no-answer"), needOf(a).Repeats(1, night), "nobody answered " + call},
		"the limit":                 {Step{Action: Refuse}, needOf(a), "no call: the limit of 10 calls in an hour is reached"},
		"the limit of a round":      {Step{Action: Refuse}, needOf(a).Repeats(1, night), NoRepetition},
		"the third try is dropped": {
			Step{Action: Missed, Call: second},
			needOf(a).with(func(n *Need) { n.Tries = 3 }).Again(placed("b", 0, "busy", a)).Again(second),
			"try 2 of 3: " + call + " was declined, or the line was busy",
		},
	} {
		if got := c.step.Outcome(&c.need); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

// A node that takes over knows only from the call how often the phone has rung for an outage. The tries for other outages don't count.
func TestACallCountsTheTriesOfEachOutage(t *testing.T) {
	a, b := down("a", "ssh", 0), down("b", "ssh", 0)
	first := placed("first", 0, "no-answer", a)
	l, step := Log{[]Call{first}}.Next(needOf(a).Again(first), night.Add(time.Minute))
	l, step = l.Next(needOf(b).with(func(n *Need) { n.Call = step.Call.ID }), night.Add(65*time.Second))
	l = l.Learn(step.Call.ID, "CA", "no-answer", night.Add(2*time.Minute))
	for o, want := range map[Outage]Action{a: Missed, b: Again} {
		if _, got := l.Next(needOf(o), night.Add(3*time.Minute)); got.Action != want {
			t.Errorf("%s: action %d, want %d", o.ID, got.Action, want)
		}
	}
}
