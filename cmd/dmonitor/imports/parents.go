package imports

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// connect replaces the names of parents by those in dmonitor. It leaves out those that don't exist, that are too many, or that would make
// hosts each other's parents.
func (d *draft) connect() {
	parents := map[*host][]*host{}
	for _, h := range d.hosts {
		for _, name := range h.parents {
			p := d.byName[name]
			switch {
			case p == nil || len(p.checks) == 0:
				d.addDifference(h.where, h.name, "its parent %s has no check, so it is left out", name)
			case slices.Contains(parents[h], p):
			case behind(parents, p, h):
				d.addDifference(h.where, h.name, "its parent %s is left out, because that one is behind %s", name, h.name)
			case len(parents[h]) == events.MaxParents:
				d.addDifference(h.where, h.name, "its parent %s is left out: a host can have %d", name, events.MaxParents)
			default:
				parents[h] = append(parents[h], p)
			}
		}
	}
	for _, h := range d.hosts {
		h.parents = nil
		for _, p := range parents[h] {
			h.parents = append(h.parents, p.id)
		}
	}
}

// behind reports whether host a is b, or has b among its parents and their parents.
func behind(parents map[*host][]*host, a, b *host) bool {
	seen := map[*host]bool{}
	var search func(*host) bool
	search = func(h *host) bool {
		if h == b {
			return true
		}
		if seen[h] {
			return false
		}
		seen[h] = true
		return slices.ContainsFunc(parents[h], search)
	}
	return search(a)
}
