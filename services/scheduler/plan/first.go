package plan

import (
	"slices"
	"sort"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the first runs.
const (
	FirstPause   = time.Second      // between the first runs of two checks: what runs rarely is costly, or has a rate limit
	firstLonger  = time.Hour        // checks with a longer interval get one
	editedLonger = 10 * time.Second // the same after an edit
	mostEdited   = 100              // checks in one edit, and waiting
)

// First decides which checks get an extra run because their first regular one may be many hours away. A check gets one when it is new,
// or has another plugin or other arguments. A node gets one of each such check when it is new. A node that returns gets none.
//
// Whoever has just saved a check wants to see whether it works. So edited checks get a run, too, and go first.
type First struct {
	plan    *Plan
	ran     map[events.Check]*firstRuns
	waiting []int          // indexes into the checks of plan
	edited  []events.Check // the newest edit first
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
	for ; jobs == nil && len(f.edited) > 0; f.edited = f.edited[1:] {
		if d := find(p.checks, f.edited[0]); d != nil {
			f.ran[d.Check] = &firstRuns{run: d.Run}
			jobs = f.missingJobs(d, now)
		}
	}
	for ; jobs == nil && len(f.waiting) > 0; f.waiting = f.waiting[1:] {
		jobs = f.missingJobs(&p.checks[f.waiting[0]], now)
	}
	return jobs
}

// Note records that a node has a result of a check, so that it needs no first run there.
func (f *First) Note(p *Plan, r *events.Result) {
	if p != f.plan {
		f.follow(p)
	}
	if ran := f.ran[r.Check]; ran != nil && !slices.Contains(ran.nodes, r.Node) {
		ran.nodes = append(ran.nodes, r.Node)
	}
}

// missingJobs returns a job for each node that hasn't run a check yet.
func (f *First) missingJobs(d *events.Definition, now time.Time) (jobs []events.Job) {
	ran := f.ran[d.Check]
	for _, n := range d.Chosen(f.plan.nodes, nil) {
		if node := f.plan.nodes[n].Node; !slices.Contains(ran.nodes, node) {
			ran.nodes = append(ran.nodes, node)
			jobs = append(jobs, f.plan.job(d, node, now.Truncate(time.Millisecond).UTC()))
		}
	}
	return jobs
}

// Add gives a run to checks that Edited has returned.
func (f *First) Add(edited []events.Check) {
	earlier := slices.DeleteFunc(f.edited, func(c events.Check) bool { return slices.Contains(edited, c) })
	f.edited = slices.Concat(edited, earlier)
	f.edited = f.edited[:min(len(f.edited), mostEdited)]
}

// Edited returns the checks that one edit has added or changed, unless they run soon anyway. It returns none if there are many, as after
// an import. A registry isn't asked again because a check has other recipients, say. before must be sorted.
func Edited(before, after []events.Definition) (edited []events.Check) {
	for i := range after {
		d := &after[i]
		old := find(before, d.Check)
		isUnchanged := old != nil && old.Equal(d)
		asksTheSame := old != nil && cover.AsksRegistry(d.Run) && runTheSame(old.Run, d.Run)
		if isUnchanged || asksTheSame || d.Interval.Duration() <= editedLonger {
			continue
		}
		if len(edited) == mostEdited {
			return nil
		}
		edited = append(edited, d.Check)
	}
	return edited
}

func runTheSame(a, b events.Run) bool { return a.Plugin == b.Plugin && slices.Equal(a.Args, b.Args) }

// find returns the definition of a check, or nil.
func find(sorted []events.Definition, c events.Check) *events.Definition {
	i, found := sort.Find(len(sorted), func(i int) int { return c.Compare(sorted[i].Check) })
	if !found {
		return nil
	}
	return &sorted[i]
}

// follow forgets the checks that a new plan has changed or removed.
func (f *First) follow(p *Plan) {
	before := f.ran
	*f = First{plan: p, ran: map[events.Check]*firstRuns{}, edited: f.edited}
	for i := range p.checks {
		d := &p.checks[i]
		if d.Interval.Duration() <= firstLonger {
			continue
		}
		ran := before[d.Check]
		if ran == nil || !runTheSame(ran.run, d.Run) {
			ran = &firstRuns{run: d.Run}
		}
		f.ran[d.Check], f.waiting = ran, append(f.waiting, i)
	}
}
