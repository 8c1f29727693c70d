package board

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Node is a node that is up, or should be.
type Node struct {
	Node      string            `json:"node"`
	Up        bool              `json:"here"`
	LastSeen  time.Time         `json:"heard,omitzero"`
	Site      string            `json:"site,omitempty"`
	Version   string            `json:"version,omitempty"`
	Schedules bool              `json:"schedules"` // it is the scheduler
	Running   int               `json:"running"`   // plugins running now
	Late      uint64            `json:"late"`      // jobs dropped as late since its start
	Plugins   []string          `json:"plugins"`
	Withheld  []events.Withheld `json:"withheld"` // installed plugins that would not work
	Missing   []string          `json:"missing"`  // plugins of its checks that are not installed

	Hidden bool `json:"-"` // it runs, but only other nodes reach it
}

// Hidden sets the nodes that run, but which not all nodes reach. They aren't absent, even if their messages are missing here.
func (b *Board) Hidden(nodes []string) { b.hidden = nodes }

// NodesUp returns the names of the nodes that are up, including the hidden ones, sorted.
func (b *Board) NodesUp(now time.Time) []string {
	all := slices.AppendSeq(slices.Clone(b.hidden), maps.Keys(b.up(now)))
	slices.Sort(all)
	return slices.Compact(all)
}

// OneNode reports whether one node is up, and no other node or prober should be. Its votes then tell people nothing.
func (b *Board) OneNode(now time.Time) bool {
	up, absent := b.absent(now)
	return up == 1 && len(absent) == 0
}

// Nodes lists all nodes, sorted.
func (b *Board) Nodes(now time.Time) []Node {
	all := map[string]Node{}
	for name, h := range b.nodes {
		all[name] = Node{
			Node: name, Up: h.isUp(now), LastSeen: h.Time, Site: h.Site, Version: h.Version, Schedules: name == b.leader,
			Running: h.Running, Late: h.Late, Plugins: Installed(h.Plugins), Withheld: append([]events.Withheld{}, h.Withheld...),
			Missing: b.missing(h),
		}
	}
	for k, t := range b.troubles {
		if _, present := all[k.Node]; !present && k.Kind == events.TroubleNode && t.Event != events.Ended {
			all[k.Node] = Node{Node: k.Node, LastSeen: t.Began, Plugins: []string{}, Withheld: []events.Withheld{}, Missing: []string{}}
		}
	}
	for _, name := range b.hidden {
		n, known := all[name]
		if !known {
			n = Node{Node: name, Plugins: []string{}, Withheld: []events.Withheld{}, Missing: []string{}}
		}
		n.Up = true
		n.Hidden = true
		all[name] = n
	}
	return slices.Collect(func(yield func(Node) bool) {
		for _, name := range slices.Sorted(maps.Keys(all)) {
			if !yield(all[name]) {
				return
			}
		}
	})
}

// missing lists the plugins that a node lacks for its checks.
func (b *Board) missing(h LastPresence) []string {
	lacks := map[string]bool{}
	for _, d := range b.catalog.Checks {
		plugin := d.Lacks(h.Plugins)
		canBeInstalled := plugin != "" && plugin != events.BeatPlugin && plugin != sent.OffPlugin
		if canBeInstalled && d.LooksFrom(h.Node) {
			lacks[plugin] = true
		}
	}
	for _, w := range h.Withheld {
		delete(lacks, w.Plugin)
	}
	return append([]string{}, slices.Sorted(maps.Keys(lacks))...)
}

// NodesFor lists the nodes that are up and can run a check, sorted.
func (b *Board) NodesFor(c events.Check, now time.Time) (nodes []string) {
	def, configured := b.catalog.Checks[c]
	for _, p := range b.Present(now) {
		if configured && def.Lacks(p.Plugins) == "" && def.LooksFrom(p.Node) {
			nodes = append(nodes, p.Node)
		}
	}
	return nodes
}

// Present returns the latest messages of the nodes that are up, sorted by name.
func (b *Board) Present(now time.Time) []events.Presence {
	var out []events.Presence
	for _, name := range slices.Sorted(maps.Keys(b.nodes)) {
		if h := b.nodes[name]; h.isUp(now) {
			out = append(out, h.Presence)
		}
	}
	return out
}

// Installed returns a node's plugins without the reserved ones, which people neither install nor call.
func Installed(plugins []string) []string {
	return slices.DeleteFunc(slices.Clone(plugins), events.IsReserved)
}
