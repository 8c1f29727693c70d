package copies

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// nodes sorts the nodes by what they can do for the copies.
type nodes struct {
	up      []bus.Member      // that answer or are hidden, without those that the others have removed
	names   map[string]string // by address
	storing int               // how many of up store
	failing []string          // the rest of up: their disks fail
	unsaid  []string          // those of up that don't report copies
	silent  []string          // in a list, and not up: by name, or else by address
	links   Links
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
	n.links = n.findLinks()
	for _, name := range n.links.Hidden { // The leaders of the streams know of its copies.
		n.up = append(n.up, bus.Member{Name: name})
		n.storing++
	}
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

// Behind says whose copies stay behind although their disks work. It is empty if none does.
func Behind(members []bus.Member) string {
	n := nodesOf(members)
	return n.behind()
}

func (n *nodes) behind() string {
	var all []string
	for _, leader := range n.up {
		for name, stream := range leader.Behind {
			if n.member(name) != nil && !slices.Contains(n.failing, name) {
				all = append(all, "the replica of "+stream+" on "+name+" is behind")
			}
		}
	}
	slices.Sort(all)
	return strings.Join(all, "; ")
}

// count returns how many copies of a stream are complete and on nodes that are up, and how many are on other nodes.
func (n *nodes) count(stream string, h embed.Holders) (have, down int) {
	for _, name := range h.On {
		switch m := n.member(name); {
		case m == nil:
			down++
		case slices.Contains(n.failing, name), slices.Contains(h.Lacking, name), m.Holders[stream].Filling:
		case slices.ContainsFunc(n.up, func(leader bus.Member) bool { return leader.Behind[name] == stream }):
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
		return "replicas are added when all nodes in nodes.txt are up, and there is no answer from " + strings.Join(n.silent, ", "),
			"start dmonitor there and open port 2929, or remove the line from nodes.txt on every node", false
	}
	if cut := n.links.Sentence(); cut != "" {
		return cut, events.TroubleKey{Kind: events.TroubleLink}.Remedy(events.RoleMember), false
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
			}
		}
	}
	if behind := n.behind(); behind != "" {
		return behind, events.TroubleKey{Kind: events.TroubleCopy}.Remedy(events.RoleMember), false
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
