// Package outlier finds the nodes that fail most of their checks while other nodes pass them, as behind a wrong firewall rule.
//
// It only decides what people read: one line for the node, instead of one for each check. Votes, outages and notifications don't depend on it.
package outlier

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MinChecks is how many checks an outlier fails at least. Fewer say little about the node, and are quickly read.
const MinChecks = 3

// Node is an outlier. It may be a remote prober.
type Node struct {
	Name    string
	Failed  int          // checks that it fails, and another node passes
	Example events.Check // the first of them
	Output  string       // of the example
}

// Passes reports whether a node's latest result of a check shows that the node reaches something. A heartbeat check doesn't, and neither does
// an old confirmation of a check that other sites run.
func Passes(def *events.Definition, node string, status events.Status, age time.Duration) bool {
	isCurrent := def.LooksFrom(node) && !def.Stale(age)
	return isCurrent && status.Vote() == events.Up && !beat.Is(def.Run)
}

// Failures has each node that may be an outlier, by its name.
type Failures map[string]Node

// Add counts the latest results of a suspected check.
func (f Failures) Add(c events.Check, votes []events.NodeVote) {
	for _, v := range dissenting(votes) {
		n, known := f[v.Node]
		if !known {
			n = Node{Name: v.Node, Example: c, Output: v.Output}
		}
		n.Failed++
		f[v.Node] = n
	}
}

// Outliers returns the nodes that fail more checks than they pass. passing counts the checks for which Passes is true. It may be slow, and is
// only called for a node with enough failures.
func (f Failures) Outliers(passing func(node string) int) (all Nodes) {
	for _, name := range slices.Sorted(maps.Keys(f)) {
		if n := f[name]; n.Failed >= MinChecks && n.Failed > passing(name) {
			all = append(all, n)
		}
	}
	return all
}

// Nodes are outliers, sorted by name.
type Nodes []Node

// Explain reports whether only outliers vote DOWN, while another node votes up. Such a check needs no line of its own.
func (all Nodes) Explain(votes []events.NodeVote) bool {
	down := dissenting(votes)
	for _, v := range down {
		if !slices.ContainsFunc(all, func(n Node) bool { return n.Name == v.Node }) {
			return false
		}
	}
	return len(down) > 0
}

// dissenting returns the DOWN votes, or none if no node votes up.
func dissenting(votes []events.NodeVote) (down []events.NodeVote) {
	if !slices.ContainsFunc(votes, func(v events.NodeVote) bool { return v.Vote == events.Up }) {
		return nil
	}
	for _, v := range votes {
		if v.Vote == events.Down {
			down = append(down, v)
		}
	}
	return down
}
