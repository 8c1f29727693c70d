package nodes

import (
	"context"
	"maps"
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// KnownFrom returns what a presence says about its node's votes.
func KnownFrom(p *events.Presence) events.KnownNode {
	return events.KnownNode{Node: p.Node, Site: p.Site, Prober: !slices.Contains(p.Plugins, events.BeatPlugin)}
}

// Known returns the nodes that run checks, and all that are down and not forgotten, in any order. One that is down doesn't say its site, so
// it is its own. Self is the process that asks. Known takes up to two seconds.
//
// While a cluster forms, one site may be heard before the others. It must not decide alone, so Known then returns none. A member that hasn't
// said that it runs checks may be starting, or may only run the bus. The caller says whether it has waited long enough to assume the latter.
func Known(ctx context.Context, b *bus.Bus, self string, waited bool) ([]events.KnownNode, error) {
	s, err := look(ctx, b)
	if err != nil {
		return nil, err
	}
	probers, err := store.NewProbers(b).All(ctx)
	if err != nil {
		return nil, err
	}
	sources, err := b.Sources(ctx)
	if err != nil {
		return nil, err
	}
	// A scheduler that is a program of its own has a source, and runs no checks.
	sources = slices.DeleteFunc(sources, func(c events.Contribution) bool { return c.Node == self })
	known := s.known(s.probers(probers), sources)
	if s.mayLackSecondSite(known, waited) {
		return nil, nil
	}
	return known, nil
}

// mayLackSecondSite reports whether the known nodes are at one site, and a member of the bus may yet bring another.
func (s signs) mayLackSecondSite(known []events.KnownNode, waited bool) bool {
	if slices.ContainsFunc(known, func(n events.KnownNode) bool { return n.Site != known[0].Site }) {
		return false
	}
	names, _ := bus.Listed(s.members)
	neverAnswered := slices.Contains(slices.Collect(maps.Values(names)), "")
	catalog := events.Catalog{Known: known}
	mayBeStarting := func(m bus.Member) bool { return !waited && !catalog.Knows(m.Name) }
	return neverAnswered || slices.ContainsFunc(s.members, mayBeStarting)
}

// known is Known. After a restore on one machine, only their sources show that there were other nodes.
func (s signs) known(probers []string, sources []events.Contribution) []events.KnownNode {
	all := map[string]events.KnownNode{}
	for i := range sources {
		if name := sources[i].Node; sources[i].OfNode() {
			all[name] = events.KnownNode{Node: name, Site: name}
		}
	}
	for _, n := range s.nodes() {
		all[n.Name] = events.KnownNode{Node: n.Name, Site: n.Name}
		if !n.Down { // It may only run the bus.
			delete(all, n.Name)
		}
	}
	for _, name := range probers {
		all[name] = events.KnownNode{Node: name, Site: name, Prober: true}
	}
	for i := range s.present {
		all[s.present[i].Node] = KnownFrom(&s.present[i])
	}
	return slices.Collect(maps.Values(all))
}
