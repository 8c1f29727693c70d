package view

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/view/copies"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nodes is what `dmonitor nodes --json` prints.
type Nodes struct {
	Nodes    []Node   `json:"nodes"`
	Disagree []string `json:"disagree"` // members whose nodes.txt differs from that of the first one that answered
	Retired  []string `json:"retired"`  // nodes that are gone, but whose configuration still counts
	Trouble  string   `json:"trouble,omitempty"`

	// InMajority are the nodes that count in the majority. One that has left nodes.txt counts until the others have taken it out. It is
	// left out while that isn't known, and for a single node.
	InMajority []string `json:"in_majority,omitempty"`

	Absent  []string     `json:"-"` // nodes that are in no other list, but whose site still counts
	Links   copies.Links `json:"-"`
	members []bus.Member // those that answered
}

// Node is one node, or an address in nodes.txt at which no node answers.
type Node struct {
	Node       string `json:"node"`    // empty: unknown
	Address    string `json:"address"` // from nodes.txt; empty: it isn't listed there
	Up         bool   `json:"here"`
	Member     bool   `json:"member"` // it runs a member of the bus
	Site       string `json:"site"`
	Version    string `json:"version"`
	RunsChecks bool   `json:"looks"`
	Schedules  bool   `json:"schedules"` // it is the scheduler

	GoneSince time.Time `json:"gone_since,omitzero"` // only of a remote prober that is gone
	CutFrom   []string  `json:"cut_from,omitempty"`  // the running nodes that it can't reach

	remembered bool   // no node answers at this address; the name is that of the last one that did
	Untrusted  string `json:"-"` // why it and a member can't connect: their cluster keys differ
}

// ReadNodes asks the nodes and reads the logs, all at the same time.
func ReadNodes(ctx context.Context, b *bus.Bus) (Nodes, error) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	var members []bus.Member
	var present []events.Presence
	var holder string
	var contributions []events.Contribution
	var nodesErr, holderErr, configErr error
	var reading sync.WaitGroup
	reading.Go(func() { members, present, nodesErr = askNodes(ctx, b) })
	reading.Go(func() { holder, holderErr = b.LeaseHolder(ctx, events.LeaseScheduler) })
	reading.Go(func() { contributions, configErr = b.Contributions(ctx) })
	reading.Wait()
	if nodesErr != nil {
		return Nodes{}, nodesErr
	}
	v := MergeNodes(members, present, holder)
	for _, m := range members {
		v.InMajority = append(v.InMajority, m.InMajority...)
	}
	if holderErr != nil {
		v.Trouble = "the scheduler is not known, because the nodes have no leader; are more than half of the nodes in nodes.txt up?"
		if v.isLone() {
			v.Trouble = "the scheduler is not known; " + diskRemedy
		}
	}
	if configErr != nil {
		v.Trouble = cmp.Or(v.Trouble, "nodes that are gone may be missing from this list: "+configErr.Error())
		return v, nil
	}
	for _, c := range contributions {
		if !v.knows(c.Node) && c.OfNode() {
			v.Retired = append(v.Retired, c.Node)
		}
	}
	slices.Sort(v.Retired)
	v.addGone(goneProbers(ctx, b, &v, contributions))
	for _, c := range contributions {
		for _, n := range c.Known {
			if isListed := slices.ContainsFunc(v.Nodes, func(r Node) bool { return r.Node == n.Node }); !isListed && !slices.Contains(v.Retired, n.Node) {
				v.Absent = append(v.Absent, n.Node)
			}
		}
	}
	return v, nil
}

// askNodes returns the members and the probers that are up.
func askNodes(ctx context.Context, b *bus.Bus) (members []bus.Member, present []events.Presence, err error) {
	var asking errgroup.Group
	asking.Go(func() (err error) { members, err = b.AskMembers(ctx); return err })
	asking.Go(func() (err error) { present, err = ListenForNodes(ctx, b); return err })
	if err := asking.Wait(); err != nil {
		return nil, nil, err
	}
	silentMember := func(p events.Presence) bool {
		answers := slices.ContainsFunc(members, func(m bus.Member) bool { return m.Name == p.Node })
		return !answers && bus.RoleOf(p.Node, members) == events.RoleMember
	}
	if slices.ContainsFunc(present, silentMember) { // It may have died a moment ago.
		present, err = listen(ctx, b)
	}
	return members, present, err
}

// silent lists the nodes in nodes.txt that don't answer. Behind NAT, a node that starts alone doesn't know which line is its own, so one
// address is left out for it.
func (v *Nodes) silent() (all []string) {
	unplaced := slices.ContainsFunc(v.Nodes, func(r Node) bool { return r.Member && r.Address == "" })
	for _, r := range v.Nodes {
		if unplaced && r.Node == "" {
			unplaced = false
		} else if !r.Up {
			all = append(all, cmp.Or(r.Node, r.Address))
		}
	}
	return all
}

func (v *Nodes) knows(node string) bool {
	return slices.ContainsFunc(v.Nodes, func(r Node) bool { return r.Node == node && !r.remembered })
}

// MergeNodes merges what members and probers report about themselves.
func MergeNodes(members []bus.Member, present []events.Presence, holder string) Nodes {
	v := Nodes{Nodes: []Node{}, Disagree: []string{}, Retired: []string{}, Links: copies.LinksOf(members), members: members}
	row := func(node, address string) *Node {
		for i, r := range v.Nodes {
			if node != "" && r.Node == node || node == "" && r.Address == address {
				return &v.Nodes[i]
			}
		}
		v.Nodes = append(v.Nodes, Node{Node: node, Address: address})
		return &v.Nodes[len(v.Nodes)-1]
	}
	names, silent := bus.Listed(members)
	for _, m := range members {
		r := row(m.Name, "")
		r.Up, r.Member, r.Site, r.Version = true, true, m.Site, m.Version
	}
	for _, m := range members {
		for _, l := range m.Listed {
			r := row(names[l.Addr], l.Addr)
			r.Address = cmp.Or(r.Address, l.Addr)
			r.remembered = r.remembered || silent[l.Addr] && !r.Up
			if l.Why != "" && !r.Up {
				r.Untrusted = m.Name + " can't connect to it: " + l.Why
			}
		}
		if !slices.Equal(listedBy(m, names), listedBy(members[0], names)) {
			v.Disagree = append(v.Disagree, m.Name)
		}
	}
	for _, p := range present {
		r := row(p.Node, "")
		r.Up, r.RunsChecks, r.remembered, r.Site, r.Version = true, true, false, p.Site, p.Version
	}
	for _, name := range v.Links.Hidden {
		r := row(name, "")
		r.Up = r.Untrusted == "" // Otherwise the cluster key is the cause, and the remedy.
		r.remembered = false
	}
	for i := range v.Nodes {
		v.Nodes[i].CutFrom = v.Links.CutFrom(v.Nodes[i].Node)
		v.Nodes[i].Schedules = holder != "" && v.Nodes[i].Node == holder
	}
	v.sort()
	return v
}

func (v *Nodes) sort() {
	slices.SortFunc(v.Nodes, func(a, b Node) int {
		return cmp.Or(-cmp.Compare(min(len(a.Node), 1), min(len(b.Node), 1)), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Address, b.Address))
	})
}

// listedBy returns a member's list of nodes, by name where the name is known: one host may have two addresses.
func listedBy(m bus.Member, names map[string]string) (out []string) {
	for _, l := range m.Listed {
		out = append(out, cmp.Or(names[l.Addr], l.Addr))
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// ListenForNodes returns the nodes that announce themselves, sorted. An arbiter knows them at once, but counts a node as up for
// events.PresenceTimeout after its death. Without an arbiter, it takes listenFor.
func ListenForNodes(ctx context.Context, b *bus.Bus) (nodes []events.Presence, err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var listening sync.WaitGroup
	listening.Go(func() { nodes, err = listen(ctx, b) })
	known, unknown := b.AskStates(ctx, events.StatesRequest{})
	if unknown != nil {
		listening.Wait()
		return nodes, err
	}
	stop()
	listening.Wait()
	return known.Present, nil
}

// listenFor is long enough for each node to announce itself, even if a packet is lost on a long line.
const listenFor = events.PresenceInterval + 800*time.Millisecond

// listen collects the nodes that announce themselves.
func listen(ctx context.Context, b *bus.Bus) ([]events.Presence, error) {
	var mu sync.Mutex
	seen := map[string]events.Presence{}
	sub, err := bus.Subscribe(b, events.AllPresence, func(p events.Presence) {
		mu.Lock()
		defer mu.Unlock()
		seen[p.Node] = p
	})
	if err != nil {
		return nil, fmt.Errorf("listen for nodes: %w", err)
	}
	defer sub.Stop()
	sleep.For(ctx, listenFor)
	mu.Lock()
	defer mu.Unlock()
	var nodes []events.Presence
	for _, p := range seen {
		if !p.Leaving {
			nodes = append(nodes, p)
		}
	}
	slices.SortFunc(nodes, func(a, b events.Presence) int { return cmp.Compare(a.Node, b.Node) })
	return nodes, nil
}
