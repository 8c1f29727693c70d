package admit

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

const ms = time.Millisecond

// bystanders returns checks that an overload must not harm: quick ones, slow ones, one whose host is down, and a script.
func bystanders(owner, plugin string) []*kind {
	return []*kind{
		{owner: owner, plugin: plugin, checks: 100, wait: 40 * ms},
		{owner: owner, plugin: plugin, checks: 3, interval: 5 * time.Second, timeout: 5 * time.Second, wait: 1500 * ms},
		{owner: owner, plugin: plugin, checks: 2, hangsFrom: 30 * time.Second, givesUp: true},
		{owner: owner, plugin: "shell", checks: 10, cpu: 2 * ms},
	}
}

func wantUnharmed(t *testing.T, kinds []*kind) {
	t.Helper()
	for _, k := range kinds {
		if k.lost > 0 || k.within(time.Second) < 99 || k.ok+k.down < k.jobs*8/10 || (k.down > 0) != (k.hangsFrom > 0) {
			t.Errorf("harmed: %v", k)
		}
	}
}

func TestOverloadHarmsOnlyWhatCausesIt(t *testing.T) {
	testrun.Long(t, "computes for long")
	const ann = "editor:ann"
	var editors, plugins []*kind
	for i := range 12 {
		editors = append(editors, &kind{owner: fmt.Sprint("editor:", i), plugin: "http", checks: 50, wait: forever})
		plugins = append(plugins, &kind{owner: "git", plugin: fmt.Sprint("p", i), checks: 50, cpu: 200 * ms})
	}
	for name, c := range map[string]struct {
		guilty []*kind
		cause  string
	}{
		"an editor's hang":  {[]*kind{{owner: ann, plugin: "http", checks: 200, timeout: 20 * time.Second, wait: forever}}, "slots because of check_http of the editor ann"},
		"for ten minutes":   {[]*kind{{owner: ann, plugin: "http", checks: 200, timeout: 10 * time.Minute, wait: forever}}, "the editor ann"},
		"with rounds":       {[]*kind{{owner: ann, plugin: "http", checks: 200, timeout: 20 * time.Second, wait: forever, confirmed: true}}, "the editor ann"},
		"with new names":    {[]*kind{{owner: ann, plugin: "http", checks: 400, wait: forever, renamed: true}}, "the editor ann"},
		"tiny intervals":    {[]*kind{{owner: ann, plugin: "http", checks: 30, interval: 100 * ms, timeout: 900 * ms, wait: forever}}, "the editor ann"},
		"a full queue":      {[]*kind{{owner: ann, plugin: "http", checks: 12000, interval: time.Minute, wait: forever}}, "the editor ann"},
		"many editors":      {editors, "of the editor "},
		"another plugin":    {[]*kind{{owner: "n1", plugin: "ssh", checks: 1000, wait: forever, confirmed: true}}, "slots because of check_ssh of the source n1"},
		"heavy plugins":     {[]*kind{{owner: "n1", plugin: "python", checks: 150, cpu: 200 * ms}}, "CPU because of check_python of the source n1"},
		"many heavy ones":   {plugins, "CPU because of check_p"},
		"plugins that spin": {[]*kind{{owner: "n1", plugin: "spin", checks: 150, cpu: forever}}, "CPU because of check_spin"},
	} {
		t.Run(name, func(t *testing.T) {
			others := bystanders("n1", "http")
			n := newNode(1, append(c.guilty, others...)...).simulate(2 * time.Minute)
			wantUnharmed(t, others)
			if o, ok := n.Overload(n.now); !ok || !strings.Contains(o.Cause(), c.cause) {
				t.Errorf("the cause is %q, want %q", o.Text(), c.cause)
			}
			if _, ok := n.Overload(n.now.Add(overloadLasts + time.Second)); ok {
				t.Error("the overload doesn't end")
			}
			if k := c.guilty[0]; k.ok+k.down == 0 && k.timeout < time.Minute {
				t.Errorf("no run came to its end: %v", k)
			}
		})
	}
}

// Healthy and hanging hosts have the same owner and plugin. From the second interval on, 99 % of the healthy hosts' checks must start within a
// tenth of the interval, also while the others begin to hang.
func TestQuickChecksStartInTimeHoweverManyHang(t *testing.T) {
	for _, hanging := range []int{400, 3000} {
		for _, from := range []time.Duration{1, 2 * time.Minute} {
			healthy := &kind{plugin: "http", checks: 1000, interval: time.Minute, wait: 40 * ms}
			dead := &kind{plugin: "http", checks: hanging, interval: time.Minute, wait: 40 * ms, hangsFrom: from}
			n := newNode(1, healthy, dead)
			n.warm = time.Minute
			if n.simulate(5 * time.Minute); healthy.within(6*time.Second) < 99 || dead.down < 700 {
				t.Errorf("%d hang from %v on:\n%v\n%v", hanging, from, healthy, dead)
			}
		}
	}
}

func TestHeavyPluginsFinish(t *testing.T) {
	for name, c := range map[string]struct {
		cores  float64
		others int
		kind   kind
		least  float64 // cores that go into results
		most   int     // plugins that compute at once
	}{
		"one core":        {1, 0, kind{cpu: 200 * ms}, 0.85, 2},
		"four cores":      {4, 0, kind{cpu: time.Second}, 3.4, 8},
		"a quota":         {0.25, 0, kind{cpu: 200 * ms}, 0.2, 1},
		"other processes": {1, 8, kind{cpu: 200 * ms}, 0.15, 2},
		"little time":     {1, 0, kind{cpu: 6 * time.Second}, 0.7, 2},
		"both":            {1, 3, kind{cpu: time.Second, timeout: 3 * time.Second}, 0.05, 2},
		"and then waits":  {1, 0, kind{cpu: 200 * ms, wait: 3 * time.Second}, 0.8, 2},
		"waits first":     {1, 0, kind{cpu: 200 * ms, wait: 3 * time.Second, sleepsFirst: true}, 0.7, 32},
	} {
		k := &c.kind
		k.plugin, k.checks = "python", 150
		n := newNode(c.cores, k)
		n.others = c.others
		n.simulate(3 * time.Minute)
		if useful := float64(k.ok) * k.cpu.Seconds() / 180; k.down > 0 || useful < c.least || n.mostRunnable > c.most {
			t.Errorf("%s: %v; %.2f cores went into results, and %d computed at once", name, k, useful, n.mostRunnable)
		}
	}
}

func TestPluginsThatWaitAreNotThrottled(t *testing.T) {
	for _, k := range []*kind{
		{plugin: "sleep", checks: 150, cpu: 3 * ms, wait: 8 * time.Second},
		{plugin: "python", checks: 150, cpu: 30 * ms, wait: 5 * time.Second},
		{plugin: "http", checks: 20000, wait: 40 * ms},
	} {
		n := newNode(1, k).simulate(time.Minute)
		wantUnharmed(t, n.kinds)
		if o, ok := n.Overload(n.now); ok {
			t.Error(o.Text())
		}
	}
}

func TestProcessorIsSharedEqually(t *testing.T) {
	var many []*kind
	for i := range 3 {
		many = append(many, &kind{owner: "a", plugin: fmt.Sprint("p", i), checks: 300, cpu: 100 * ms * time.Duration(1+i)})
	}
	one, modest := &kind{owner: "b", plugin: "p0", checks: 200, cpu: 100 * ms}, &kind{owner: "b", plugin: "p1", checks: 5, cpu: 200 * ms}
	newNode(1, append(many, one, modest)...).simulate(3 * time.Minute)
	share := func(k *kind) float64 { return float64(k.ok) * k.cpu.Seconds() / 180 }
	for _, k := range many {
		if s := share(k); s < 0.11 || s > 0.22 {
			t.Errorf("%v: %.2f cores, want a sixth", k, s)
		}
	}
	if s := share(one) + share(modest); s < 0.4 || modest.lost > 0 {
		t.Errorf("%v and %v: %.2f cores, want half", one, modest, s)
	}
}

// Two nodes get the jobs of a check half an interval apart, and can run a third of them.
func TestNodesTakeTurnsWithTheSameChecks(t *testing.T) {
	var kinds [2]*kind
	for i := range kinds {
		kinds[i] = &kind{plugin: "python", checks: 300, cpu: 200 * ms}
		n := newNode(1, kinds[i])
		n.phase = time.Duration(i) * 10 * time.Second
		if n.simulate(3 * time.Minute); len(kinds[i].seen) < 300 {
			t.Errorf("only %d checks had their turn", len(kinds[i].seen))
		}
	}
	both := 0
	for id := range kinds[0].good {
		if kinds[1].good[id] {
			both++
		}
	}
	if both*100 < kinds[0].ok*75 {
		t.Errorf("the other node ran %d of %d jobs", both, kinds[0].ok)
	}
}

func TestRealFailuresCountOnABusyMachine(t *testing.T) {
	for _, others := range []int{0, 1, 4} {
		spins, hangs := &kind{plugin: "spin", checks: 1, interval: time.Minute, cpu: forever}, &kind{plugin: "python", checks: 1, cpu: 200 * ms, wait: forever}
		n := newNode(1, spins, hangs)
		n.others = others
		if n.simulate(5 * time.Minute); spins.down < 2 || spins.lost > min(others, 1) || hangs.lost > 0 || hangs.down < 13 {
			t.Errorf("beside %d processes:\n%v\n%v", others, spins, hangs)
		}
	}
}

func TestHungryPluginsFitIntoMemory(t *testing.T) {
	java, others := &kind{plugin: "java", checks: 100, cpu: 100 * ms, wait: 500 * ms, memory: 400}, bystanders("", "http")
	n := newNode(1, append(others, java)...).simulate(2 * time.Minute)
	wantUnharmed(t, others)
	if o, _ := n.Overload(n.now); n.mostMemory > 1600 || o.Short != Memory || o.Plugin != "java" || java.ok < 300 {
		t.Errorf("%v; %d bytes at once; %s", java, n.mostMemory, o.Text())
	}
}

func TestSpinningCheckLeavesRoomForThoseWithItsPlugin(t *testing.T) {
	for _, spins := range []kind{
		{checks: 1, timeout: time.Minute},
		{checks: 1, timeout: 30 * time.Second},
		{checks: 3},
		{checks: 20},
		{checks: 1, timeout: time.Minute, confirmed: true},
	} {
		spins.plugin, spins.interval, spins.cpu = "python", time.Minute, forever
		healthy := &kind{plugin: "python", checks: 10, cpu: 30 * ms, wait: 40 * ms}
		n := newNode(1, healthy, &spins)
		n.warm = 10 * time.Minute // New checks take turns, and nobody knows yet which ones spin.
		if n.simulate(20 * time.Minute); healthy.lost > 0 || healthy.within(2*time.Second) < 99 || spins.down == 0 {
			t.Errorf("%v\n%v", healthy, &spins)
		}
	}
}

func TestSlowChecksThatAreUpDontCountAsHanging(t *testing.T) {
	healthy := &kind{plugin: "http", checks: 20, interval: time.Minute, wait: 8 * time.Second}
	n := newNode(1, healthy, &kind{plugin: "http", checks: 1000, interval: time.Minute, wait: forever})
	n.warm = 5 * time.Minute
	if n.simulate(8 * time.Minute); healthy.lost > 0 || healthy.ok < 50 {
		t.Error(healthy)
	}
}

// Two editors each ask for more handshakes than the worker can compute, one of them for five times as many.
func TestWorkerIsShared(t *testing.T) {
	for _, others := range []int{0, 2} {
		ann := &kind{owner: "editor:ann", plugin: "https", checks: 1000, interval: time.Second, inWorker: 10 * ms, wait: 40 * ms}
		bob := &kind{owner: "editor:bob", plugin: "https", checks: 200, interval: time.Second, inWorker: 10 * ms, wait: 100 * ms}
		shop := &kind{owner: "n1", plugin: "https", checks: 50, inWorker: 10 * ms, wait: 40 * ms}
		rest := append(bystanders("n1", "http"), shop)
		n := newNode(1, append(rest, ann, bob)...)
		n.others, n.warm = others, 15*time.Second
		n.simulate(75 * time.Second)
		wantUnharmed(t, rest)
		slowdown := 1 + others
		used := time.Duration((ann.ok+bob.ok+shop.ok)*slowdown) * 10 * ms
		if used < 50*time.Second || min(ann.ok, bob.ok)*10 < max(ann.ok, bob.ok)*9 || shop.longest > time.Duration(slowdown)*300*ms {
			t.Errorf("%v\n%v\nthe worker computed for %v; a run of the shop took %v", ann, bob, used, shop.longest)
		}
		o, _ := n.Overload(n.now)
		if o.Cause() != "short of CPU because of check_https of the editor ann" || strings.Contains(o.Remedy(), "raise") || o.Need < 2 {
			t.Errorf("%s; %s", o.Text(), o.Remedy())
		}
	}
}

func TestWorkerWithEnoughTimeIsNotLimited(t *testing.T) {
	k := &kind{plugin: "https", checks: 8000, inWorker: 2 * ms, wait: 80 * ms} // 80 % of a core, and about 45 slots
	n := newNode(1, k)
	n.window = leastWindow // after an overload
	n.warm = 20 * time.Second
	if n.simulate(time.Minute); k.lost > 0 || k.within(step) < 99 || n.narrowed() {
		t.Errorf("%v; the window is %d", k, n.window)
	}
}

func TestOnlyTheRemedyNamesTheEditor(t *testing.T) {
	o := Overload{Short: Slots, Owner: "editor:ann", Plugin: "http"}
	if strings.Contains(o.Text()+o.Anonymous().Owner, "ann") || !strings.Contains(o.Remedy(), "of the editor ann") {
		t.Errorf("%s; %s", o.Text(), o.Remedy())
	}
}
