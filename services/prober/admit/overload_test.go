package admit

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnOverloadLastsForAMinuteAfterTheLatestLostRun(t *testing.T) {
	q := newQueue(0, 0, 10)
	if _, ok := q.Overload(noon); ok {
		t.Error("a new node has an overload")
	}
	q.overload.note(Slots, noon)
	q.overload.note(Slots, noon.Add(-time.Second)) // A request may be dropped with the time of its arrival.
	for after, want := range map[time.Duration]bool{overloadLasts: true, overloadLasts + 1: false} {
		if _, ok := q.Overload(noon.Add(after)); ok != want {
			t.Errorf("after %v: got %v", after, ok)
		}
	}
	q.Add(job("waits"))
	if o, _ := q.Overload(noon.Add(overAfter)); o.Over {
		t.Error("it is over while a request waits")
	}
}

func TestAnOverloadNamesWhatMostRunsHaveLackedLately(t *testing.T) {
	for _, c := range []struct {
		rule              string
		memory, processor int // lost runs, in this order
		pause             time.Duration
		want              Short
	}{
		{"most runs decide", 3, 2, overloadLasts, Memory},
		{"the latest count most", 30, 20, 0, Processor},
		{"those of an earlier overload don't count", 3, 2, overloadLasts + 1, Processor},
	} {
		q, later := newQueue(0, 0, 10), noon.Add(c.pause)
		for range c.memory {
			q.overload.note(Memory, noon)
		}
		for range c.processor {
			q.overload.note(Processor, later)
		}
		if o, _ := q.Overload(later); o.Short != c.want {
			t.Errorf("%s: got %v", c.rule, o.Short)
		}
	}
}

func TestAStarvedRunIsAnOverload(t *testing.T) {
	for want, o := range map[Short]Outcome{
		Processor: {Status: events.Timeout, Elapsed: 10 * time.Second, CPU: ms, Waited: 9 * time.Second},
		Worker:    {Status: events.Timeout, Worker: Load{Busy: 1}},
	} {
		q := newQueue(4, 1, 10)
		runOnce(t, q, job("a"), o)
		if got, ok := q.Overload(noon); !ok || got.Short != want {
			t.Errorf("got %+v, want a lack of %d", got, want)
		}
	}
}

func TestTheFiguresOfAnOverloadAreUpToASecondOld(t *testing.T) {
	q := newQueue(0, 0, 10)
	q.overload.note(Slots, noon)
	q.Overload(noon)
	q.Add(job("new"))
	for checks, after := range []time.Duration{time.Second - 1, time.Second} {
		if o, _ := q.Overload(noon.Add(after)); o.Checks != checks {
			t.Errorf("%d checks after %v", o.Checks, after)
		}
	}
}

func TestACauseNamesItsEditor(t *testing.T) {
	q := newQueue(0, 0, 1)
	batch{owner: "editor:ann", plugin: "http", n: 2}.add(q)
	o, _ := q.Overload(noon)
	if got := o.Cause(); got != "short of slots because of check_http of the editor ann" {
		t.Error(got)
	}
}

func TestWhatChecksNeed(t *testing.T) {
	const s = time.Second
	// ran gives checks with an interval of a minute a latest run.
	ran := func(plugin string, checks int, o Outcome) func(*Queue) {
		return func(q *Queue) {
			o.Status = events.OK
			for i := range checks {
				runOnce(t, q, jobWith(plugin, fmt.Sprint(plugin, i)), o)
			}
		}
	}
	py := ran("py", 3, Outcome{Elapsed: 8 * s, CPU: 2 * s, Memory: 100})
	http := ran("http", 6, Outcome{Elapsed: s, Worker: Load{Busy: 0.5, Each: s / 2}})
	beat := ran(events.BeatPlugin, 9, Outcome{})
	waits := func(q *Queue) { batch{plugin: "py", n: 3}.add(q) }
	runs := func(q *Queue) { batch{plugin: "py", n: 3, cost: cost{memory: 200}}.run(q) }
	for _, c := range []struct {
		rule   string
		short  Short
		checks []func(*Queue)
		after  time.Duration
		want   string // the plugin, its checks, each, need, all, has
	}{
		{"a slot for the whole run", Slots, []func(*Queue){py, http}, 0, "py 3 8 0.4 0.5 64"},
		{"a core for the processor time", Processor, []func(*Queue){py, http}, 0, "py 3 2 0.1 0.1 2"},
		{"memory for the whole run", Memory, []func(*Queue){py, http}, 0, "py 3 100 40 40 1000"},
		{"only included plugins need the worker, which has one core", Worker, []func(*Queue){py, http, beat}, 0, "http 6 0.5 0.05 0.05 1"},
		{"checks without a run count like the others", Processor, []func(*Queue){py, waits}, 0, "py 6 2 0.2 0.2 2"},
		{"if none has ended a run, they need the cores that they hold", Processor, []func(*Queue){runs}, 0, "py 3 0 1.5 1.5 2"},
		{"otherwise that doesn't count", Processor, []func(*Queue){py, runs}, 0, "py 6 2 0.2 0.2 2"},
		{"the slots that they hold always do", Slots, []func(*Queue){py, runs}, 0, "py 6 8 3 3 64"},
		{"a check counts while two jobs are missing", Slots, []func(*Queue){py}, 2 * time.Minute, "py 3 8 0.4 0.4 64"},
		{"and no longer", Slots, []func(*Queue){py}, 2*time.Minute + 1, " 0 0 0 0 64"},
		{"a tie always has the same winner", Memory, []func(*Queue){beat, http}, 0, "http 6 0 0 0 1000"},
		{
			"a check with confirmations only counts as one a minute", Slots,
			[]func(*Queue){func(q *Queue) { runOnce(t, q, confirmation("c", 0), Outcome{Status: events.OK, Elapsed: 6 * s}) }},
			30 * s, events.WebPlugin + " 1 6 0.1 0.1 64",
		},
	} {
		q := New(Limits{Slots: 64, Cores: 2, Memory: 1000, Room: 1 << 20})
		for _, add := range c.checks {
			add(q)
		}
		q.overload.note(c.short, noon.Add(c.after))
		o, _ := q.Overload(noon.Add(c.after))
		if got := fmt.Sprintf("%s %d %.4g %.4g %.4g %.4g", o.Plugin, o.Checks, o.Each, o.Need, o.All, o.Has); got != c.want {
			t.Errorf("%s: got %q, want %q", c.rule, got, c.want)
		}
	}
}

func TestHowAnOverloadIsWorded(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		rule string
		Overload
		text, remedy string // the latter begins so
	}{
		{
			"slots",
			Overload{Short: Slots, Plugin: events.WebPlugin, Checks: 9, Each: 1.2344, Need: 100, All: 110, Has: 64},
			"short of slots because of web checks: 9 checks would need 100 slots, and the node has 64; one run takes 1.234s",
			"give these checks longer intervals, or shorter timeouts",
		},
		{
			"no other process takes slots",
			Overload{Short: Slots, Owner: "git", Plugin: events.BeatPlugin, Checks: 1, Need: 2, All: 4, Has: 64},
			"short of slots because of heartbeat checks of the source git: 1 check would need 2 slots, and the node has 64; " +
				"all checks together need 2.0 times as much",
			"give these checks longer",
		},
		{
			"memory",
			Overload{Short: Memory, Owner: "editor:ann", Plugin: "java", Checks: 9, Each: 300 * mib, Need: 900 * mib, Has: 500 * mib},
			"short of memory because of check_java of editors: 9 checks would need 900 MiB, and plugins get 500 MiB; one run takes 300 MiB",
			"give these checks of the editor ann longer intervals, or a smaller plugin",
		},
		{
			"the worker",
			Overload{Short: Worker, Owner: events.EditorOwner, Plugin: "https", Checks: 9, Each: 0.001234, Need: 0.5, All: 0.5, Has: 1},
			"short of CPU because of check_https of editors: 9 checks would need 0.50 cores, " +
				"and the included plugins share 1 with all other processes; one run takes 1.23ms",
			"give these checks longer intervals, or fewer nodes",
		},
		{
			"checks that need less than half aren't the cause",
			Overload{Short: Worker, Plugin: "https", All: 0.49, Has: 1},
			"short of CPU because of other processes: its checks would need only 0.49 cores of 1",
			"look for busy processes",
		},
	} {
		if c.Text() != c.text || !strings.HasPrefix(c.Remedy(), c.remedy) {
			t.Errorf("%s: %s; %s", c.rule, c.Text(), c.Remedy())
		}
	}
}

// People's queries and alert rules name the values of the label "short".
func TestLabelsStay(t *testing.T) {
	t.Parallel()
	for short, want := range map[Short]string{Slots: "slots", Processor: "processor time", Worker: "processor time", Memory: "memory", Programs: "memory"} {
		if got := short.Label(); got != want {
			t.Errorf("short of %s has the label %q, want %q", short, got, want)
		}
	}
}
