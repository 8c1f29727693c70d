package board

import (
	"cmp"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Problem is a problem of dmonitor itself that its processes report.
type Problem struct {
	events.Problem
	Nodes []string `json:"nodes"` // that report it, sorted
}

// Health stores the problems that all processes report. It reports whether they have changed.
func (b *Board) Health(all []events.Health) (news bool) {
	before := b.problems
	b.problems = merge(all)
	return !slices.EqualFunc(before, b.problems, func(a, b Problem) bool { return same(a.Problem, b.Problem) && slices.Equal(a.Nodes, b.Nodes) })
}

// merge lists each problem once, with the nodes that report it: the urgent ones first, then by kind and since when.
func merge(all []events.Health) []Problem {
	out := []Problem{}
	for _, h := range all {
		for _, p := range h.Problems {
			i := slices.IndexFunc(out, func(o Problem) bool { return same(o.Problem, p) })
			if i < 0 {
				i, out = len(out), append(out, Problem{Problem: p})
			}
			if p.Since.Before(out[i].Since) {
				out[i].Since = p.Since
			}
			if node := cmp.Or(p.Node, h.Node); !slices.Contains(out[i].Nodes, node) { // a node may run several processes
				out[i].Nodes = append(out[i].Nodes, node)
				slices.Sort(out[i].Nodes)
			}
		}
	}
	slices.SortStableFunc(out, func(a, b Problem) int {
		if a.Urgent != b.Urgent {
			return map[bool]int{true: -1, false: 1}[a.Urgent]
		}
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), a.Since.Compare(b.Since), cmp.Compare(a.Text, b.Text))
	})
	return out
}

// same reports whether two entries would look alike. Causes joins those that differ only in their words.
func same(a, b events.Problem) bool {
	return problem.Same(a, b) && a.Text == b.Text && a.Remedy == b.Remedy && a.Urgent == b.Urgent
}

// Problems lists the problems of dmonitor itself, the urgent ones first.
func (b *Board) Problems() []Problem { return append([]Problem{}, b.problems...) }

// Urgent lists the problems because of which people may not be notified of an outage.
func (b *Board) Urgent() []Problem {
	return slices.DeleteFunc(b.Problems(), func(p Problem) bool { return !p.Urgent })
}

// Members stores the roles of the nodes on the bus, and the members in nodes.txt that do not answer.
func (b *Board) Members(role func(node string) events.Role, silent []string) {
	b.role, b.silent = role, silent
}

// OpenTrouble is a trouble from the log that has not ended, and what to do about it.
type OpenTrouble struct {
	events.Trouble
	Remedy string `json:"remedy,omitempty"`
}
