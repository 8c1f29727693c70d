package admit

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits are what a node has.
type Limits struct {
	Slots    int     // plugins that may run as programs at once
	Reserve  int     // additional ones, for confirmations, quick checks, and whoever has less than a fair share
	Cores    float64 // that the node may use; a quota may allow a part of one
	Memory   uint64  // bytes for all plugins; 0: unknown
	Programs int     // programs that fit into that memory, including their reserve; 0: unknown
	Room     int     // bytes of requests that may wait; each counts for 1 KiB at least

	Runs      int   // of all kinds at once, see RunsFor; 0: people have set Slots, which then limits included plugins, too
	RunsShort Short // why there may be no more
}

// Queue has the requests that wait or run, and what the node has learned about their checks.
type Queue struct {
	limits  Limits
	all     share
	owners  map[string]*share
	groups  map[groupKey]*share
	lines   map[lineKey]*line
	active  []*line                     // the lines in which requests wait
	jobs    map[events.Check][]*Request // those that wait; no list is empty
	running []*Request
	waiting int
	late    uint64 // dropped requests
	starts  uint64
	dropped []Drop

	checks  map[events.Check]*history
	plugins map[string]cost // of each one's latest run

	window    int       // how many included plugins may begin at once
	load      Load      // the latest one
	computing int       // groups that have tickets
	stopping  time.Time // since when the latest run that was stopped is ending; zero: it has ended
	aged      time.Time
	swept     time.Time
	overload  overload
	throttle  throttle
}

// New returns an empty Queue.
func New(l Limits) *Queue {
	return &Queue{
		limits: l, owners: map[string]*share{}, groups: map[groupKey]*share{}, lines: map[lineKey]*line{},
		jobs: map[events.Check][]*Request{}, checks: map[events.Check]*history{}, plugins: map[string]cost{}, window: l.widestWindow(),
	}
}

// Included records that a plugin is an included one. Otherwise it counts as a program until one of its runs has ended, which takes a timeout
// if its hosts are dark.
func (q *Queue) Included(plugin string) { q.plugins[plugin] = cost{known: true} }

// Running returns how many requests run.
func (q *Queue) Running() int { return len(q.running) }

// Waiting returns how many requests wait.
func (q *Queue) Waiting() int { return q.waiting }

// Late returns how many requests were dropped.
func (q *Queue) Late() uint64 { return q.late }

// Dropped returns the requests that were dropped since the last call.
func (q *Queue) Dropped() (all []Drop) {
	all, q.dropped = q.dropped, nil
	return all
}

// Add queues a request. If there is no room, whoever has the most waiting loses one. A confirmation replaces the waiting jobs of its check.
// Those don't count as dropped: an abstention in the middle of a round would revoke the confirmation's vote.
func (q *Queue) Add(r *Request) {
	r.history, r.rank = q.historyOf(r), rankOf(r)
	for r.Confirms != "" && len(q.jobs[r.Check]) > 0 {
		job := q.jobs[r.Check][0]
		q.take(job.line, job.line.placeOf(job))
	}
	q.push(r)
}

func (q *Queue) push(r *Request) {
	key := lineKey{r.history.groupKey, r.history.pace, q.needOf(r).tickets > 0}
	if r.Confirms != "" {
		key.pace = confirming
	}
	l := q.lineOf(key)
	r.line = l
	if len(l.requests) == 0 {
		q.active = append(q.active, l)
	}
	l.requests = slices.Insert(l.requests, sort.Search(len(l.requests), func(i int) bool { return l.requests[i].rank > r.rank }), r)
	q.countWaiting(r, 1)
	for q.all.bytes > q.limits.Room {
		longest := slices.MaxFunc(q.active, func(a, b *line) int {
			return cmp.Or(cmp.Compare(a.ofOwner.bytes, b.ofOwner.bytes), cmp.Compare(a.bytes, b.bytes))
		})
		q.drop(Drop{q.take(longest, len(longest.requests)-1), true}, r.Arrived)
	}
}

func (q *Queue) lineOf(key lineKey) *line {
	l := q.lines[key]
	if l == nil {
		l = &line{lineKey: key, ofOwner: shareOf(q.owners, key.owner), ofGroup: shareOf(q.groups, key.groupKey)}
		q.lines[key] = l
	}
	return l
}

func shareOf[K comparable](all map[K]*share, key K) *share {
	if all[key] == nil {
		all[key] = &share{}
	}
	return all[key]
}

// shares returns all that a line's requests count for.
func (q *Queue) shares(l *line) [4]*share { return [...]*share{&l.share, l.ofGroup, l.ofOwner, &q.all} }

// countWaiting counts a request that begins (1) or ends (-1) to wait.
func (q *Queue) countWaiting(r *Request, n int) {
	q.waiting += n
	if r.Confirms == "" {
		q.noteJob(r, n > 0)
	}
	size := r.size()
	for _, s := range q.shares(r.line) {
		s.bytes += n * size
	}
	if r.line.bytes == 0 {
		q.active = slices.DeleteFunc(q.active, func(l *line) bool { return l == r.line })
	}
}

func (q *Queue) noteJob(r *Request, waits bool) {
	jobs := slices.DeleteFunc(q.jobs[r.Check], func(job *Request) bool { return job == r })
	switch {
	case waits:
		q.jobs[r.Check] = append(jobs, r)
	case len(jobs) > 0:
		q.jobs[r.Check] = jobs
	default:
		delete(q.jobs, r.Check)
	}
}

// take removes a request from a line.
func (q *Queue) take(l *line, i int) *Request {
	r := l.requests[i]
	if i == 0 && len(l.requests) > 1 { // Thousands may wait, and none of them has to move.
		l.requests[0] = nil
		l.requests = l.requests[1:]
	} else {
		l.requests = slices.Delete(l.requests, i, i+1)
	}
	q.countWaiting(r, -1)
	return r
}

// remove removes and returns the requests of a line that match.
func (q *Queue) remove(l *line, match func(*Request) bool) (removed []*Request) {
	l.requests = slices.DeleteFunc(l.requests, func(r *Request) bool {
		if !match(r) {
			return false
		}
		removed = append(removed, r)
		q.countWaiting(r, -1)
		return true
	})
	return removed
}

func (q *Queue) drop(d Drop, now time.Time) {
	q.late++
	q.dropped = append(q.dropped, d)
	q.overload.note(d.line.short, now)
}

// sweepEvery is how often unused entries are removed, and the processor time of each share is halved.
const sweepEvery = 15 * time.Second

// Expire drops the requests that waited too long, whether or not a slot is free: an arbiter may wait for the answer. The caller calls it
// each second.
func (q *Queue) Expire(now time.Time) {
	q.throttle.relax()
	for _, l := range slices.Clone(q.active) {
		for _, r := range q.remove(l, func(r *Request) bool { return r.late(now) }) {
			q.drop(Drop{Request: r}, now)
		}
	}
	if now.Sub(q.swept) < sweepEvery {
		return
	}
	q.swept = now
	// A share holds at least what each of its lines holds, so no line outlives its shares.
	maps.DeleteFunc(q.lines, func(_ lineKey, l *line) bool { return l.fade() })
	maps.DeleteFunc(q.groups, func(_ groupKey, s *share) bool { return s.fade() })
	maps.DeleteFunc(q.owners, func(_ string, s *share) bool { return s.fade() })
	maps.DeleteFunc(q.checks, func(_ events.Check, h *history) bool { return now.After(h.until) })
}

// Next returns a request to start or a run to stop, or neither. The caller calls it until it returns neither: after every other call, and
// every LookEvery while requests wait. Each start is followed by End or Stopped.
func (q *Queue) Next(now time.Time) (start, stop *Request) {
	for len(q.active) > 0 {
		q.age(now)
		l, victim := q.choose(now)
		switch {
		case l == nil:
			return nil, nil
		case l.requests[0].late(now):
			q.drop(Drop{Request: q.take(l, 0)}, now)
		case victim != nil:
			victim.stopped, q.stopping = true, now
			return nil, victim
		default:
			return q.start(q.take(l, 0), now), nil
		}
	}
	return nil, nil
}

// choose returns the line whose turn it is, and the run that must end first, if all slots are taken.
//
// The first request of each line needs room in its pools. Some need more: a heavy plugin needs tickets for the processor, and an included one needs a
// place in the worker's window. For each of these two, the lines compete among themselves first. Only the winner
// competes for the slot, if it can get what it needs: see hasTickets. A quick check behind long runs competes for it at once: see mayPass.
func (q *Queue) choose(now time.Time) (best *line, victim *Request) {
	var nextForTickets, nextForWindow *line
	windowHasRoom := q.all.included < q.window
	for _, l := range q.active {
		n := q.needOf(l.requests[0])
		l.pool = q.programsFor(l, n)
		switch {
		case l.isCapped() && !q.hasSlot(l.pool, l, now):
			l.short = l.pool.short
		case !q.hasSlot(q.everyRun(), l, now):
			l.short = q.everyRun().short
		case q.lacksMemory(l, n):
			l.short = Memory
		case n.tickets > 0:
			l.short = Processor
			passesLongRuns := !q.hasRoom(l) && q.mayPass(l, now)
			if passesLongRuns {
				best = winner(bySlots, best, l)
			} else {
				nextForTickets = winner(byProcessor, nextForTickets, l)
			}
		case n.included && (q.narrowed() || !windowHasRoom):
			l.short = Worker
			nextForWindow = winner(q.byWorker, nextForWindow, l)
		case n.light && q.hasEnoughLightRuns(l):
			l.short = Processor
		default:
			best = winner(bySlots, best, l)
		}
	}
	if nextForTickets != nil && q.hasTickets(nextForTickets) {
		best = winner(bySlots, best, nextForTickets)
	}
	if nextForWindow != nil && windowHasRoom {
		best = winner(bySlots, best, nextForWindow)
	}
	switch {
	case best == nil:
	case best.isCapped() && q.isFull(best.pool):
		victim = q.victimOf(best.pool, best)
	case q.isFull(q.everyRun()):
		victim = q.victimOf(q.everyRun(), best)
	}
	return best, victim
}

// winner returns the one of two lines that goes first in an order. The leader, which is nil at first, wins a tie.
func winner(order func(a, b *line) int, leader, challenger *line) *line {
	if leader == nil || order(challenger, leader) < 0 {
		return challenger
	}
	return leader
}

// lacksMemory reports whether the first request of a line must wait for memory. Each group may have one run, however much that needs.
func (q *Queue) lacksMemory(l *line, n need) bool {
	limited := n.memory > 0 && q.limits.Memory > 0
	groupHasARun := l.ofGroup.memory > 0
	return limited && groupHasARun && q.all.memory+n.memory > q.limits.Memory
}

func (q *Queue) start(r *Request, now time.Time) *Request {
	r.started, r.need, r.awake, r.stopped, r.Limit = now, q.needOf(r), true, false, r.history.limit(r)
	r.fails, r.wide = r.history.fails, q.window > leastWindow
	q.running = append(q.running, r)
	q.starts++
	for _, s := range q.shares(r.line) {
		s.take(r.need)
		s.turn = q.starts
		if r.need.included {
			s.served++
		}
	}
	q.countComputing(r, true)
	return r
}

// End frees what a run holds. All of its tries together have taken this much processor time.
func (q *Queue) End(r *Request, cpu time.Duration) {
	q.countComputing(r, false)
	q.throttle.forgetRetry(r)
	i := slices.Index(q.running, r)
	q.running = slices.Delete(q.running, i, i+1)
	for _, s := range q.shares(r.line) {
		s.release(r.need)
		s.cpu += cpu
	}
	if r.stopped {
		q.stopping = time.Time{}
	}
}

// Stopped ends a run that was stopped, and queues it again.
func (q *Queue) Stopped(r *Request, cpu time.Duration) {
	q.End(r, cpu)
	if r.line.pace == overdue {
		r.history.pace = overdue
	}
	q.push(r)
}

// LookEvery is how often time alone may change what Next returns.
const LookEvery = 25 * time.Millisecond

// age brings the runs up to date: whether they count as computing or as retrying, and whether they take longer than expected.
func (q *Queue) age(now time.Time) {
	if now.Sub(q.aged) < LookEvery/2 {
		return
	}
	q.aged = now
	for _, r := range q.running {
		q.countComputing(r, q.computes(r, now))
		if r.retrying && now.Sub(r.failedAt) > retryCounts {
			q.throttle.forgetRetry(r)
		}
		if old := r.line; old.pace.expectsEnd() && !r.retrying && now.Sub(r.started) >= max(quickRun, 2*r.history.elapsed) {
			counted := r.counted
			q.countComputing(r, false)
			r.line = q.lineOf(lineKey{old.groupKey, overdue, old.heavy})
			old.release(r.need)
			r.line.take(r.need)
			q.countComputing(r, counted)
		}
	}
}
