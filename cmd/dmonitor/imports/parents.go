package imports

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// connect replaces the names of parents by those in dmonitor. It leaves out those that don't exist, that are too many, or that would make
// hosts each other's parents. It returns the hosts right behind each host.
func (d *draft) connect() (children map[*host][]*host) {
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
	children = map[*host][]*host{}
	for _, h := range d.hosts {
		h.parents = nil
		for _, p := range parents[h] {
			h.parents = append(h.parents, p.id)
			children[p] = append(children[p], h)
		}
		h.noteUncovered(parents[h])
	}
	return children
}

// noteUncovered finds the checks of a host that its parents can't suppress, because a recipient isn't notified of any parent.
func (h *host) noteUncovered(parents []*host) {
	if len(parents) == 0 {
		return
	}
	ofParents := map[string]notified{}
	for _, p := range parents {
		for _, c := range p.standIns() {
			maps.Copy(ofParents, c.to)
		}
	}
	for _, c := range h.checks {
		for address := range c.to {
			if _, hears := ofParents[address]; !hears {
				c.louder(noiseUnreachable)
			}
		}
	}
}

// hurryParents lets no parent wait longer than a check behind it. Otherwise it would suppress nothing: when a router dies, each service
// behind it would notify people before the router does.
func (d *draft) hurryParents(children map[*host][]*host) {
	done := map[*host]bool{}
	var hurry func(*host)
	hurry = func(h *host) {
		if done[h] {
			return
		}
		done[h] = true
		shortest := events.MaxFor
		for _, child := range children[h] {
			hurry(child)
			shortest = min(shortest, child.shortestWait())
		}
		for _, c := range h.standIns() {
			if c.validWait() > shortest {
				d.addDifference(c.where, c.name, `%s tried again for %s before it notified anybody; dmonitor waits %s, because a parent `+
					`with a longer "for" than a check behind it suppresses nothing`, d.tool, confdir.Duration(c.wait), confdir.Duration(shortest))
				c.wait = shortest
			}
		}
	}
	for _, h := range d.hosts {
		hurry(h)
	}
}

// shortestWait returns how soon a check of a host notifies people at the earliest, apart from those that wait for a job.
func (h *host) shortestWait() time.Duration {
	shortest := events.MaxFor
	for _, c := range h.checks {
		if !c.muted && !c.heartbeat {
			shortest = min(shortest, c.validWait())
		}
	}
	return shortest
}

// standIns returns the checks that say whether a parent is down: its ping, or else all.
func (h *host) standIns() []*check {
	if i := slices.IndexFunc(h.checks, func(c *check) bool { return c.test == "ping" }); i >= 0 {
		return h.checks[i : i+1]
	}
	return h.checks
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
