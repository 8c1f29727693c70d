package admit

import (
	"regexp"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// wantVotes runs one check beside more and more busy processes, and matches its votes.
func wantVotes(t *testing.T, name string, k kind, want string) {
	t.Helper()
	for _, others := range []int{0, 1, 4, 40} {
		for _, cpu := range []time.Duration{4 * ms, 200 * ms, 5 * time.Second} {
			k := k
			k.plugin, k.checks, k.interval, k.cpu = "python", 1, 10*time.Minute, max(k.cpu, cpu)
			n := newNode(1, &k)
			n.others, n.phase = others, k.interval-step
			if n.simulate(149 * time.Minute); !regexp.MustCompile(want).Match(k.votes) {
				t.Errorf("%s, computes for %v beside %d processes: %s, want %s", name, k.cpu, others, k.votes, want)
			}
		}
	}
}

func TestFailingHostIsDownHoweverBusyTheNodeIs(t *testing.T) {
	for name, k := range map[string]kind{
		"an error": {fails: true}, "it hangs": {wait: forever}, "the plugin gives up": {wait: forever, givesUp: true},
		"the plugin spins": {cpu: forever}, "too slow": {wait: 2 * time.Second, stopwatch: time.Second},
	} {
		wantVotes(t, name, k, "^-{0,12}d{3,}$")
	}
}

func TestHealthyHostIsNeverDownBecauseTheNodeIsBusy(t *testing.T) {
	wantVotes(t, "healthy", kind{wait: time.Second}, "^-{0,2}u{4,}$")
	wantVotes(t, "the plugin would give up", kind{wait: time.Second, givesUp: true}, "^-{0,2}u{4,}$")
	wantVotes(t, "it has recovered", kind{hangsFrom: 1, hangsUntil: 25 * time.Minute}, "^u?-{0,2}d+u+$")
}

// The plugins fail if they take half as long again as on an idle node, and there are more than the node can run.
func TestPluginsDontPushEachOtherOverTheirOwnLimits(t *testing.T) {
	k := &kind{plugin: "python", checks: 150, cpu: 200 * ms, stopwatch: 300 * ms}
	if newNode(1, k).simulate(5 * time.Minute); k.down > 0 || k.ok < 500 {
		t.Error(k)
	}
}

func TestBusyNeighboursDontPushAPluginOverItsOwnLimit(t *testing.T) {
	k := &kind{plugin: "curl", checks: 1, cpu: 300 * ms, stopwatch: 2 * time.Second}
	n := newNode(1, k)
	n.others = 7
	if n.simulate(3 * time.Minute); k.down > 0 || k.lost < 8 {
		t.Error(k)
	}
}

func TestWhoseFaultItIs(t *testing.T) {
	const s = time.Second
	type step struct {
		confirms bool
		Outcome
		starved bool
	}
	var (
		hangs   = Outcome{Status: events.Timeout, Elapsed: 10 * s, CPU: s, Waited: 2 * s}
		starves = Outcome{Status: events.Timeout, Elapsed: 10 * s, CPU: s / 2, Waited: 9500 * ms}
		fails   = Outcome{Status: events.Fail, Elapsed: 400 * ms, CPU: 200 * ms, Waited: 200 * ms}
		quickly = Outcome{Status: events.OK, Elapsed: 200 * ms, CPU: 200 * ms}
		slowly  = Outcome{Status: events.OK, Elapsed: s, CPU: 200 * ms, Waited: 800 * ms}
	)
	for name, steps := range map[string][]step{
		"a real timeout doesn't make the next one real": {{false, hangs, false}, {false, starves, true}},
		"it stands in for a confirmation, for a while":  {{false, hangs, false}, {true, starves, false}, {true, starves, true}},
		"but not after an OK":                           {{false, hangs, false}, {false, quickly, false}, {true, starves, true}},
		"each first FAIL is doubted":                    {{false, fails, true}, {false, fails, false}, {false, quickly, false}, {false, fails, true}},
		"unless it was up so slowly":                    {{false, slowly, false}, {false, fails, false}},
	} {
		q, now := newQueue(4, 1, 10), noon
		for i, st := range steps {
			r := job("a")
			if r.Arrived = now; st.confirms {
				r.Confirms = "round"
			}
			q.Add(r)
			if q.Next(now); q.Done(r, st.Outcome, now) != st.starved {
				t.Errorf("%s: run %d: want starved = %v", name, i, st.starved)
			}
			if now = now.Add(time.Second); st.confirms {
				now = now.Add(2 * time.Minute)
			}
		}
	}
}

// A flood of handshakes meets a wide window, and each would take longer than its timeout. One host really hangs.
func TestCrowdedWorkerMakesNoHealthyHostDown(t *testing.T) {
	flood := &kind{plugin: "https", checks: 1000, interval: time.Second, timeout: 500 * ms, inWorker: 10 * ms}
	dead := &kind{owner: "n1", plugin: "https", checks: 1, interval: 2 * time.Second, timeout: 500 * ms, inWorker: 10 * ms, wait: forever, givesUp: true}
	newNode(1, flood, dead).simulate(20 * time.Second)
	if flood.down > 0 || flood.ok < 1500 || !regexp.MustCompile("^-{0,2}d{7,}$").Match(dead.votes) {
		t.Errorf("%v\n%s", flood, dead.votes)
	}
}

func TestAStarvedRunGivesTheNextJobMoreTime(t *testing.T) {
	const s = time.Second
	timesOut := func(elapsed, waited time.Duration) Outcome {
		return Outcome{Status: events.Timeout, Elapsed: elapsed, CPU: ms, Waited: waited}
	}
	half := timesOut(10*s, 5*s)
	for _, c := range []struct {
		rule    string
		timeout time.Duration
		runs    []Outcome
		starved bool          // the last run
		limit   time.Duration // of the next job
	}{
		{"three quarters of the timeout are enough", 10 * s, []Outcome{timesOut(10*s, 2500*ms)}, false, 10 * s},
		{"with half, the next job gets the wait that it can expect, and a quarter more", 10 * s, []Outcome{half}, true, 22500 * ms},
		{"the same share of the processor is no excuse twice", 10 * s, []Outcome{half, timesOut(22*s, 11*s)}, false, 23750 * ms},
		{"an early end is no lack of time", 10 * s, []Outcome{timesOut(2500*ms, 2*s)}, false, 10 * s},
		{"a tiny wait explains nothing", 200 * ms, []Outcome{timesOut(200*ms, leastWait)}, false, 200 * ms},
		{
			"a long wait of a run that is up gives more time, too", 10 * s,
			[]Outcome{{Status: events.OK, Elapsed: 5 * s, CPU: s, Waited: 4 * s}},
			false, 15 * s,
		},
		{"only the wait for a timeout's worth of work counts", 10 * s, []Outcome{{Status: events.OK, CPU: 20 * s, Waited: 4 * s}}, false, 12500 * ms},
		{"a run without a wait ends the extra time", 10 * s, []Outcome{half, {Status: events.OK, CPU: ms}}, false, 10 * s},
		{"a FAIL with a wait keeps it", 10 * s, []Outcome{half, {Status: events.Fail, Elapsed: s, CPU: ms, Waited: leastWait + 1}}, false, 22500 * ms},
		{"a FAIL with a tiny one doesn't", 10 * s, []Outcome{half, {Status: events.Fail, Elapsed: s, CPU: ms, Waited: leastWait}}, false, 10 * s},
		{"a job gets eight times as long at most", 10 * s, []Outcome{timesOut(10*s, 10*s)}, true, 80 * s},
		{"or a minute", s, []Outcome{timesOut(s, s)}, true, time.Minute},
		{"and then eight times that", s, []Outcome{timesOut(s, s), timesOut(time.Minute, time.Minute)}, true, 8 * time.Minute},
		{"but never more than any check may have", 5 * time.Minute, []Outcome{timesOut(5*time.Minute, 5*time.Minute)}, true, events.MaxTimeout},
	} {
		t.Run(c.rule, func(t *testing.T) {
			q := newQueue(4, 1, 10)
			request := func(confirms string) *Request {
				r := jobWith("py", "a")
				r.Timeout, r.Confirms = events.Millis(c.timeout), confirms
				return r
			}
			starved := false
			for _, o := range c.runs {
				starved = runOnce(t, q, request(""), o)
			}
			nextJob, confirms := request(""), request("round")
			runOnce(t, q, nextJob, Outcome{})
			runOnce(t, q, confirms, Outcome{})
			if starved != c.starved || nextJob.Limit != c.limit || confirms.Limit != c.timeout {
				t.Errorf("starved: %v; the next job gets %v, want %v; a confirmation gets %v", starved, nextJob.Limit, c.limit, confirms.Limit)
			}
		})
	}
}

func TestHowManyDownsInARowAreExcused(t *testing.T) {
	const s = time.Second
	fails := func(elapsed, waited time.Duration) Outcome {
		return Outcome{Status: events.Fail, Elapsed: elapsed, CPU: ms, Waited: waited}
	}
	busy := Load{Busy: 1}
	for _, c := range []struct {
		rule   string
		plugin string
		slots  int           // the worker's window has as many places
		passed time.Duration // the time of a run before them that was up
		down   Outcome
		want   int
	}{
		{rule: "a wait of over a second excuses ten FAILs", plugin: "py", down: fails(2*s, s+1), want: mostDoubts},
		{rule: "a shorter one excuses one", plugin: "py", down: fails(2*s, s), want: 1},
		{rule: "a quarter of the run excuses none", plugin: "py", down: fails(2*s, s/2)},
		{rule: "nor does a tiny wait", plugin: "py", down: fails(200*ms, leastWait)},
		{rule: "nor does any, if the check was up as slowly", plugin: "py", passed: 2 * s, down: fails(2*s, s+1)},
		{rule: "a busy worker excuses ten timeouts", plugin: "http", down: Outcome{Status: events.Timeout, Worker: busy}, want: mostDoubts},
		{rule: "and one FAIL, if its window can be narrowed", plugin: "http", slots: 64, down: Outcome{Status: events.Fail, Worker: busy}, want: 1},
		{rule: "otherwise none", plugin: "http", slots: leastWindow, down: Outcome{Status: events.Fail, Worker: busy}},
		{rule: "one that is just full excuses nothing", plugin: "http", slots: 64, down: Outcome{Status: events.Timeout, Worker: Load{Busy: fullLoad}}},
		{rule: "it isn't to blame for a program", plugin: "py", down: Outcome{Status: events.Timeout, CPU: ms, Worker: busy}},
		{rule: "nor for a heartbeat check", plugin: events.BeatPlugin, down: Outcome{Status: events.Timeout, Worker: busy}},
	} {
		t.Run(c.rule, func(t *testing.T) {
			q := newQueue(max(c.slots, 4), 0, 10)
			runOnce(t, q, jobWith(c.plugin, "a"), Outcome{Status: events.OK, Elapsed: c.passed, CPU: c.down.CPU})
			excused := 0
			for excused <= mostDoubts && runOnce(t, q, jobWith(c.plugin, "a"), c.down) {
				excused++
			}
			if excused != c.want {
				t.Errorf("%d are excused, want %d", excused, c.want)
			}
		})
	}
}

func TestAProgramsTimeoutDoesntUseUpTheExcuseForAFail(t *testing.T) {
	q := newQueue(4, 1, 10)
	runOnce(t, q, jobWith("py", "a"), Outcome{Status: events.Timeout, Elapsed: 10 * time.Second, CPU: ms})
	if !runOnce(t, q, jobWith("py", "a"), Outcome{Status: events.Fail, Elapsed: 400 * ms, CPU: ms, Waited: 200 * ms}) {
		t.Error("the first FAIL counts")
	}
}

// The next job is due after an interval, and its result comes within its timeout.
func TestADownStandsInForConfirmationsUntilTheNextResultIsDue(t *testing.T) {
	const due = time.Minute + 10*time.Second
	for after, want := range map[time.Duration]bool{due: false, due + 1: true} {
		q := newQueue(4, 1, 10)
		runOnce(t, q, job("a"), Outcome{Status: events.Fail, CPU: ms})
		starves := Outcome{Status: events.Timeout, Elapsed: 10 * time.Second, CPU: ms, Waited: 9 * time.Second}
		if got := runOnce(t, q, confirmation("a", after), starves); got != want {
			t.Errorf("after %v: starved is %v", after, got)
		}
	}
}
