package admit

import (
	"testing"
	"time"
)

func hangingOf(owner string, n int) batch {
	return batch{name: owner, owner: owner, n: n, pace: hanging}
}

func TestWhoGetsASlot(t *testing.T) {
	withReserve := Limits{Slots: 4, Reserve: 4}
	quickOnes, slowOnes := batch{name: "quick", n: 9, pace: quick}, batch{name: "slow", n: 9, pace: slow}
	confirmations := batch{name: "confirms", n: 9, pace: confirming}
	wantTurns(t, []turn{
		{rule: "slow checks leave the reserve", limits: withReserve, waiting: []batch{slowOnes}, want: "4*slow", lacks: new(Slots)},
		{rule: "quick ones use all of it", limits: withReserve, waiting: []batch{quickOnes}, want: "8*quick"},
		{rule: "confirmations use half", limits: withReserve, waiting: []batch{confirmations}, want: "6*confirms"},
		{rule: "a tiny node keeps it from quick checks", limits: Limits{Slots: 2, Reserve: 1}, waiting: []batch{quickOnes}, want: "2*quick"},
		{rule: "one with four slots in all doesn't", limits: Limits{Slots: 3, Reserve: 1}, waiting: []batch{quickOnes}, want: "4*quick"},
		{
			rule: "an owner uses the reserve while another one holds two more", limits: withReserve,
			running: []batch{hangingOf("ann", 4)}, waiting: []batch{hangingOf("bob", 9)}, want: "3*bob",
		},
		{
			rule: "the owner that holds the fewest goes first", limits: Limits{Slots: 4},
			running: []batch{hangingOf("bob", 2), hangingOf("ann", 1)}, waiting: []batch{hangingOf("bob", 1), hangingOf("ann", 1)}, want: "ann",
		},
		{
			rule: "all of an owner's lines count", limits: Limits{Slots: 4},
			running: []batch{{owner: "bob", n: 2, pace: slow}, hangingOf("ann", 1)}, waiting: []batch{hangingOf("bob", 1), hangingOf("ann", 1)}, want: "ann",
		},
		{
			rule: "and a claim to the reserve holds against quick ones, too", limits: withReserve,
			running: []batch{{owner: "ann", n: 4, pace: quick}}, waiting: []batch{hangingOf("bob", 9)}, want: "3*bob",
		},
		{
			rule: "of two that hold as many, the one whose latest start is older", limits: Limits{Slots: 3},
			running: []batch{hangingOf("bob", 1), hangingOf("ann", 1)}, waiting: []batch{hangingOf("ann", 1), hangingOf("bob", 1)}, want: "bob",
		},
		{
			rule: "slow checks get four slots for each hanging one", limits: Limits{Slots: 5},
			waiting: []batch{slowOnes, {name: "hangs", n: 9, pace: hanging}}, want: "slow hangs 3*slow",
		},
		{rule: "a confirmation wins a tie", limits: Limits{Slots: 1}, waiting: []batch{quickOnes, confirmations}, want: "confirms"},
	})
}

func TestWhoLosesASlot(t *testing.T) {
	four, bob := Limits{Slots: 4}, []batch{hangingOf("bob", 3)}
	annsQuick := []batch{{name: "ann", owner: "ann", n: 4, pace: quick}}
	slowOnes, hangs := batch{name: "slow", pace: slow}, []batch{{name: "hangs", pace: hanging}}
	wantTurns(t, []turn{
		{
			rule: "the youngest run is stopped, and only one at a time", limits: four,
			running: []batch{hangingOf("ann", 3), {name: "young", owner: "ann", pace: hanging}}, waiting: bob, want: "stop:young",
		},
		{
			rule: "it is of whoever holds the most", limits: Limits{Slots: 4, Reserve: 1},
			running: []batch{hangingOf("ann", 3), hangingOf("cid", 2)}, waiting: bob, want: "stop:ann",
		},
		{rule: "two owners don't take a slot back and forth", limits: Limits{Slots: 1}, running: []batch{hangingOf("ann", 1)}, waiting: bob},
		{rule: "quick runs are left alone", limits: four, running: annsQuick, waiting: bob, after: quickRun - 1, lacks: new(Slots)},
		{rule: "until they are overdue", limits: four, running: annsQuick, waiting: bob, after: quickRun, want: "stop:ann"},
		{
			rule: "within an owner, a line loses what exceeds its weight", limits: Limits{Slots: 5},
			running: []batch{slowOnes.times(5)}, waiting: hangs, want: "stop:slow",
		},
		{rule: "and no more", limits: four, running: []batch{slowOnes.times(4)}, waiting: hangs},
	})
}

func TestTheNextRunIsStoppedWhenOneHasEndedOrTakesTooLongToEnd(t *testing.T) {
	q := newQueue(8, 0, 20)
	hangingOf("ann", 6).run(q)
	second := batch{name: "second", owner: "ann", pace: hanging}.run(q)[0]
	batch{name: "first", owner: "ann", pace: hanging}.run(q)
	hangingOf("bob", 4).add(q)
	for _, c := range []struct {
		after time.Duration
		want  string
	}{{0, "stop:first"}, {stopPatience - 1, ""}, {stopPatience, "stop:second"}} {
		if got := next(q, c.after); got != c.want {
			t.Errorf("after %v: got %q, want %q", c.after, got, c.want)
		}
	}
	q.Done(q.running[0], Outcome{}, noon)
	if got := next(q, stopPatience); got != "bob" {
		t.Errorf("after the end of a run that wasn't stopped: %q", got)
	}
	q.Stopped(second, 0)
	if got := next(q, stopPatience); got != "bob stop:ann" || q.Waiting() != 3 {
		t.Errorf("after the end of the stopped run: %q, and %d wait", got, q.Waiting())
	}
}

// A run takes all that it holds to the line of the overdue ones. If it is stopped, it waits there.
func TestARunIsOverdueAfterTwiceItsUsualTime(t *testing.T) {
	for _, c := range []struct {
		rule         string
		pace         pace
		usual, after time.Duration
		want         pace
	}{
		{"a slow one isn't before that", slow, 3 * time.Second, 6*time.Second - 1, slow},
		{"it is then", slow, 3 * time.Second, 6 * time.Second, overdue},
		{"a quick one has a second", quick, ms, time.Second - 1, quick},
		{"a hanging one never is", hanging, time.Second, time.Minute, hanging},
	} {
		t.Run(c.rule, func(t *testing.T) {
			q := newQueue(4, 0, 10)
			r := batch{plugin: "java", pace: c.pace, cost: cost{cpu: 200 * ms, memory: 300, known: true}}.run(q)[0]
			r.history.elapsed = c.usual
			q.age(noon.Add(c.after))
			for key, l := range q.lines {
				want := share{turn: l.turn}
				if key.pace == c.want {
					want.slots, want.programs, want.tickets, want.memory = 1, 1, 1, 300
				}
				if l.share != want {
					t.Errorf("the line with pace %d holds %+v, want %+v", key.pace, l.share, want)
				}
			}
			q.Stopped(r, 0)
			if r.line.pace != c.want {
				t.Errorf("it waits with pace %d, want %d", r.line.pace, c.want)
			}
		})
	}
}
