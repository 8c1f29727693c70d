package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostAlike is how many problems of one kind are listed for one node; the others are counted.
const mostAlike = 10

// NodeProblem is a problem that a node reports about itself.
type NodeProblem struct {
	Node string `json:"node"`
	events.Problem
}

// ProblemsOf lists the problems in the answers of all processes, in the order of the answers. A mistake in a file counts as that of the node
// that has the file.
func ProblemsOf(answers []events.Health) []NodeProblem {
	all := []NodeProblem{}
	for _, h := range answers {
		for _, p := range h.Problems {
			same := func(o NodeProblem) bool { return o.Problem.Node == p.Node && problem.Same(o.Problem, p) }
			if p.Node == "" || !slices.ContainsFunc(all, same) { // Several nodes may report it about another one.
				all = append(all, NodeProblem{cmp.Or(p.Node, h.Node), p})
			}
		}
	}
	return all
}

// findProblems lists the problems that the nodes report about themselves. Those that aren't urgent can wait for the morning.
func (s *Status) findProblems(time.Time) (found []Finding) {
	type alike struct {
		node, kind string
		urgent     bool
	}
	count := map[alike]int{}
	for _, p := range s.Problems {
		count[alike{p.Node, p.Kind, p.Urgent}]++
	}
	seen := map[alike]int{}
	for _, p := range s.Problems {
		if s.saidElsewhere(p) {
			continue
		}
		key := alike{p.Node, p.Kind, p.Urgent}
		f := problemFinding(p.Node, p.Problem)
		seen[key]++
		switch {
		case seen[key] <= mostAlike:
		case seen[key] == mostAlike+1:
			f.Text = fmt.Sprintf("%s  and %d more", p.Node, count[key]-mostAlike)
			f.Remedy = ""
		default:
			continue
		}
		found = append(found, f)
	}
	return found
}

// saidElsewhere reports whether a line of another kind has a node's problem.
func (s *Status) saidElsewhere(p NodeProblem) bool {
	switch p.Kind {
	case problem.KindCopies: // findCopies has newer facts.
		return s.Copies != nil
	case events.ProblemOverload: // findOverload says it, with the number of checks.
		return slices.ContainsFunc(s.Overload, func(o events.DroppedRuns) bool { return o.Node == p.Node })
	default: // findUnheard says it once for all nodes.
		return p.Kind == events.ProblemUnheard
	}
}

func problemFinding(nodes string, p events.Problem) Finding {
	f := Finding{What: strings.ToUpper(p.Kind), Text: nodes + "  " + strings.TrimRight(p.Text, "."), Remedy: p.Remedy, Later: !p.Urgent}
	if p.Kind != problem.KindExpiry { // Its text has the date that matters.
		f.Text += ", since " + Moment(p.Since)
	}
	return f
}

// findUnheard lists the outages that have reached nobody. All nodes report them, so those of one node are enough.
func (s *Status) findUnheard(time.Time) (found []Finding) {
	byNode := map[string][]Finding{}
	for _, p := range s.Problems {
		if p.Kind != events.ProblemUnheard {
			continue
		}
		byNode[p.Node] = append(byNode[p.Node], Finding{What: "UNHEARD", Text: p.Text, Remedy: p.Remedy})
		if len(byNode[p.Node]) > len(found) { // A node that has just started knows fewer.
			found = byNode[p.Node]
		}
	}
	if len(found) > 0 {
		found[len(found)-1].Remedy += "; meanwhile no node sends its outgoing heartbeat"
	}
	return found
}
