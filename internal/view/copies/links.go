package copies

import (
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// Links says which running nodes can't reach each other. Nodes forward no messages. So if the line between fra and tokyo fails, each
// of them misses the other one, and only the report of nyc shows that both run.
type Links struct {
	Cuts   [][2]string // the pairs, sorted
	Hidden []string    // the nodes among them that haven't answered, but are connected to one that has

	late []string // the other nodes of which that is so
}

// LinksOf compares the reports of the members that have answered.
func LinksOf(members []bus.Member) Links { return nodesOf(members).links }

// Sentence names the pairs. It is empty if there are none.
func (l Links) Sentence() string {
	var all []string
	for _, pair := range l.Cuts {
		all = append(all, pair[0]+" and "+pair[1]+" can't reach each other")
	}
	return strings.Join(all, "; ")
}

// Apart returns the nodes of all pairs. Each of them runs, but the messages of each are missing on some node.
func (l Links) Apart() (nodes []string) {
	for _, pair := range l.Cuts {
		nodes = append(nodes, pair[:]...)
	}
	return nodes
}

// CutFrom returns the running nodes that a node can't reach, sorted.
func (l Links) CutFrom(node string) (others []string) {
	for _, pair := range l.Cuts {
		if i := slices.Index(pair[:], node); i >= 0 {
			others = append(others, pair[1-i])
		}
	}
	return others
}

func (n *nodes) findLinks() (l Links) {
	listed := slices.Compact(slices.Sorted(maps.Values(n.names)))
	running := slices.DeleteFunc(listed, func(name string) bool { return name == "" || !n.runs(name) })
	for i, a := range running {
		for _, b := range running[i+1:] {
			if n.apart(a, b) {
				l.Cuts = append(l.Cuts, [2]string{a, b})
			}
		}
	}
	for _, name := range running {
		switch {
		case n.member(name) != nil:
		case len(l.CutFrom(name)) > 0:
			l.Hidden = append(l.Hidden, name)
		default:
			l.late = append(l.late, name)
		}
	}
	return l
}

// runs reports whether a node has answered, or one that reaches it.
func (n *nodes) runs(node string) bool {
	return slices.ContainsFunc(n.up, func(m bus.Member) bool { return m.Name == node || slices.Contains(m.Reaches, node) })
}

// apart reports whether one of two nodes has answered, and none says that it reaches the other one.
func (n *nodes) apart(a, b string) bool {
	first := n.member(a)
	second := n.member(b)
	switch {
	case first == nil:
		return second != nil && !slices.Contains(second.Reaches, a)
	case second == nil:
		return !slices.Contains(first.Reaches, b)
	}
	return !slices.Contains(first.Reaches, b) && !slices.Contains(second.Reaches, a)
}
