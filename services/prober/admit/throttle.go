package admit

import "time"

// lateRound is how long the arbiters may take to answer a vote with a confirmation. If they take half a second more, the votes about a host that
// hangs miss their round, and each late vote starts another round.
const lateRound = 1500 * time.Millisecond

// stillLate is how soon after a late round another one shows that the arbiters are behind. A single one may be a lost packet.
const stillLate = 5 * time.Second

const (
	// mostRetrying is how many runs may retry quick failures at once. With two retries, that is as many checks a second.
	mostRetrying = 80
	// retryCounts is for how long a run counts among them after each try. The rest of a longer pause takes no CPU.
	retryCounts = 500 * time.Millisecond
	// manyRounds is more rounds than a node starts in a second if its slots wait for dark hosts.
	manyRounds = 40
)

// throttle limits the runs while the arbiters are short of CPU, or the worker of memory. The node then finds dark hosts only as fast as their
// rounds are decided, or as others make room.
type throttle struct {
	runs     int       // because of the arbiters; 0: no limit
	fitting  int       // how many runs there were when the worker became too large; 0: it is not
	late     time.Time // the latest late round that counted
	retrying int       // runs whose latest try has failed at once, within retryCounts

	rounds, roundsBefore int // that this node's votes have started, in this second and the one before
}

// RoundBegan records how long after a vote of this node the first arbiter asked the other nodes. While rounds keep beginning late, the
// node gives up a third of its runs each second. It keeps its slots and reserve, or leastWindow if it starts more than manyRounds a second.
// The runs that hang are stopped first, and take turns.
func (q *Queue) RoundBegan(after time.Duration, now time.Time) {
	t := &q.throttle
	t.rounds++
	sinceLate := now.Sub(t.late)
	if after < lateRound || sinceLate < time.Second {
		return
	}
	t.late = now
	runs := min(q.all.slots, q.everyRun().size())
	least := q.limits.Slots + q.limits.Reserve
	if max(t.rounds, t.roundsBefore) > manyRounds { // Hosts refuse or recover, so each slot starts several rounds a second.
		least = min(least, leastWindow)
	}
	calm := t.runs == 0 && runs <= least // Then this node isn't the cause.
	if sinceLate < stillLate && !calm {
		t.runs = max(runs*2/3, least)
	}
}

// HasRoomForRetries reports whether a run that has failed may be tried again. If hundreds of checks fail in a second, that is no chance, and
// their retries would take the CPU that their rounds need.
func (q *Queue) HasRoomForRetries(now time.Time) bool {
	q.age(now)
	t := &q.throttle
	behind := t.runs > 0 && now.Sub(t.late) < stillLate
	return !behind && t.retrying <= mostRetrying
}

// WorkerHas records the worker's memory. A stalled page takes several times runMemory, so fewer runs may fit than Limits.Runs.
// A quarter of the plugins' memory is left for what the prober and the kernel hold for each run.
func (q *Queue) WorkerHas(memory uint64) {
	switch t := &q.throttle; {
	case q.limits.Memory == 0 || memory < q.limits.Memory*3/4:
		t.fitting = 0
	case t.fitting == 0:
		t.fitting = max(q.all.slots, q.limits.Slots+q.limits.Reserve)
	}
}

// relax raises the limit by a tenth. It is called each second.
func (t *throttle) relax() {
	t.roundsBefore = t.rounds
	t.rounds = 0
	t.runs += t.runs / 10
	if t.runs > mostRuns {
		t.runs = 0
	}
}

// setRetrying records whether a run's latest try has failed at once.
func (t *throttle) setRetrying(r *Request, retrying bool, now time.Time) {
	t.forgetRetry(r)
	r.retrying = retrying
	if r.retrying {
		r.failedAt = now
		t.retrying++
	}
}

// forgetRetry stops counting a run among those that retry.
func (t *throttle) forgetRetry(r *Request) {
	if !r.failedAt.IsZero() {
		r.failedAt = time.Time{}
		t.retrying--
	}
}

// everyRun returns the pool of all runs, as it is now.
func (q *Queue) everyRun() pool {
	p, t := q.limits.everyRun(), &q.throttle
	if t.fitting > 0 && t.fitting < p.size() {
		p = poolOf(t.fitting, RunMemory)
	}
	if t.runs > 0 && t.runs < p.size() {
		p = poolOf(t.runs, Rounds)
	}
	return p
}
