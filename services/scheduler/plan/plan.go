package plan

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Grid is the distance between due moments. The shortest interval (events.MinInterval) is a multiple of it, so that two runs
// of one check on one node are never due at the same moment.
const Grid = 20 * time.Millisecond

// Plan has the due times of all jobs for a fixed set of checks and nodes. It is immutable and safe for concurrent use.
type Plan struct {
	checks []events.Definition // sorted by host and test
	nodes  []events.Presence   // that are up, sorted by name
	wheels []wheel
	window time.Duration // see Wake
	shared bool          // the checks have several sources, or editors, so each job names its owner
}

// wheel holds all runs with the same interval. Their exact moments follow by repeating the wheel along the time since 1970,
// so nothing has to be moved or stored when a moment is past.
type wheel struct {
	interval int64 // nanoseconds
	runs     []run // sorted by offset
}

type run struct {
	offset int64 // nanoseconds, less than the interval
	check  int32 // index into Plan.checks
	node   int32 // index into Plan.nodes
}

// New returns the plan for these checks, each once, on the nodes that are up. A check runs on those that Definition.Chosen returns,
// whether or not they have its plugin: a node without it reports that in its result. The plan uses the slice of checks if it is
// sorted, so nobody may change it.
func New(checks []events.Definition, up []events.Presence) *Plan {
	byName := func(a, b events.Presence) int { return strings.Compare(a.Node, b.Node) }
	same := func(a, b events.Presence) bool { return a.Node == b.Node }
	p := &Plan{checks: checks, nodes: slices.CompactFunc(slices.SortedStableFunc(slices.Values(up), byName), same)}
	byCheck := func(a, b events.Definition) int { return a.Check.Compare(b.Check) }
	if !slices.IsSortedFunc(checks, byCheck) {
		p.checks = slices.SortedFunc(slices.Values(checks), byCheck)
	}
	byInterval := map[int64][]run{}
	var chosen []int
	for i := range p.checks {
		c := &p.checks[i]
		p.shared = p.shared || c.Stored() || c.From != p.checks[0].From
		chosen = c.Chosen(p.nodes, chosen)
		interval := c.Interval.Duration()
		for share, n := range chosen {
			offset := Offset(c.Check, interval, share, len(chosen))
			byInterval[int64(interval)] = append(byInterval[int64(interval)], run{int64(offset), int32(i), int32(n)})
		}
	}
	for interval, runs := range byInterval {
		slices.SortFunc(runs, func(a, b run) int { return cmp.Compare(a.offset, b.offset) })
		p.wheels = append(p.wheels, wheel{interval, runs})
	}
	p.window = windowOf(p.wheels, len(p.nodes))
	return p
}

// Of returns the part of the plan for one node.
func (p *Plan) Of(node string) *Plan {
	own := &Plan{checks: p.checks, nodes: p.nodes, window: p.window, shared: p.shared}
	n, ok := slices.BinarySearchFunc(p.nodes, node, func(p events.Presence, name string) int { return strings.Compare(p.Node, name) })
	if !ok {
		return own
	}
	for _, w := range p.wheels {
		var runs []run
		for _, l := range w.runs {
			if l.node == int32(n) {
				runs = append(runs, l)
			}
		}
		if len(runs) > 0 {
			own.wheels = append(own.wheels, wheel{w.interval, runs})
		}
	}
	return own
}

// Len returns the number of runs per round of intervals: for each check, the nodes that run it.
func (p *Plan) Len() int {
	n := 0
	for _, w := range p.wheels {
		n += len(w.runs)
	}
	return n
}

// Next returns the first due moment after another moment; false if nothing is ever due.
func (p *Plan) Next(after time.Time) (time.Time, bool) {
	if len(p.wheels) == 0 {
		return time.Time{}, false
	}
	from := gridAfter(after)
	next := int64(1<<63 - 1)
	for _, w := range p.wheels {
		first, i := w.seek(from)
		next = min(next, first+w.runs[i].offset)
	}
	return moment(floor(next, int64(Grid))), true
}

// jobs returns the jobs of some runs.
func (p *Plan) jobs(runs []dueRun) []events.Job {
	jobs := make([]events.Job, len(runs))
	for i, h := range runs {
		jobs[i] = p.job(&p.checks[h.check], p.nodes[h.node].Node, moment(h.due))
	}
	return jobs
}

// due returns the runs that are due after from and not after to, sorted by due moment, check and node. Its cost grows with
// the runs in the window and, a little, with the distinct intervals in the plan.
func (p *Plan) due(from, to time.Time) (found []dueRun) {
	start, end := gridAfter(from), gridAfter(to)
	for _, w := range p.wheels {
		for turn, i := w.seek(start); turn+w.runs[i].offset < end; {
			found = append(found, dueRun{floor(turn+w.runs[i].offset, int64(Grid)), w.runs[i]})
			i++
			if i == len(w.runs) {
				turn, i = turn+w.interval, 0
			}
		}
	}
	slices.SortFunc(found, func(a, b dueRun) int {
		return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.check, b.check), cmp.Compare(a.node, b.node))
	})
	return found
}

// dueRun is a run that is due in a window.
type dueRun struct {
	due int64
	run
}

// seek returns the first run whose exact moment is at or after from: it is runs[i], in the turn of the wheel that
// starts at turn.
func (w *wheel) seek(from int64) (turn int64, i int) {
	turn = floor(from, w.interval)
	i, _ = slices.BinarySearchFunc(w.runs, from-turn, func(l run, at int64) int { return cmp.Compare(l.offset, at) })
	if i == len(w.runs) {
		return turn + w.interval, 0
	}
	return turn, i
}

func (p *Plan) job(d *events.Definition, node string, due time.Time) events.Job {
	j := events.Job{ID: events.JobID(d.Check, node, due), Node: node, Run: d.Run, Interval: d.Interval, Due: due}
	if p.shared {
		j.Owner = d.Owner()
	}
	return j
}

// gridAfter returns the first moment of the grid after t. An exact moment at or after it is due after t, because due moments
// are rounded down to the grid.
func gridAfter(t time.Time) int64 { return floor(t.UnixNano(), int64(Grid)) + int64(Grid) }

// floor rounds n down to a multiple of unit, also below zero.
func floor(n, unit int64) int64 {
	m := n % unit
	if m < 0 {
		m += unit
	}
	return n - m
}

func moment(ns int64) time.Time { return time.Unix(0, ns).UTC() }
