package copies

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/embed"
)

// nodes sorts the nodes by what they can do for the copies.
type nodes struct {
	up      []bus.Member      // that answer, without those that the others have removed
	names   map[string]string // by address
	storing int               // how many of up store
	failing []string          // the rest of up: their disks fail
	unsaid  []string          // those of up that don't report copies
	silent  []string          // in a list, and not up: by name, or else by address
}

func nodesOf(members []bus.Member) nodes {
	var n nodes
	for _, m := range members {
		if removed(m.Name, members) {
			continue
		}
		n.up = append(n.up, m)
		if m.Disk != nil && m.Disk.Urgent {
			n.failing = append(n.failing, m.Name)
			continue
		}
		n.storing++
		if m.Holders == nil {
			n.unsaid = append(n.unsaid, m.Name)
		}
	}
	n.names, _ = bus.Listed(n.up)
	for addr, name := range n.names {
		if n.member(name) == nil {
			n.silent = append(n.silent, cmp.Or(name, addr))
		}
	}
	slices.Sort(n.silent)
	n.silent = slices.Compact(n.silent)
	return n
}

// removed reports whether a node was in the list of another one, and no other one lists it now.
func removed(node string, members []bus.Member) (dropped bool) {
	for _, m := range members {
		if m.Name != node && slices.ContainsFunc(m.Listed, func(l embed.Listed) bool { return l.Name == node }) {
			return false
		}
		dropped = dropped || m.Name != node && slices.Contains(m.Dropped, node)
	}
	return dropped
}

func (n *nodes) member(name string) *bus.Member {
	if i := slices.IndexFunc(n.up, func(m bus.Member) bool { return m.Name == name }); i >= 0 {
		return &n.up[i]
	}
	return nil
}

// cuts returns the pairs of nodes that are up, and of which neither reaches the other. They make no majority together.
func (n *nodes) cuts() (pairs []string) {
	misses := func(m bus.Member, other string) bool {
		return slices.ContainsFunc(m.Listed, func(l embed.Listed) bool { return l.Name == "" && n.names[l.Addr] == other })
	}
	for i, a := range n.up {
		for _, b := range n.up[i+1:] {
			if misses(a, b.Name) && misses(b, a.Name) {
				pairs = append(pairs, min(a.Name, b.Name)+" and "+max(a.Name, b.Name))
			}
		}
	}
	slices.Sort(pairs)
	return pairs
}

// count returns how many copies of a stream are complete and on nodes that are up, and how many are on other nodes.
func (n *nodes) count(stream string, h embed.Holders) (have, down int) {
	for _, name := range h.On {
		switch m := n.member(name); {
		case m == nil:
			down++
		case slices.Contains(n.failing, name), slices.Contains(h.Lacking, name):
		case m.Holders == nil || len(m.Holders[stream].On) > 0:
			have++
		}
	}
	return have, down
}

// why returns what keeps the nodes from adding copies. stuck reports whether that is more than a step of adding a node.
func (n *nodes) why() (cause, remedy string, stuck bool) {
	if len(n.failing) > 0 {
		return "the disk of " + strings.Join(n.failing, ", ") + " fails", "repair that disk, or replace the node", true
	}
	if len(n.silent) > 0 {
		return "copies are added when all nodes in nodes.txt are up, and there is no answer from " + strings.Join(n.silent, ", "),
			"start dmonitor there and open port 2929, or remove the line from nodes.txt on every node", false
	}
	for _, m := range n.up {
		if !slices.Equal(n.list(m), n.list(n.up[0])) {
			return "nodes.txt differs between " + n.up[0].Name + " and " + m.Name, "copy the same nodes.txt to every node", false
		}
	}
	for _, m := range n.up {
		for _, l := range m.Listed {
			switch {
			case l.Name != "":
			case n.names[l.Addr] != m.Name:
				return m.Name + " can't connect to " + l.Addr, "open port 2929 between all nodes, in both directions", false
			case m.Holders == nil:
				return m.Name + " can't reach its own address, " + l.Addr + ", and its release needs that", "upgrade " + m.Name, false
			}
		}
	}
	return "the nodes are copying the data", "wait; if it lasts, the logs of the nodes say why", false
}

// list returns the nodes in a member's list, by name where one is known: a node may have several addresses.
func (n *nodes) list(m bus.Member) (out []string) {
	for _, l := range m.Listed {
		out = append(out, cmp.Or(n.names[l.Addr], l.Addr))
	}
	slices.Sort(out)
	return slices.Compact(out)
}
