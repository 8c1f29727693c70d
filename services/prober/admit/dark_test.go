package admit

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// smallNode returns a node of 512 MB on which nobody has set the concurrency.
func smallNode(files uint64, kinds ...*kind) *node {
	n := newNode(1, kinds...)
	limits := n.limits
	limits.Runs, limits.RunsShort = RunsFor(256<<20, files)
	n.Queue = New(limits)
	n.Included("http")
	return n
}

func TestDarkHostsHoldUpNothing(t *testing.T) {
	testrun.Long(t, "computes for long")
	dark := &kind{plugin: "http", checks: 2000, interval: time.Minute, timeout: 48 * time.Second, wait: forever, givesUp: true, confirmed: true}
	others := bystanders("", "http")
	smallNode(1<<19, append(others, dark)...).simulate(110 * time.Second)
	if dark.lost > 0 || dark.down < 2*dark.checks || dark.within(step) < 100 {
		t.Error(dark)
	}
	wantUnharmed(t, others)
}

// Other processes leave the worker a twentieth of its core, so confirmations alone could fill its window. Until a dark check has run,
// it looks like a healthy one, so those lose a few runs.
func TestDarkHostsOnAStarvedNode(t *testing.T) {
	testrun.Long(t, "computes for long")
	healthy := &kind{plugin: "http", checks: 100, interval: time.Minute, wait: 40 * ms, inWorker: ms}
	dark := &kind{plugin: "http", checks: 2000, interval: time.Minute, hangsFrom: 61 * time.Second, givesUp: true, confirmed: true, inWorker: ms}
	n := smallNode(1<<19, healthy, dark)
	n.others = 20
	n.warm = 70 * time.Second
	if n.simulate(200 * time.Second); healthy.lost > healthy.jobs/10 || healthy.down > 0 || dark.down < dark.checks {
		t.Errorf("%v\n%v", healthy, dark)
	}
}

func TestWhatHangingChecksLack(t *testing.T) {
	testrun.Long(t, "computes for long")
	for _, c := range []struct {
		hanging *kind
		files   uint64
		most    int
		want    string
	}{
		{&kind{plugin: "http", checks: 1000, hangsFrom: 30 * time.Second}, 1024, 256, "short of open files because of check_http: 1103 checks would need 501 runs at once"},
		{&kind{plugin: "own", checks: 400, cpu: 2 * ms, wait: forever}, 1 << 19, 90, "short of slots because of check_own: 400 checks would need 200 slots"},
	} {
		others := bystanders("", "http")
		others[2].plugin = events.WebPlugin // Otherwise it takes turns with those that hang.
		n := smallNode(c.files, append(others, c.hanging)...).simulate(2 * time.Minute)
		if o, _ := n.Overload(n.now); !strings.HasPrefix(o.Text(), c.want) || n.Running() > c.most {
			t.Errorf("%d run, and the node is %q; want %q", n.Running(), o.Text(), c.want)
		}
		wantUnharmed(t, others)
	}
}

func TestRunsLeaveTheWindow(t *testing.T) {
	limits := Limits{Slots: 64, Reserve: 16, Runs: 4096}
	web := batch{name: "web", n: 2 * mostWindow}
	wantTurns(t, []turn{
		{rule: "a burst begins in parts", limits: limits, waiting: []batch{web}, want: "128*web", lacks: new(Worker)},
		{rule: "which follow quickly", limits: limits, running: []batch{web.times(mostWindow)}, waiting: []batch{web}, after: briefStay, want: "128*web"},
	})

	q := newQueue(64, 16, 10)
	q.window = leastWindow
	q.Tried(batch{}.run(q)[0], Outcome{Status: events.Fail}, noon)
	if q.age(noon.Add(LookEvery)); q.all.included > 0 {
		t.Error("a run that waits for its retry is still in the window")
	}
}

func TestThrottle(t *testing.T) {
	testrun.Long(t, "computes for long")
	for name, c := range map[string]struct {
		shortage    func(*node)
		least, most int
	}{
		"rounds in time": {func(n *node) { n.RoundBegan(lateRound-1, n.now) }, 490, 520},
		"late rounds":    {func(n *node) { n.RoundBegan(lateRound, n.now) }, 60, 90},
		"a large worker": {func(n *node) { n.WorkerHas(n.limits.Memory) }, 150, 220},
	} {
		healthy := &kind{plugin: "http", checks: 100, wait: 40 * ms}
		n := smallNode(1<<19, healthy, &kind{plugin: "http", checks: 1000, hangsFrom: 20 * time.Second})
		n.eachSecond = func(at time.Duration) {
			switch {
			case at >= 24*time.Second && at < 50*time.Second:
				c.shortage(n)
			case at == 50*time.Second && (n.Running() < c.least || n.Running() > c.most):
				t.Errorf("%s: %d run", name, n.Running())
			default:
				n.WorkerHas(0)
			}
		}
		if n.simulate(2 * time.Minute); n.Waiting() > 0 || healthy.lost > 0 {
			t.Errorf("%s: afterwards %d wait; %v", name, n.Waiting(), healthy)
		}
	}
}

func TestStutteringLinkThrottlesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		runs  int
		apart time.Duration
	}{"a calm node": {80, time.Second}, "one burst": {100, ms}, "now and then": {100, stillLate}} {
		q := smallNode(1 << 19).Queue
		batch{n: c.runs}.run(q)
		q.RoundBegan(lateRound, noon)
		q.RoundBegan(lateRound, noon.Add(c.apart))
		if q.everyRun().short == Rounds {
			t.Errorf("%s: it is throttled", name)
		}
	}
}

func TestRemedyForIncludedPluginsWithoutSlots(t *testing.T) {
	n := newNode(1, &kind{plugin: "http", checks: 400, wait: forever}).simulate(40 * time.Second)
	if o, _ := n.Overload(n.now); !strings.Contains(o.Remedy(), "unset DMONITOR_CONCURRENCY") {
		t.Error(o.Remedy())
	}
}

// Dark hosts keep their slots, unless the node starts many rounds. Retries come back when the rounds are in time again.
func TestLateRoundsInAStorm(t *testing.T) {
	for rounds, want := range map[int]int{manyRounds: 80, manyRounds + 1: leastWindow} {
		q := smallNode(1 << 19).Queue
		batch{n: 200}.run(q)
		now := noon
		for range 10 {
			now = now.Add(time.Second)
			q.Expire(now)
			for range rounds {
				q.RoundBegan(lateRound, now)
			}
		}
		if room := q.everyRun().size(); room != want {
			t.Errorf("with %d rounds a second, there is room for %d runs", rounds, room)
		}
		if q.HasRoomForRetries(now) || !q.HasRoomForRetries(now.Add(stillLate)) {
			t.Error("want no retries while rounds are late, and only then")
		}
	}
}

func TestRetriesEndWhenTooManyRunsFailAtOnce(t *testing.T) {
	q := smallNode(1 << 19).Queue
	for i, r := range (batch{n: mostRetrying + 1}).run(q) {
		q.Tried(r, Outcome{Status: events.Fail}, noon)
		if q.HasRoomForRetries(noon) != (i < mostRetrying) {
			t.Fatalf("wrong after %d failures", i+1)
		}
	}
}

// A web server with 1,000 sites restarts. Their checks fail one after the other, and all pause at the same time.
func TestRunsInALongPauseLeaveRoomForRetries(t *testing.T) {
	q := smallNode(1 << 19).Queue
	for i, r := range (batch{n: 2 * mostRetrying}).run(q) {
		now := noon.Add(time.Duration(i) * time.Minute / 1000)
		q.Tried(r, Outcome{Status: events.Fail}, now)
		if !q.HasRoomForRetries(now) {
			t.Fatalf("no room after %d failures", i+1)
		}
	}
}
