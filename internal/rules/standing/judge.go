package standing

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Facts is what is known about one check at one moment.
type Facts struct {
	Def    *events.Definition
	Up     []events.Presence // the nodes that are up, sorted by name
	Latest []Result          // at most one for each node
	Now    time.Time

	Open     bool // it has an outage
	Flaky    bool // it has the warning that it fails again and again
	Disputed bool // see events.Memory
}

// Result is the latest result of a node. It has no status if only the node's Reach is known.
type Result struct {
	Node, Site string
	Status     events.Status
	Output     string
	Arrived    time.Time
	AwaitsBeat bool // see events.Result
	Reach      Reach
}

// Judge returns the judgement of a check. It overwrites the lists of spare, which may be empty: so 100,000 checks cost no allocation.
func Judge(f *Facts, spare events.Judgement) events.Judgement {
	j := events.Judgement{Outsiders: f.overruled(spare.Outsiders[:0]), Obstacles: f.obstacles(spare.Obstacles[:0])}
	canJudge := func(node string) bool {
		hasObstacle := slices.ContainsFunc(j.Obstacles, func(o events.Obstacle) bool { return o.Node == node })
		return f.Def.LooksFrom(node) && f.isUp(node) && !hasObstacle
	}
	isAbleInsider := func(r Result) bool { return f.isInsider(r) && canJudge(r.Node) }
	if len(j.Outsiders) > 0 && !slices.ContainsFunc(f.Latest, isAbleInsider) {
		for _, node := range j.Outsiders {
			if canJudge(node) {
				j.Obstacles = append(j.Obstacles, events.Obstacle{Node: node, Code: events.ObstacleOutsider})
			}
		}
	}
	slices.SortFunc(j.Obstacles, func(a, b events.Obstacle) int { return strings.Compare(a.Node, b.Node) })
	j.Able = f.ableSites(spare.Able[:0], canJudge)
	j.Needed = f.Def.Agree
	if !f.Disputed { // Suppose a host lets only the prober in. Then the node's failure is no news when the prober goes away.
		j.Needed = f.Def.Needs(canJudge)
	}
	j.State, j.AwaitsBeat = f.state(&j)
	return j
}

// obstacles appends why nodes that should run the check can't judge it, apart from being outsiders.
func (f *Facts) obstacles(all []events.Obstacle) []events.Obstacle {
	for i := range f.Up {
		node := f.Up[i].Node
		if !f.Def.LooksFrom(node) {
			continue
		}
		if plugin := f.Def.Lacks(f.Up[i].Plugins); plugin != "" {
			all = append(all, events.Obstacle{Node: node, Code: events.ObstacleNoPlugin, Plugin: plugin})
		} else if r := f.resultOf(node); r != nil && events.Undecided(r.Status, r.Output) {
			all = append(all, events.Obstacle{Node: node, Code: events.ObstacleNoVote, Status: r.Status, Output: r.Output})
		}
	}
	for i := range f.Latest {
		if node := f.Latest[i].Node; f.isMissed(node) {
			all = append(all, events.Obstacle{Node: node, Code: events.ObstacleDown})
		}
	}
	for _, node := range f.Def.Nodes {
		if f.isMissed(node) && f.resultOf(node) == nil {
			all = append(all, events.Obstacle{Node: node, Code: events.ObstacleDown})
		}
	}
	return all
}

// ableSites appends the sites that have a node which can judge the check, sorted. If no node that runs it regularly can, there are none: nobody
// would notice that it is down.
func (f *Facts) ableSites(sites []string, canJudge func(node string) bool) []string {
	if f.Def.Sites > 0 {
		regular := f.Def.Chosen(f.Up, make([]int, 0, 8))
		if !slices.ContainsFunc(regular, func(i int) bool { return canJudge(f.Up[i].Node) }) {
			return sites
		}
	}
	for i := range f.Up {
		if canJudge(f.Up[i].Node) {
			sites = append(sites, f.Up[i].Site)
		}
	}
	slices.Sort(sites)
	return slices.Compact(sites)
}

// state returns the state of the check, and reports whether it waits for its job's first beat.
func (f *Facts) state(j *events.Judgement) (_ events.CheckState, awaitsBeat bool) {
	var down, warns bool
	var newestUp *Result
	for i := range f.Latest {
		r := &f.Latest[i]
		if r.Status == "" || !f.IsCurrent(r.Node, r.Arrived) || slices.Contains(j.Outsiders, r.Node) {
			continue
		}
		down = down || r.Status.Vote() == events.Down
		warns = warns || r.Status == events.Warning
		if r.Status.Vote() == events.Up && (newestUp == nil || r.Arrived.After(newestUp.Arrived)) {
			newestUp = r
		}
	}
	switch {
	case f.Open:
		return events.StateDown, false
	case j.TooFew() && len(f.Up) > 0:
		return events.StateBlind, false
	case down:
		return events.StateSuspected, false
	case newestUp == nil:
		return events.StatePending, false
	case warns || f.Flaky:
		return events.StateWarning, false
	case newestUp.AwaitsBeat:
		return events.StatePending, true
	default:
		return events.StateOK, false
	}
}

// IsCurrent reports whether a node's latest result says something about now. If no node is up, the last known results do.
func (f *Facts) IsCurrent(node string, arrived time.Time) bool {
	if len(f.Up) == 0 {
		return true
	}
	return f.isUp(node) && f.Def.LooksFrom(node) && !f.Def.Stale(f.Now.Sub(arrived))
}

// isMissed reports whether a node should run the check, and is down.
func (f *Facts) isMissed(node string) bool { return f.Def.LooksFrom(node) && !f.isUp(node) }

func (f *Facts) isUp(node string) bool {
	for i := range f.Up {
		if f.Up[i].Node == node {
			return true
		}
	}
	return false
}

// resultOf returns the latest result of a node, or nil.
func (f *Facts) resultOf(node string) *Result {
	for i := range f.Latest {
		if f.Latest[i].Node == node {
			return &f.Latest[i]
		}
	}
	return nil
}
