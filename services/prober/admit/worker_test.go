package admit

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTheWindowFollowsTheWorkersLoad(t *testing.T) {
	for _, c := range []struct {
		rule     string
		busy     float64
		from, to int
	}{
		{"without a measurement it stays", 0, 40, 40},
		{"a busy worker narrows it by a quarter", 0.95, 40, 30},
		{"but not below the least", 0.95, leastWindow + 1, leastWindow},
		{"a worker that is just full widens it by one", fullLoad, 40, 41},
		{"one with time to spare, by that time", 0.6, 20, 31},
		{"an idle one about doubles it", 0.01, 20, 41},
		{"up to all slots", 0.01, 60, 80},
	} {
		q := newQueue(64, 16, 10)
		q.window = c.from
		q.Done(batch{}.run(q)[0], Outcome{Worker: Load{Busy: c.busy}}, noon)
		if q.window != c.to {
			t.Errorf("%s: from %d to %d, want %d", c.rule, c.from, q.window, c.to)
		}
	}
}

func TestWhoEntersANarrowedWindow(t *testing.T) {
	narrow := func(q *Queue) { q.window = leastWindow }
	web := batch{name: "web", n: 40}
	full, nearlyFull := []batch{web.times(leastWindow)}, []batch{{owner: "cid", n: leastWindow - 1}}
	http := batch{name: "http", plugin: "http", cost: cost{known: true}}
	wantTurns(t, []turn{
		{rule: "as many as it is wide", prepare: narrow, waiting: []batch{web}, want: "16*web", lacks: new(Worker)},
		{rule: "they stay in it for a second", prepare: narrow, running: full, waiting: []batch{web}, after: quickRun - 1},
		{rule: "and then make room", prepare: narrow, running: full, waiting: []batch{web}, after: quickRun, want: "16*web"},
		{rule: "a heartbeat check passes it", prepare: narrow, running: full, waiting: []batch{{name: "beat", plugin: events.BeatPlugin}}, want: "beat"},
		{rule: "a program takes no place in it", prepare: narrow, running: []batch{{plugin: "py"}}, waiting: []batch{web}, want: "16*web"},
		{
			rule: "the owner that has had the fewest runs goes first", prepare: narrow, running: nearlyFull,
			waiting: []batch{{name: "ann", owner: "ann", served: 2}, {name: "bob", owner: "bob", served: 1}}, want: "bob",
		},
		{rule: "and then its plugin that has", prepare: narrow, running: nearlyFull, waiting: []batch{{name: "web", served: 1}, http}, want: "http"},
		{
			rule: "confirmations go first, because their rounds don't wait, until they have half of it", prepare: narrow, want: "8*vote 8*quick",
			waiting: []batch{{name: "quick", pace: quick, n: 40}, {name: "vote", pace: confirming, n: 40}},
		},
		{rule: "in a tie, the line that began to wait first", prepare: narrow, running: nearlyFull, waiting: []batch{web, http}, want: "web"},
		{
			rule: "while it isn't narrowed, runs aren't counted", limits: Limits{Slots: 20, Reserve: 4}, want: "ann bob",
			waiting: []batch{{name: "ann", owner: "ann", served: 2}, {name: "bob", owner: "bob", served: 1}},
		},
		{
			rule: "each start counts as a run", prepare: narrow, running: []batch{{owner: "cid", n: leastWindow - 3}},
			waiting: []batch{{name: "ann", owner: "ann", n: 3}, {name: "bob", owner: "bob", served: 2}}, want: "2*ann bob",
		},
		{
			rule: "it limits the reserve, too", limits: Limits{Slots: leastWindow, Reserve: 4}, prepare: narrow,
			waiting: []batch{{name: "quick", n: 40, pace: quick}}, want: "16*quick",
		},
	})
}
