package beat

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Heard records that another node that takes beats is up.
func (b *Book) Heard(node string, now time.Time) {
	if node != b.node {
		b.nodes[node] = now
		delete(b.forgotten, node)
	}
}

// Awaited returns the nodes whose answers are worth waiting for: those that are up. A node that has just started, resumed or found the
// others again doesn't know yet which these are.
func (b *Book) Awaited(now time.Time) (nodes []string) {
	l := &b.listening
	unsure := len(l.Spans) == 0 || now.Sub(l.Spans[len(l.Spans)-1].From) < events.PresenceTimeout || l.Now && !l.goesOn(now)
	for _, node := range slices.Sorted(maps.Keys(b.nodes)) {
		if now.Sub(b.nodes[node]).Abs() < events.PresenceTimeout || unsure && !l.Off && !b.isForgotten(node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// Missing returns the nodes that a verdict may wait for, and that are not up. Find out whether somebody has forgotten them.
func (b *Book) Missing(now time.Time) []string {
	all := maps.Clone(b.nodes)
	for _, e := range b.entries {
		for _, r := range e.Receivers {
			all[r.Node] = b.nodes[r.Node]
		}
	}
	maps.DeleteFunc(all, func(node string, heard time.Time) bool {
		return node == b.node || now.Sub(heard) < events.PresenceTimeout || b.isForgotten(node)
	})
	return slices.Sorted(maps.Keys(all))
}

// Forget records when a node was removed for good. No verdict waits for it, unless it is heard again.
func (b *Book) Forget(node string, at time.Time) { b.forgotten[node] = at }

func (b *Book) isForgotten(node string) bool { return b.forgotten[node].After(b.nodes[node]) }

// hasPeers reports whether another node may answer some day.
func (b *Book) hasPeers() bool {
	for node := range b.nodes {
		if !b.isForgotten(node) {
			return true
		}
	}
	return false
}
