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
