// Package nodes says which nodes and remote probers there are, and which format each has.
//
// Only the last release runs beside today's. An older node that is up is a problem. A node that is down counts with the
// format that it had last, but events.LastFormat at least, until somebody forgets it.
package nodes

import (
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// unsaid is the format of a node that doesn't say which it has.
const unsaid = 3

// Node is a node or a remote prober.
type Node struct {
	Name   string
	Format int
	Prober bool // it only runs checks
	Down   bool
	Own    []string // see events.Presence.Own; empty while it is down
}

// tooOld returns a problem for each node that can't run beside this one, by the node's name. A remote prober only casts its vote, so its
// problem isn't urgent.
func tooOld(nodes []Node) map[string]events.Problem {
	all := map[string]events.Problem{}
	for _, n := range nodes {
		if n.Format < events.LastFormat {
			all[n.Name] = problem.New(problem.NodeLacksFeatures, events.Problem{
				Subject: n.Name, Node: n.Name, Urgent: !n.Prober,
				Text:   "node " + n.Name + " runs a release before " + events.LastRelease() + ", which is too old for this cluster: outages may go unreported",
				Remedy: "upgrade " + n.Name,
			})
		}
	}
	return all
}
