package feature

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
// it is its own. It takes up to two seconds.
func Known(ctx context.Context, b *bus.Bus) ([]events.KnownNode, error) {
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
	return s.known(s.probers(probers), sources), nil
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
