package admit

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	step    = 20 * time.Millisecond
	forever = 24 * time.Hour
)

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

// Done ends a run with its only try.
func (q *Queue) Done(r *Request, o Outcome, now time.Time) (starved bool) {
	defer q.End(r, o.CPU)
	return q.Tried(r, o, now)
}

// kind is a number of checks that behave alike, and what became of their runs.
type kind struct {
	owner, plugin     string
	checks            int
	interval, timeout time.Duration
	cpu, wait         time.Duration // what a run does, in this order; without processor time it is an included plugin
	sleepsFirst       bool
	hangsFrom         time.Duration // 0: never
	hangsUntil        time.Duration // 0: for ever
	fails             bool          // its host answers with an error
	givesUp           bool          // it fails a little before the limit of its run
	stopwatch         time.Duration // it fails if it took longer; 0: never
	inWorker          time.Duration // the processor time of an included plugin
	renamed           bool          // each job has a new name
	confirmed         bool          // each job comes with a confirmation of another check
	memory            uint64

	jobs, ok, down, lost int
	delays               []time.Duration // from arrival to the start that led to a result
	good                 map[string]bool // the ids of the results that were OK
	seen                 map[events.Check]bool
	votes                []byte        // a letter for each run: u, d, or - for a starved one
	longest              time.Duration // of its runs
}

// run is a plugin on a simulated node.
type run struct {
	*Request
	of              *kind
	cpu, wait, used time.Duration
	waited          time.Duration
	awake           bool
}

func (r *run) runnable() bool { return r.cpu > 0 && (!r.of.sleepsFirst || r.wait <= 0) }

// node simulates a processor that all runnable plugins and some other processes share equally.
type node struct {
	*Queue
	kinds  []*kind
	others int           // busy processes
	phase  time.Duration // of its jobs
	warm   time.Duration // jobs before that are not counted

	eachSecond func(at time.Duration) // may be nil

	of                       map[*Request]*kind
	runs                     []*run
	now                      time.Time
	mostRunnable, mostMemory int
	worker                   struct {
		busy, cpu time.Duration
		runs      int
		since     time.Time
	}
}

func newNode(cores float64, kinds ...*kind) *node {
	for _, k := range kinds {
		k.good, k.seen = map[string]bool{}, map[events.Check]bool{}
		k.interval = cmp.Or(k.interval, 20*time.Second)
		k.timeout = cmp.Or(k.timeout, 10*time.Second)
	}
	return &node{Queue: New(Limits{Slots: 64, Reserve: 16, Cores: cores, Memory: 1000, Room: 8 << 20}), kinds: kinds, now: noon, of: map[*Request]*kind{}}
}

func (n *node) simulate(d time.Duration) *node {
	for at := time.Duration(0); at < d; at += step {
		n.now = noon.Add(at)
		n.work()
		n.schedule(at)
		if at%time.Second == 0 {
			n.Expire(n.now)
			if n.eachSecond != nil {
				n.eachSecond(at)
			}
		}
		n.dispatch()
	}
	return n
}

func (n *node) schedule(at time.Duration) {
	for ki, k := range n.kinds {
		due := func(t time.Duration) int { return int((t + n.phase) * time.Duration(k.checks) / k.interval) }
		for i := due(at); i < due(at+step); i++ {
			host := fmt.Sprint("h", i%k.checks)
			if k.renamed {
				host = fmt.Sprint("h", i)
			}
			r := Request{
				ID: fmt.Sprint(i), Owner: k.owner, Due: n.now.Add(n.phase), Arrived: n.now, MaxWait: k.interval,
				Host: host, Test: fmt.Sprint("t", ki), Plugin: k.plugin, Timeout: events.Millis(k.timeout),
			}
			n.add(k, r)
			if k.confirmed {
				r.Host, r.Confirms, r.MaxWait = "other-"+host, "round", k.timeout
				n.add(k, r)
			}
		}
	}
}

func (n *node) add(k *kind, r Request) {
	if n.now.Sub(noon) >= n.warm {
		n.of[&r] = k
		k.jobs++
	} else {
		uncounted := *k
		uncounted.good, uncounted.seen, uncounted.delays, uncounted.votes = map[string]bool{}, map[events.Check]bool{}, nil, nil
		n.of[&r] = &uncounted
	}
	n.Add(&r)
}

func (n *node) dispatch() {
	for start, stop := n.Next(n.now); start != nil || stop != nil; start, stop = n.Next(n.now) {
		if stop != nil {
			i := slices.IndexFunc(n.runs, func(r *run) bool { return r.Request == stop })
			n.Stopped(stop, n.runs[i].used)
			n.runs = slices.Delete(n.runs, i, i+1)
			continue
		}
		k := n.of[start]
		r := &run{Request: start, of: k, cpu: k.cpu + k.inWorker, wait: k.wait, awake: true}
		if k.hangsFrom > 0 && n.now.Sub(noon) >= k.hangsFrom && n.now.Sub(noon) < cmp.Or(k.hangsUntil, forever) {
			r.wait = forever
		}
		n.runs = append(n.runs, r)
	}
	for _, d := range n.Dropped() {
		n.of[d.Request].lost++
	}
}

func (n *node) work() {
	runnable, memory := 0, 0
	var inWorker []*run
	for _, r := range n.runs {
		if memory += int(r.of.memory); r.runnable() && r.of.inWorker > 0 {
			inWorker = append(inWorker, r)
		} else if r.runnable() {
			runnable++
		}
	}
	n.mostRunnable, n.mostMemory = max(n.mostRunnable, runnable), max(n.mostMemory, memory)
	slice := time.Duration(float64(step) * min(1, n.limits.Cores/float64(max(1, runnable+n.others+min(len(inWorker), 1)))))
	left := slice
	for _, r := range inWorker { // The worker is one process, and takes its runs in turn.
		used := min(r.cpu, left)
		r.cpu, left = r.cpu-used, left-used
	}
	n.worker.cpu, n.worker.busy = n.worker.cpu+slice-left, n.worker.busy+time.Duration(int64(step)*int64(slice-left)/int64(slice))
	n.runs = slices.DeleteFunc(n.runs, func(r *run) bool {
		if !r.runnable() {
			r.wait -= step
		} else if r.of.inWorker == 0 {
			used := min(r.cpu, slice)
			r.cpu, r.used, r.waited = r.cpu-used, r.used+used, r.waited+step-slice
		}
		if r.awake != r.runnable() && r.Watched() {
			r.awake = !r.awake
			n.Computes(r.Request, r.awake, n.now)
		}
		return n.ends(r)
	})
}

// load counts a run of the worker, and measures as the real one is measured.
func (n *node) load(down bool) (l Load) {
	w := &n.worker
	if w.runs++; (down || w.runs >= 16) && n.now.Sub(cmp.Or(w.since, noon)) >= 250*ms {
		l = Load{Busy: float64(w.busy) / float64(n.now.Sub(cmp.Or(w.since, noon))), Each: w.cpu / time.Duration(w.runs)}
		w.busy, w.cpu, w.runs, w.since = 0, 0, 0, n.now
	}
	return l
}

// status returns how a run ends now; empty if it doesn't.
func (r *run) status(elapsed time.Duration) events.Status {
	switch k, done := r.of, r.cpu <= 0 && r.wait <= 0; {
	case done && (k.fails || k.stopwatch > 0 && elapsed > k.stopwatch), !done && k.givesUp && elapsed >= r.Limit*9/10:
		return events.Fail
	case done:
		return events.OK
	case elapsed >= r.Limit:
		return events.Timeout
	}
	return ""
}

func (n *node) ends(r *run) bool {
	k, elapsed := r.of, n.now.Sub(r.started)
	o := Outcome{Status: r.status(elapsed), Elapsed: elapsed, CPU: r.used, Waited: r.waited, Memory: k.memory}
	if o.Status == "" {
		return false
	}
	if k.longest = max(k.longest, elapsed); k.cpu == 0 {
		o.Worker = n.load(o.Status != events.OK)
	}
	switch starved := n.Done(r.Request, o, n.now); {
	case starved:
		k.lost, k.votes = k.lost+1, append(k.votes, '-')
		return true
	case o.Status == events.OK:
		k.ok, k.votes = k.ok+1, append(k.votes, 'u')
		k.good[r.ID], k.seen[r.Check] = true, true
	default:
		k.down, k.votes = k.down+1, append(k.votes, 'd')
	}
	k.delays = append(k.delays, r.started.Sub(r.Arrived))
	return true
}

// within returns the percentage of the jobs that started so soon, and had a result. Those that were under way at the end don't count.
func (k *kind) within(d time.Duration) int {
	return 100 * len(slices.DeleteFunc(slices.Clone(k.delays), func(delay time.Duration) bool { return delay > d })) / max(1, k.ok+k.down+k.lost)
}

func (k *kind) String() string {
	return fmt.Sprintf("%s of %q: %d jobs, %d OK, %d DOWN, %d lost, %d %% within a second", k.plugin, k.owner, k.jobs, k.ok, k.down, k.lost, k.within(time.Second))
}
