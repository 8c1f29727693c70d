package admit

import (
	"strings"
	"testing"
	"time"
)

func TestEachProgramCountsFor16MB(t *testing.T) {
	for memory, want := range map[uint64]int{0: 0, 1: 2, 128 << 20: 8, 256 << 20: 16, 1 << 40: 65536} {
		if got := ProgramsFor(memory); got != want {
			t.Errorf("%d bytes: %d programs, want %d", memory, got, want)
		}
	}
}

func TestMemoryCapsTheSlotsOfPrograms(t *testing.T) {
	ten := Limits{Reserve: 16, Programs: 10, Cores: 8}
	scripts := func(name, owner string, n int, p pace) batch {
		return batch{name: name, owner: owner, plugin: "script", n: n, pace: p, cost: cost{cpu: time.Millisecond, known: true}}
	}
	hangs, quickOnes := scripts("hangs", "", 10, hanging), scripts("quick", "", 20, quick)
	web := batch{name: "web", n: 20, pace: hanging}
	wantTurns(t, []turn{
		{rule: "hanging programs leave a fifth", limits: ten, waiting: []batch{hangs}, want: "8*hangs", lacks: new(Programs)},
		{rule: "confirmations use half of that", limits: ten, waiting: []batch{scripts("confirms", "", 20, confirming)}, want: "9*confirms"},
		{rule: "quick ones use all of it, and no more", limits: ten, waiting: []batch{quickOnes}, want: "10*quick"},
		{rule: "a plugin that has never run counts as a program", limits: ten, waiting: []batch{{name: "new", plugin: "new", n: 20}}, want: "8*new"},
		{rule: "included plugins aren't capped", limits: ten, running: []batch{hangs}, waiting: []batch{web}, want: "20*web"},
		{rule: "and take no slot of a program", limits: ten, running: []batch{web}, waiting: []batch{hangs}, want: "8*hangs"},
		{
			rule: "a quick program stops a program, although included plugins hold more", limits: ten,
			running: []batch{hangs, web}, waiting: []batch{quickOnes}, want: "stop:hangs",
		},
		{
			rule: "stopping an included plugin would free no such slot", limits: ten,
			running: []batch{scripts("ann", "ann", 10, quick), hangingOf("ann", 5)}, waiting: []batch{scripts("bob", "bob", 1, quick)},
		},
		{
			rule: "an owner's included plugins don't spoil her claim", limits: ten,
			running: []batch{scripts("ann", "ann", 10, hanging), hangingOf("bob", 30)}, waiting: []batch{scripts("bob", "bob", 1, quick)}, want: "stop:ann",
		},
		{
			rule: "nor her turn", limits: ten, running: []batch{scripts("ann", "ann", 7, hanging), hangingOf("bob", 30)},
			waiting: []batch{scripts("ann", "ann", 1, hanging), scripts("bob", "bob", 1, hanging)}, want: "bob",
		},
		{
			rule: "a program needs one of the node's slots, too", limits: Limits{Slots: 20, Programs: 10},
			running: []batch{web}, waiting: []batch{quickOnes}, want: "stop:web",
		},
		{rule: "a cap beyond the slots changes nothing", limits: Limits{Slots: 9, Reserve: 1, Programs: 10, Cores: 8}, waiting: []batch{hangs}, want: "9*hangs"},
	})
}

func TestLargeProgramsTakeSeveralSlots(t *testing.T) {
	of := func(plugin string, n int, p pace) batch {
		return batch{name: plugin, plugin: plugin, n: n, pace: p, cost: cost{cpu: time.Millisecond, known: true}}
	}
	// measured lets runs of the plugin "large" end, each with that memory, after this time.
	measured := func(elapsed time.Duration, memory ...uint64) func(*Queue) {
		return func(q *Queue) {
			for _, m := range memory {
				r := of("large", 1, hanging).run(q)[0]
				q.Measured(r, m, elapsed)
				q.End(r, 0)
			}
		}
	}
	limits, hangs := Limits{Reserve: 16, Programs: 20, Cores: 8}, []batch{of("large", 30, hanging)}
	wantTurns(t, []turn{
		{rule: "64 MB count four times", limits: limits, prepare: measured(quickRun, 64<<20), waiting: hangs, want: "4*large"},
		{rule: "a short run can't be measured", limits: limits, prepare: measured(quickRun-1, 64<<20, 0, 0, 0), waiting: hangs, want: "4*large"},
		{rule: "long ones show that it has shrunk", limits: limits, prepare: measured(quickRun, 64<<20, 0, 0, 0), waiting: hangs, want: "6*large"},
		{
			rule: "small plugins get what is left", limits: limits, prepare: measured(quickRun, 64<<20),
			running: []batch{of("large", 4, quick)}, waiting: []batch{of("small", 9, quick)}, want: "4*small",
		},
		{
			rule: "a huge plugin runs once", limits: limits, prepare: measured(quickRun, 1<<30),
			running: []batch{of("small", 5, quick)}, waiting: hangs, want: "large",
		},
		{
			rule: "a quick check still stops a run", limits: limits, prepare: measured(quickRun, 64<<20),
			running: []batch{of("large", 5, hanging)}, waiting: []batch{of("large", 1, quick)}, want: "stop:large",
		},
	})
}

// A switch fails, and 200 hosts hang whose checks are scripts.
func TestHangingProgramsOnASmallMachine(t *testing.T) {
	hangs := &kind{plugin: "queue", checks: 200, cpu: 2 * ms, hangsFrom: 40 * time.Second, memory: 1, confirmed: true}
	quickOnes := &kind{plugin: "queue", checks: 50, cpu: 2 * ms, memory: 1}
	n := newNode(2, hangs, quickOnes)
	n.limits.Programs = 16
	n.warm = 2 * time.Minute
	n.simulate(5 * time.Minute)
	if n.mostMemory != 16 {
		t.Errorf("%d programs ran at once, want 16", n.mostMemory)
	}
	if quickOnes.within(time.Second) < 99 || hangs.down < 200 {
		t.Errorf("%v\n%v", quickOnes, hangs)
	}
	o, _ := n.Overload(n.now)
	if !strings.HasPrefix(o.Text(), "short of memory because of check_queue") || !strings.Contains(o.Text(), "memory allows at most 13") || !strings.Contains(o.Remedy(), "more memory") {
		t.Errorf("%s; %s", o.Text(), o.Remedy())
	}
}
