package plan

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of an Own.
const (
	// Grace is how long a node waits for another scheduler to publish a job that is due on it. A second is more than a busy
	// machine and clocks that are set by NTP can delay a job (both stay within Slack), so that normally no job is published
	// twice. And it is short compared with usual intervals.
	Grace = Slack
	// madeUpFor is how much is made up for after this process was suspended. After a longer silence all others count the
	// node as down, so that its runs move anyway.
	madeUpFor = events.PresenceTimeout
	// sameClock is how far apart two clocks may be for the due moment in a job to count. A job from a clock that is further
	// off counts as due when it arrives.
	sameClock = 10 * time.Second
	// knownFor is how long a prober remembers an id and refuses to run it again.
	knownFor = 10 * time.Minute
	// apart is by how much less than their interval two due moments of one run may differ: the Grid's rounding, and as much
	// again for clocks that are not read at the same instant.
	apart = 2 * Grid
)

// Own finds the jobs of one node that are due and that no other scheduler publishes: because that one is dead, frozen or cut
// off, or because none holds the lease. It needs no other node.
//
// Guarantees for every run of a check on the node:
//
//   - If no scheduler publishes its job, nor a later one, within Grace of its due moment, the job is missing, once.
//   - A job that arrived before is not missing, whatever the clock of its scheduler says. If that clock is more than Grace
//     behind, the job is missing first and arrives later with the same id: the prober runs it once.
//   - If a scheduler publishes one job per interval, but at the moments of another plan (because it knows other nodes, for
//     example), nothing is missing.
//   - A missing job has its planned id, unless the prober knows that already and would not run it: because a clock far ahead
//     used it, or because this clock was set back.
//   - A check that no longer runs on the node is not missing.
//
// Memory: some words per check of the node, and the jobs of the last second (after this process was suspended, of up to
// events.PresenceTimeout).
//
// Its methods take the time twice: now is a reading of a monotonic clock, of which only differences count; wall is the wall
// clock, which may jump.
type Own struct {
	node    string
	plan    *Plan // of that node only
	cursor  *Cursor
	history []jobHistory // sorted by check
	waiting []overdue    // by their due moment
}

// jobHistory is what is known about the jobs of one check on the node.
type jobHistory struct {
	def    *events.Definition
	offset int64
	last   time.Time // when the newest one of another scheduler was due, by the monotonic clock; zero: none since it was planned
	high   time.Time // the latest due moment in a recent id, by the clock of its scheduler
}

// overdue is a job that may be missing. Few are, so the job itself is made only then.
type overdue struct {
	events.Check
	due time.Time
	at  time.Time // when it is due, by the monotonic clock
}

// NewOwn returns an Own that starts at the moment wall: jobs that were due before are not missing.
func NewOwn(node string, wall time.Time) *Own {
	return &Own{node: node, plan: New(nil, nil), cursor: &Cursor{late: madeUpFor, at: wall.Round(0)}}
}

// Use switches to another plan. What was due before is due by the old one.
func (o *Own) Use(p *Plan, now, wall time.Time) {
	o.queueDue(now, wall)
	o.forgetArrived()
	o.plan = p.Of(o.node)
	runs := make([]run, 0, o.plan.Len())
	for _, w := range o.plan.wheels {
		runs = append(runs, w.runs...)
	}
	slices.SortFunc(runs, func(a, b run) int { return cmp.Compare(a.check, b.check) })
	history := make([]jobHistory, len(runs))
	for i, l := range runs {
		next := &history[i]
		next.def, next.offset = &o.plan.checks[l.check], l.offset
		if old := o.find(next.def.Check); old != nil {
			next.high = old.high
			if old.offset == l.offset && old.def.Interval == next.def.Interval {
				next.last = old.last // else the moments have moved, and last is not valid for the new ones
			}
		}
	}
	o.history = history
}

// forgetArrived stops waiting for the jobs that have arrived, and for those of checks that the node no longer runs.
func (o *Own) forgetArrived() {
	o.waiting = slices.DeleteFunc(o.waiting, func(w overdue) bool { l := o.find(w.Check); return l == nil || l.covers(&w) })
}

// find returns what is known about the jobs of a check; nil if the node doesn't run it.
func (o *Own) find(c events.Check) *jobHistory {
	i, ok := slices.BinarySearchFunc(o.history, c, func(l jobHistory, c events.Check) int { return l.def.Check.Compare(c) })
	if !ok {
		return nil
	}
	return &o.history[i]
}

// Record stores a job for the node, whoever published it.
func (o *Own) Record(j events.Job, now, wall time.Time) {
	l := o.find(j.Check)
	if l == nil || j.Node != o.node || l.known(j.Due) {
		return
	}
	l.record(j.Due)
	early := j.Due.Sub(wall)
	if early.Abs() > sameClock {
		early = 0
	}
	l.last = now.Add(early)
}

// Missing returns the jobs that no other scheduler has published Grace after they were due, and records them as published.
// The caller calls it again after Pause, and at least each second.
func (o *Own) Missing(now, wall time.Time) (jobs []events.Job) {
	o.queueDue(now, wall)
	n := 0
	for ; n < len(o.waiting) && now.Sub(o.waiting[n].at) >= Grace; n++ {
		if j, missing := o.missing(&o.waiting[n]); missing {
			jobs = append(jobs, j)
		}
	}
	o.waiting = slices.Delete(o.waiting, 0, n)
	o.forgetArrived() // Otherwise the caller would wake up for each of them.
	return jobs
}

// queueDue queues what has become due.
func (o *Own) queueDue(now, wall time.Time) {
	runs, _ := o.cursor.dueRuns(o.plan, wall)
	for _, r := range runs {
		due := moment(r.due)
		o.waiting = append(o.waiting, overdue{o.plan.checks[r.check].Check, due, now.Add(due.Sub(wall))})
	}
}

// Pause returns for how long no job can be missing: Missing needs no call before. It is negative if one may be missing already.
func (o *Own) Pause(now, wall time.Time) time.Duration {
	if len(o.waiting) > 0 {
		return o.waiting[0].at.Add(Grace).Sub(now)
	}
	if next, ok := o.plan.Next(o.cursor.At()); ok {
		return next.Add(Grace).Sub(wall)
	}
	return madeUpFor
}

func (o *Own) missing(w *overdue) (j events.Job, missing bool) {
	l := o.find(w.Check)
	if l == nil || l.covers(w) {
		return j, false
	}
	due := w.due
	if l.known(due) {
		due = due.Add(time.Millisecond) // still on the Grid, with a new id
	}
	l.record(due)
	return o.plan.job(l.def, o.node, due), true
}

// covers reports whether a job is not needed: another scheduler has published it or a later one, or one that was due less
// than an interval before, at a moment of another plan.
func (l *jobHistory) covers(w *overdue) bool {
	return w.at.Sub(l.last) <= l.def.Interval.Duration()-apart // with the zero time, it is the longest duration there is
}

// record records an id. If a clock was corrected that had been far ahead, the ids start again from there.
func (l *jobHistory) record(due time.Time) {
	if due.After(l.high) || l.high.Sub(due) >= knownFor {
		l.high = due
	}
}

// known reports whether the prober knows the id with this due moment, as far as the latest one shows. Moments beside the
// Grid come from a clock that was set back (see Cursor): their ids are new.
func (l *jobHistory) known(due time.Time) bool {
	return !due.After(l.high) && l.high.Sub(due) < knownFor && due.UnixNano()%int64(Grid) == 0
}
