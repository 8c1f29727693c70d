package standing

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Suppose the NAS at home has a private address, and two of three nodes are rented. The node at home has reached it, and is an insider.
// The rented ones hear nothing, and never have: they are outsiders.

// Insiders returns the nodes that run the check, and have reached its host.
func (f *Facts) Insiders() (nodes []string) {
	for _, r := range f.Latest {
		if f.isInsider(r) {
			nodes = append(nodes, r.Node)
		}
	}
	return nodes
}

func (f *Facts) isInsider(r Result) bool { return r.Reach.Reached && f.Def.LooksFrom(r.Node) }

// HasInsider reports whether a node that runs the check has reached its host.
func (f *Facts) HasInsider() bool { return slices.ContainsFunc(f.Latest, f.isInsider) }

// IsInside reports whether a site has an insider.
func (f *Facts) IsInside(site string) bool {
	return slices.ContainsFunc(f.Latest, func(r Result) bool { return r.Site == site && f.isInsider(r) })
}

// IsOutsider reports whether a node's last vote is DOWN for the silence of a private address that its site has never reached.
func (f *Facts) IsOutsider(node string) bool {
	r := f.resultOf(node)
	return r != nil && r.Reach.Silent && !f.IsInside(r.Site)
}

// IsOverruled reports whether a node is an outsider, and another site knows better.
func (f *Facts) IsOverruled(node string) bool { return f.IsOutsider(node) && f.HasInsider() }

// Counted returns the latest votes of the nodes with those of outsiders as abstentions, unless they second an insider: another node votes DOWN,
// and none UP.
func Counted(latest []events.NodeVote, outsiders []string) []events.NodeVote {
	counted := slices.Clone(latest)
	for i, v := range counted {
		if v.Vote == events.Down && slices.Contains(outsiders, v.Node) {
			counted[i].Vote = events.None
		}
	}
	if len(events.Sites(counted, events.Down)) > 0 && len(events.Sites(counted, events.Up)) == 0 {
		return latest
	}
	return counted
}

// overruled appends the nodes that run the check and are overruled, sorted.
func (f *Facts) overruled(nodes []string) []string {
	for i := range f.Latest {
		if node := f.Latest[i].Node; f.Def.LooksFrom(node) && f.IsOverruled(node) {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}
