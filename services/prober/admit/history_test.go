package admit

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// runOnce queues a request, starts it and ends it at its arrival. It reports whether the node has starved it.
func runOnce(t *testing.T, q *Queue, r *Request, o Outcome) (starved bool) {
	t.Helper()
	q.Add(r)
	if start, _ := q.Next(r.Arrived); start != r {
		t.Fatalf("%s doesn't start", r.ID)
	}
	return q.Done(r, o, r.Arrived)
}

// jobWith returns a job for a check of its own with a plugin.
func jobWith(plugin, id string) *Request {
	r := job(id)
	r.Plugin = plugin
	return r
}

func TestARunSetsThePaceOfItsCheck(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		rule string
		Outcome
		want pace
	}{
		{"under a second is quick", Outcome{Status: events.Fail, Elapsed: s - 1}, quick},
		{"a second is slow", Outcome{Status: events.OK, Elapsed: s}, slow},
		{"the wait for a processor doesn't count", Outcome{Status: events.OK, Elapsed: 3 * s, CPU: ms, Waited: 2500 * ms}, quick},
		{"its processor time always does", Outcome{Status: events.OK, Elapsed: 3 * s, CPU: s, Waited: 2500 * ms}, slow},
		{"a DOWN in time is slow", Outcome{Status: events.Fail, Elapsed: 7500*ms - 1}, slow},
		{"after three quarters of the timeout it hangs", Outcome{Status: events.Fail, Elapsed: 7500 * ms}, hanging},
		{"a run that is up never does", Outcome{Status: events.OK, Elapsed: 10 * s}, slow},
		{"a run without a result says nothing", Outcome{Elapsed: s, CPU: ms}, fresh},
		{"nor does a plugin that couldn't start", Outcome{Status: events.Unknown}, fresh},
		{"one that ran does", Outcome{Status: events.Unknown, CPU: ms}, quick},
	} {
		r := jobWith("py", "a")
		if starved := runOnce(t, newQueue(4, 1, 10), r, c.Outcome); starved || r.history.pace != c.want {
			t.Errorf("%s: the pace is %d, want %d; starved: %v", c.rule, r.history.pace, c.want, starved)
		}
	}
}

func TestARunSetsTheCostOfItsCheck(t *testing.T) {
	const s = time.Second
	starves := Outcome{Status: events.Timeout, Elapsed: 10 * s, CPU: ms, Waited: 9 * s}
	for _, c := range []struct {
		rule string
		runs []Outcome
		want cost
	}{
		{"the latest run counts", []Outcome{{Status: events.OK, CPU: s}, {Status: events.OK, CPU: ms, Memory: 300}}, cost{cpu: ms, memory: 300}},
		{"it may need a quarter of its timeout for the processor", []Outcome{{Status: events.OK, CPU: s, Waited: 1500 * ms}}, cost{cpu: s}},
		{"with more it has no time to spare", []Outcome{{Status: events.OK, CPU: s, Waited: 1501 * ms}}, cost{cpu: s, tight: true}},
		{"a starved timeout doesn't make a plugin light", []Outcome{starves}, cost{cpu: lightRun + 1, tight: true}},
		{"nor cheaper than it was", []Outcome{{Status: events.OK, CPU: s}, starves}, cost{cpu: s, tight: true}},
		{"a real timeout may", []Outcome{{Status: events.Timeout, Elapsed: 10 * s, CPU: ms}}, cost{cpu: ms}},
		{
			"a starved FAIL has done all its work",
			[]Outcome{{Status: events.Fail, Elapsed: 400 * ms, CPU: ms, Waited: 200 * ms}},
			cost{cpu: ms, tight: true},
		},
		{"an included plugin stays one", []Outcome{{Status: events.Timeout, Worker: Load{Busy: 1}}}, cost{tight: true}},
	} {
		q := newQueue(4, 1, 10)
		for _, o := range c.runs {
			runOnce(t, q, jobWith("py", "a"), o)
		}
		c.want.known = true
		if got := q.checks[job("a").Check].cost; got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.rule, got, c.want)
		}
	}
}

func TestANewCheckCostsWhatItsPluginLastDid(t *testing.T) {
	q := newQueue(20, 0, 20)
	runOnce(t, q, jobWith("sh", "first"), Outcome{Status: events.OK, CPU: ms})
	batch{name: "light", plugin: "sh", n: 20}.add(q)
	if got := next(q, 0); got != "8*light" {
		t.Errorf("got %q", got)
	}
}

func TestAnotherPluginBeginsANewHistory(t *testing.T) {
	q := newQueue(4, 1, 10)
	runOnce(t, q, jobWith("sh", "a"), Outcome{Status: events.OK, CPU: ms})
	q.Add(jobWith("py", "a"))
	if h := q.checks[job("a").Check]; h.plugin != "py" || h.known {
		t.Errorf("%+v", h)
	}
}

func TestOnlyAnEditorsCheckGetsAnOwnerThatItsJobDoesntName(t *testing.T) {
	named := job("named")
	named.Run, named.Owner = named.Restricted(), "editor:ann"
	for r, want := range map[*Request]string{named: "editor:ann", job("of a node"): ""} {
		newQueue(1, 1, 5).Add(r)
		if r.line.owner != want {
			t.Errorf("%s: the owner is %q, want %q", r.ID, r.line.owner, want)
		}
	}
}

func TestAHistoryIsRemovedAMinuteAfterItsJobsHaveEnded(t *testing.T) {
	for _, c := range []struct {
		rule    string
		request func() *Request
		kept    time.Duration
	}{
		{"two jobs may be missing", func() *Request { return job("a") }, 3 * time.Minute},
		{"a confirmation has only its own time", func() *Request { return confirmation("a", 0) }, 12*time.Second + time.Minute},
	} {
		for after, want := range map[time.Duration]int{c.kept: 1, c.kept + 1: 0} {
			q := newQueue(4, 1, 10)
			runOnce(t, q, c.request(), Outcome{Status: events.OK})
			q.Expire(noon.Add(after))
			if len(q.checks) != want {
				t.Errorf("%s: %d histories after %v", c.rule, len(q.checks), after)
			}
		}
	}
}

func TestASweepKeepsWhatIsRunningOrWaiting(t *testing.T) {
	q := newQueue(1, 0, 10)
	batch{owner: "ann", plugin: "py"}.run(q)
	batch{owner: "bob", plugin: "py"}.add(q)
	q.Expire(noon)
	if len(q.owners) != 2 || len(q.groups) != 2 || len(q.lines) != 2 {
		t.Errorf("%d owners, %d groups and %d lines", len(q.owners), len(q.groups), len(q.lines))
	}
}

func TestWhatWasUsedLatelyIsHalvedWithEachSweep(t *testing.T) {
	q := newQueue(4, 1, 10)
	runOnce(t, q, jobWith("py", "a"), Outcome{Status: events.OK, CPU: 4 * ms})
	for _, c := range []struct{ after, want time.Duration }{{0, 2 * ms}, {sweepEvery - 1, 2 * ms}, {sweepEvery, ms}, {2 * sweepEvery, 0}} {
		q.Expire(noon.Add(c.after))
		var got time.Duration
		if owner := q.owners[""]; owner != nil {
			got = owner.cpu
		}
		if got != c.want {
			t.Errorf("after %v: %v, want %v", c.after, got, c.want)
		}
	}
}

func TestOnlyALaterGoodTryOvertakesARun(t *testing.T) {
	for status, overtakes := range map[events.Status]bool{events.OK: true, events.Fail: false} {
		r := job("a")
		runOnce(t, newQueue(4, 1, 10), r, Outcome{Status: status, Elapsed: time.Second})
		began := r.Arrived.Add(-time.Second)
		if r.HasPassedSince(began.Add(-ms)) != overtakes || r.HasPassedSince(began.Add(ms)) {
			t.Errorf("a try with %s overtakes the wrong runs", status)
		}
	}
}
