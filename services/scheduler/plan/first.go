package plan

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the first runs.
const (
	FirstPause  = time.Second // between the first runs of two checks: what runs rarely is costly, or has a rate limit
	firstLonger = time.Hour   // checks with a longer interval get one
)

// First decides which checks get an extra run because their first regular one may be many hours away. A check gets one when it is new,
// or has another plugin or other arguments. A node gets one of each such check when it is new. A node that returns gets none.
type First struct {
	plan    *Plan
	ran     map[events.Check]*firstRuns
	waiting []int // indexes into the checks of plan
}

// firstRuns is what a check runs, and the nodes that have run it.
type firstRuns struct {
	run   events.Run
	nodes []string
}

// Jobs returns the jobs of the next check that needs a first run, or nil if no check of this plan needs one.
func (f *First) Jobs(p *Plan, now time.Time) (jobs []events.Job) {
	if p != f.plan {
		f.follow(p)
	}
	for ; jobs == nil && len(f.waiting) > 0; f.waiting = f.waiting[1:] {
		d := &p.checks[f.waiting[0]]
		ran := f.ran[d.Check]
		for _, n := range d.Chosen(p.nodes, nil) {
			if node := p.nodes[n].Node; !slices.Contains(ran.nodes, node) {
				ran.nodes, jobs = append(ran.nodes, node), append(jobs, p.job(d, node, now.Truncate(time.Millisecond).UTC()))
			}
		}
	}
	return jobs
}

// follow forgets the checks that a new plan has changed or removed.
func (f *First) follow(p *Plan) {
	before := f.ran
	*f = First{plan: p, ran: map[events.Check]*firstRuns{}}
	for i := range p.checks {
		d := &p.checks[i]
		if d.Interval.Duration() <= firstLonger {
			continue
		}
		ran := before[d.Check]
		if ran == nil || ran.run.Plugin != d.Plugin || !slices.Equal(ran.run.Args, d.Args) {
			ran = &firstRuns{run: d.Run}
		}
		f.ran[d.Check], f.waiting = ran, append(f.waiting, i)
	}
}
