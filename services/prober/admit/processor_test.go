package admit

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// computing returns a check of the plugin py whose latest run took so much processor time.
func computing(name string, cpu time.Duration) batch {
	return batch{name: name, plugin: "py", cost: cost{cpu: cpu, known: true}}
}

func TestHowManyComputeAtOnce(t *testing.T) {
	like := func(b batch) []batch {
		b.name, b.plugin, b.n = "py", "py", 20
		return []batch{b}
	}
	heavy, tight := cost{cpu: lightRun + 1, known: true}, cost{cpu: time.Second, tight: true, known: true}
	var plugins, owners []batch
	for i := range 6 {
		plugins = append(plugins, batch{name: "py", plugin: fmt.Sprint("p", i), cost: heavy})
		owners = append(owners, batch{name: "py", plugin: "py", owner: fmt.Sprint("o", i), cost: heavy, n: 2})
	}
	wantTurns(t, []turn{
		{rule: "two heavy plugins for each core", limits: Limits{Cores: 3}, waiting: like(batch{cost: heavy}), want: "6*py", lacks: new(Processor)},
		{rule: "one on a part of a core", limits: Limits{Cores: 0.25}, waiting: like(batch{cost: heavy}), want: "py"},
		{rule: "an unknown plugin counts as heavy", waiting: like(batch{}), want: "2*py"},
		{rule: "four times as many light ones", waiting: like(batch{cost: cost{cpu: lightRun, known: true}}), want: "8*py", lacks: new(Processor)},
		{rule: "an included plugin doesn't count", waiting: like(batch{cost: cost{known: true}}), want: "20*py"},
		{rule: "nor does a heartbeat check", waiting: []batch{{name: "beat", plugin: events.BeatPlugin, n: 20}}, want: "20*beat"},
		{rule: "a confirmation gets its own core", limits: Limits{Cores: 3}, waiting: like(batch{cost: heavy, pace: confirming}), want: "3*py"},
		{rule: "so does a check that has failed", limits: Limits{Cores: 3}, waiting: like(batch{cost: heavy, fails: 1}), want: "3*py"},
		{rule: "and one without time to spare", limits: Limits{Cores: 3}, waiting: like(batch{cost: tight}), want: "3*py"},
		{rule: "but no unknown plugin", limits: Limits{Cores: 3}, waiting: like(batch{pace: confirming}), want: "6*py"},
		{rule: "each owner may always run one", waiting: owners, want: "6*py"},
		{rule: "so may each of its plugins, up to twice the limit", waiting: plugins, want: "4*py"},
		{
			rule: "a light check doesn't wait behind heavy ones", running: []batch{computing("heavy", time.Second).times(2)},
			waiting: []batch{computing("heavy", time.Second).times(20), computing("light", ms)}, want: "light",
		},
	})
}

func TestWhoComputesNext(t *testing.T) {
	one := Limits{Cores: 0.5}
	const s = time.Second
	heavy := cost{cpu: s, known: true}
	wantTurns(t, []turn{
		{
			rule: "the owner that has used less", limits: one, want: "bob ann",
			waiting: []batch{{name: "ann", owner: "ann", plugin: "py", used: 2 * s}, {name: "bob", owner: "bob", plugin: "py", used: s}},
		},
		{
			rule: "but before that, the one for which fewer compute", running: []batch{{owner: "bob", plugin: "py"}}, want: "ann",
			waiting: []batch{{name: "bob", owner: "bob", plugin: "py"}, {name: "ann", owner: "ann", plugin: "py", used: s}},
		},
		{
			rule: "of an owner's plugins, the one that has used less", limits: one, want: "sh py",
			waiting: []batch{{name: "py", plugin: "py", used: 2 * s}, {name: "sh", plugin: "sh", used: s}},
		},
		{
			rule: "of a plugin's lines, too", limits: one, want: "slow",
			waiting: []batch{{name: "quick", plugin: "py", pace: quick, used: 2 * s}, {name: "slow", plugin: "py", pace: slow, used: s}},
		},
		{
			rule: "confirmations may have used 16 times as much", limits: one, want: "confirms",
			waiting: []batch{{name: "job", plugin: "py", cost: heavy, used: s}, {name: "confirms", plugin: "py", cost: heavy, pace: confirming, used: 16 * s}},
		},
		{
			rule: "but no more", limits: one, want: "job",
			waiting: []batch{{name: "confirms", plugin: "py", cost: heavy, pace: confirming, used: 17 * s}, {name: "job", plugin: "py", cost: heavy, used: s}},
		},
		{
			rule: "in a tie, the line that began to wait first", limits: one, want: "py sh",
			waiting: []batch{{name: "py", plugin: "py"}, {name: "sh", plugin: "sh"}},
		},
	})
}

func TestABriefCheckPassesLongRunsOfItsPlugin(t *testing.T) {
	long, brief := computing("long", longRun), []batch{computing("brief", quickRun-1).times(5)}
	twoLong, twoShorter := []batch{long.times(2)}, []batch{computing("shorter", longRun-1).times(2)}
	wantTurns(t, []turn{
		{rule: "one at a time does", running: twoLong, waiting: brief, want: "brief", lacks: new(Processor)},
		{rule: "not if it computes for a second", running: twoLong, waiting: []batch{computing("longer", quickRun)}},
		{rule: "nor if it is unknown", running: twoLong, waiting: []batch{{name: "new", plugin: "py"}}},
		{rule: "it waits for shorter runs", running: twoShorter, waiting: brief, after: longRun - 1},
		{rule: "until they turn out to be long", running: twoShorter, waiting: brief, after: longRun, want: "brief"},
		{rule: "it doesn't wait for a light run", running: []batch{long.times(2), computing("light", ms)}, waiting: brief, want: "brief"},
		{rule: "nor for another plugin", running: []batch{long.times(2), {plugin: "sh"}}, waiting: brief, want: "brief"},
		{rule: "a plugin may exceed the limit by two cores", running: []batch{long.times(5)}, waiting: brief, want: "brief"},
		{rule: "and no more", running: []batch{long.times(6)}, waiting: brief},
	})
}

// It may sleep first and compute later. With half a core, its work takes twice its processor time.
func TestASleepingPluginCountsForAsLongAsItsWorkTakes(t *testing.T) {
	for _, c := range []struct {
		rule   string
		tight  bool
		asleep bool
		after  time.Duration
		want   string
	}{
		{rule: "one that computes always counts", after: 2 * time.Second},
		{rule: "one that sleeps counts at first", asleep: true, after: 400*ms - 1},
		{rule: "and then makes room", asleep: true, after: 400 * ms, want: "next"},
		{rule: "with its own core it counts, too", tight: true, asleep: true, after: 200*ms - 1},
		{rule: "but half as long", tight: true, asleep: true, after: 200 * ms, want: "2*next"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			q, first := newQueue(8, 0, 10), computing("first", 200*ms)
			first.cost.tight = c.tight
			r := first.run(q)[0]
			if !c.tight {
				computing("on the other half of the core", time.Second).run(q)
			}
			computing("next", time.Second).times(3).add(q)
			q.Computes(r, !c.asleep, noon)
			if got := next(q, c.after); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestASleepingLightPluginMakesRoomAtOnce(t *testing.T) {
	q := newQueue(20, 0, 20)
	computing("light", ms).times(20).add(q)
	next(q, 0)
	q.Computes(q.running[0], false, noon)
	if got := next(q, 0); got != "light" {
		t.Errorf("got %q", got)
	}
}

func TestOnlyProgramsAreWatched(t *testing.T) {
	q := newQueue(8, 0, 10)
	for b, want := range map[batch]bool{computing("heavy", time.Second): true, computing("light", ms): true, {name: "web"}: false} {
		if got := b.run(q)[0].Watched(); got != want {
			t.Errorf("%s: got %v", b.name, got)
		}
	}
}
