package admit

import "time"

// lateRound is how long the arbiters may take to answer a DOWN with a confirmation. If they take a second more, the votes about a host that
// hangs miss their round, and each late vote starts another round.
const lateRound = 1500 * time.Millisecond

// throttle limits the runs while the arbiters are short of CPU. The node then finds dark hosts only as fast as their rounds are decided.
type throttle struct {
	runs     int // 0: no limit
	lowered  time.Time
	retrying int // runs whose latest try has failed at once; they wait for no host, and don't count
}

// RoundBegan records how long after a DOWN of this node the first arbiter asked the other nodes. In each second with a late round, the
// node gives up a quarter of its runs, down to the number of its slots. The runs that hang are stopped first, and take turns.
func (q *Queue) RoundBegan(after time.Duration, now time.Time) {
	t := &q.throttle
	if after < lateRound || now.Sub(t.lowered) < time.Second {
		return
	}
	runs := min(q.all.slots, q.everyRun().size()) - t.retrying
	t.runs = max(runs*3/4, q.limits.Slots+q.limits.Reserve)
	t.lowered = now
}

// relax raises the limit by a twentieth. It is called each second.
func (t *throttle) relax() {
	t.runs += t.runs / 20
	if t.runs > mostRuns {
		t.runs = 0
	}
}

// setRetrying records whether a run's latest try has failed at once.
func (t *throttle) setRetrying(r *Request, retrying bool) {
	if r.retrying {
		t.retrying--
	}
	r.retrying = retrying
	if r.retrying {
		t.retrying++
	}
}

// everyRun returns the pool of all runs, as it is now.
func (q *Queue) everyRun() pool {
	if runs := q.throttle.runs + q.throttle.retrying; q.throttle.runs > 0 && runs < q.limits.Runs {
		return poolOf(runs, Rounds)
	}
	return q.limits.everyRun()
}
