package chance

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/findings"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/prober/retry"
)

// replyTime is how long a request takes that doesn't hang.
const replyTime = 50 * time.Millisecond

var (
	shop  = events.Check{Host: "shop", Test: "http"}
	epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
)

// cluster is the nodes that check the website. Each is a site of its own.
type cluster struct {
	name    string
	nodes   int
	blocked bool // every request of the first node fails
}

var (
	one      = cluster{"one", 1, false}
	three    = cluster{"three", 3, false}
	blocked  = cluster{"blocked", 3, true}
	twelve   = cluster{"twelve", 12, false}
	clusters = []cluster{one, three, blocked, twelve}
)

// website reports whether the next request fails.
type website func() bool

func healthy() bool { return false }
func dead() bool    { return true }

func oneIn(n int, seed uint64) website {
	random := rand.New(rand.NewPCG(seed, 1))
	return func() bool { return random.IntN(n) == 0 }
}

type node struct {
	name    string
	blocked bool
	history retry.History
}

// run is a job or a confirmation that waits for the end of a try, or of a pause.
type run struct {
	retry.Run
	node     *node
	confirms string
	try      retry.Try
	pauses   bool
	ends     time.Duration
}

// world is one check with its probers and an arbiter. Its times count from the epoch.
type world struct {
	def   events.Definition
	fails website
	hangs bool // a failed request takes the whole timeout

	nodes   []*node
	state   *round.State
	book    *findings.Book
	now     time.Duration
	running []run // the one that ends first is the first
	jobs    int
	serial  uint64        // of results and records
	result  events.Result // the latest; one for each run would be gigabytes of garbage

	requests int
	outages  []time.Duration // when each was opened
	warnings int             // how often the check became flaky
}

type option func(*world)

func withoutRetries(w *world) { w.def.Retries = new(0) }
func hanging(w *world)        { w.hangs = true }
func refusing(*world)         {}

func newWorld(c cluster, fails website, options ...option) *world {
	w := &world{fails: fails, state: round.New("n0"), book: findings.New("n0"), def: events.Definition{
		Run:      events.Run{Check: shop, Plugin: "http", Timeout: events.Millis(events.DefaultTimeout)},
		Interval: events.Millis(events.DefaultInterval), Agree: min(c.nodes, 2),
	}}
	for _, change := range options {
		change(w)
	}
	for i := range c.nodes {
		name := "n" + strconv.Itoa(i)
		w.nodes = append(w.nodes, &node{name: name, blocked: c.blocked && i == 0})
		w.apply(round.NodePresent{Presence: &events.Presence{Node: name, Site: name, Plugins: []string{"http"}}})
	}
	w.apply(round.CatalogChanged{Checks: []events.Definition{w.def}})
	return w
}

func (w *world) clock() time.Time { return epoch.Add(w.now) }

// pass lets some intervals pass. The arbiter looks for warnings after each failure, when one may begin, and now and then for their ends.
func (w *world) pass(intervals int) *world {
	for i := range intervals {
		w.wait(w.def.Interval.Duration())
		if i%20 == 0 {
			w.look()
		}
	}
	return w
}

// wait lets time pass. The nodes take turns, as the scheduler has them do.
func (w *world) wait(d time.Duration) {
	interval := w.def.Interval.Duration()
	end := w.now + d
	for {
		due := interval / time.Duration(len(w.nodes)) * time.Duration(w.jobs)
		w.endTriesUntil(min(due, end))
		if due >= end {
			return
		}
		w.beginTry(&run{Run: retry.Job(w.def.Run, w.clock(), interval), node: w.nodes[w.jobs%len(w.nodes)]})
		w.jobs++
	}
}

func (w *world) confirm(n *node, id string) {
	w.beginTry(&run{Run: retry.Confirmation(w.def.Run, w.clock()), node: n, confirms: id})
}

// pause makes a run wait for its next try. The website may recover meanwhile.
func (w *world) pause(r *run) {
	r.pauses = true
	r.ends = w.now + r.Pause()
	w.await(r)
}

func (w *world) beginTry(r *run) {
	w.requests++
	r.pauses = false
	r.try = retry.Try{Vote: events.Up, Elapsed: replyTime, Advice: retry.Harmless}
	if r.node.blocked || w.fails() {
		r.try.Vote = events.Down
		if w.hangs {
			r.try.Elapsed = w.def.Timeout.Duration() // Included plugins give up a little earlier, which leaves more time for a retry.
		}
	}
	r.ends = w.now + r.try.Elapsed
	if r.Failed() > 0 && epoch.Add(r.ends).After(r.Deadline()) {
		r.ends = r.Deadline().Sub(epoch)
		r.try.Vote = events.None
	}
	w.await(r)
}

func (w *world) await(r *run) {
	i := len(w.running)
	for i > 0 && w.running[i-1].ends > r.ends {
		i--
	}
	w.running = slices.Insert(w.running, i, *r)
}

func (w *world) endTriesUntil(end time.Duration) {
	for len(w.running) > 0 && w.running[0].ends <= end {
		r := w.running[0]
		w.running = slices.Delete(w.running, 0, 1)
		w.now = r.ends
		switch {
		case r.pauses:
			w.beginTry(&r)
		case r.node.history.Tried(&r.Run, r.try, w.clock()) == retry.Again:
			w.pause(&r)
		default:
			w.publish(&r)
		}
	}
	w.now = end
}

func (w *world) publish(r *run) {
	status := events.Fail
	if r.try.Vote == events.Up {
		status = events.OK
	}
	w.serial++
	w.result = events.Result{
		ID: strconv.FormatUint(w.serial, 32), Confirms: r.confirms, Node: r.node.name, Site: r.node.name, Check: shop,
		Status: status, FailedTries: r.Failed(),
	}
	w.apply(round.Arrived{Result: &w.result})
	if status == events.OK && r.Failed() > 0 {
		w.look()
	}
}

func (w *world) apply(in round.Input) {
	now := w.clock()
	decisions := round.Apply(w.state, in, now)
	w.book.Watch(w.state, in, decisions, func(events.Check) bool { return false }, now)
	for _, d := range decisions {
		switch d.Kind {
		case round.Ask:
			for _, n := range w.nodes {
				if slices.Contains(d.Confirmation.Nodes, n.name) {
					w.confirm(n, d.Round)
				}
			}
		case round.ProposeOpened, round.ProposeClosed:
			if d.Kind == round.ProposeOpened {
				w.outages = append(w.outages, w.now)
			}
			w.apply(round.Committed{Outage: d.Outage, Seq: d.Last + 1})
		default:
			w.look()
		}
	}
}

func (w *world) look() {
	reports := func(yield func(findings.Reports) bool) {
		for r := range round.Unusual(w.state, w.book.Has) {
			yield(findings.Reports(r)) // There is only one.
		}
	}
	for _, c := range w.book.Look(w.clock(), reports, func(events.Check) bool { return true }) {
		if c.Kind == events.FindingFlaky && w.book.Flaky(shop) == "" {
			w.warnings++
		}
		w.serial++
		w.book.Know(c.Finding, w.serial)
	}
}
