// Package outlier finds the nodes that fail most of their checks while other nodes pass them, as behind a wrong firewall rule. If that rule
// blocks DNS, too, the node abstains instead, which counts the same.
//
// It only decides what people read: one line for the node, instead of one for each check. Votes, outages and notifications don't depend on it.
package outlier

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// minChecks is how many checks an outlier fails at least. Fewer say little about the node, and are quickly read.
const minChecks = 3

// Result is the latest one of a check, from a node that is up.
type Result struct {
	Node   string
	Status events.Status
	Output string
	Age    time.Duration
}

// Tally counts what each node passes and fails, by its name.
type Tally map[string]*count

type count struct {
	events.Outlier
	passed int
}

// Add counts the results of a check that has no outage, and may change their slice. A heartbeat check doesn't show what a node reaches.
func (t Tally) Add(def *events.Definition, results []Result) {
	if beat.Is(def.Run) {
		return
	}
	results = slices.DeleteFunc(results, func(r Result) bool { return !def.LooksFrom(r.Node) || def.Stale(r.Age) })
	if !slices.ContainsFunc(results, passes) {
		return
	}
	for _, r := range results {
		n := t[r.Node]
		if n == nil {
			n = &count{Node: r.Node}
			t[r.Node] = n
		}
		if passes(r) {
			n.passed++
		} else if troublecode.OfResult(r.Status, r.Output) != troublecode.Overload { // An overload has a line of its own.
			n.fail(def.Check, r)
		}
	}
}

func passes(r Result) bool { return r.Status.Vote() == events.Up }

// fail counts a check. The example is the first by name that the node votes DOWN on, or else the first that it abstains from.
func (n *count) fail(c events.Check, r Result) {
	n.Checks++
	abstains := r.Status.Vote() == events.None
	isBetter := !abstains
	if abstains == n.Abstains {
		isBetter = c.Compare(n.Example) < 0
	}
	if n.Checks == 1 || isBetter {
		n.Example = c
		n.Output = r.Output
		n.Abstains = abstains
	}
}

// Outliers returns the nodes that fail more checks than they pass.
func (t Tally) Outliers() (all Nodes) {
	for _, name := range slices.Sorted(maps.Keys(t)) {
		if n := t[name]; n.Checks >= minChecks && n.Checks > n.passed {
			all = append(all, n.Outlier)
		}
	}
	return all
}

// Nodes are outliers, sorted by name.
type Nodes []events.Outlier

// Explain reports whether only outliers vote DOWN, while another node votes up. Such a check needs no line of its own.
func (all Nodes) Explain(votes []events.NodeVote) bool {
	var up, down bool
	for _, v := range votes {
		isOutlier := slices.ContainsFunc(all, func(n events.Outlier) bool { return n.Node == v.Node })
		if v.Vote == events.Down && !isOutlier {
			return false
		}
		up = up || v.Vote == events.Up
		down = down || v.Vote == events.Down
	}
	return up && down
}
