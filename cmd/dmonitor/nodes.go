package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

type nodesCmd struct {
	List   nodesListCmd `cmd:"" default:"withargs" help:"List the nodes, and whether they are up."`
	Forget forgetCmd    `cmd:"" help:"Remove the configuration of a node that is gone for good."`
	Repair repairCmd    `cmd:"" help:"Replace a node's copy of the history if it differs from the others."`
}

type nodesListCmd struct {
	JSON bool `name:"json" help:"Print as JSON."`
}

// nodesView is what `dmonitor nodes --json` prints.
type nodesView struct {
	Nodes    []nodeRow `json:"nodes"`
	Disagree []string  `json:"disagree"` // members whose nodes.txt differs from that of the first one that answered
	Retired  []string  `json:"retired"`  // nodes that are gone, but whose configuration still counts
	Trouble  string    `json:"trouble,omitempty"`

	members []bus.Member // those that answered
}

// nodeRow is one node, or an address in nodes.txt at which no node answers.
type nodeRow struct {
	Node       string `json:"node"`    // empty: unknown
	Address    string `json:"address"` // from nodes.txt; empty: it isn't listed there
	Up         bool   `json:"here"`
	Member     bool   `json:"member"` // it runs a member of the bus
	Site       string `json:"site"`
	Version    string `json:"version"`
	RunsChecks bool   `json:"looks"`
	Schedules  bool   `json:"schedules"` // it is the scheduler

	GoneSince time.Time `json:"gone_since,omitzero"` // only of a remote prober that is gone

	remembered bool   // no node answers at this address; the name is that of the last one that did
	untrusted  string // why it and a member can't connect: their cluster keys differ
}

func (c nodesListCmd) Run(a *app) error {
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	v, err := askNodes(a.ctx, b)
	if err != nil {
		return err
	}
	unwell := v.Trouble != "" || len(v.Disagree) > 0 || slices.ContainsFunc(v.Nodes, func(r nodeRow) bool { return !r.Up })
	if c.JSON {
		return printJSON(a.stdout, v, exitIf(unwell))
	}
	v.print(a.stdout)
	return exitIf(unwell)
}

func askNodes(ctx context.Context, b *bus.Bus) (nodesView, error) {
	members, err := b.AskMembers(ctx)
	if err != nil {
		return nodesView{}, fmt.Errorf("%w: %w", errBusGone, err)
	}
	present, err := listenForNodes(ctx, b)
	if err != nil {
		return nodesView{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	holder, err := b.LeaseHolder(ctx, events.LeaseScheduler)
	v := viewNodes(members, present, holder)
	if err != nil {
		v.Trouble = "the scheduler is not known, because the log has no leader; are more than half of the members in nodes.txt up?"
	}
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return v, nil // v.Trouble has the reason already
	}
	for _, c := range contributions {
		if !v.knows(c.Node) {
			v.Retired = append(v.Retired, c.Node)
		}
	}
	slices.Sort(v.Retired)
	v.addGone(goneProbers(ctx, b, &v, contributions))
	return v, nil
}

func (v *nodesView) knows(node string) bool {
	return slices.ContainsFunc(v.Nodes, func(r nodeRow) bool { return r.Node == node && !r.remembered })
}

// viewNodes merges what members and probers report about themselves.
func viewNodes(members []bus.Member, present []events.Presence, holder string) nodesView {
	v := nodesView{Nodes: []nodeRow{}, Disagree: []string{}, Retired: []string{}, members: members}
	row := func(node, address string) *nodeRow {
		for i, r := range v.Nodes {
			if node != "" && r.Node == node || node == "" && r.Address == address {
				return &v.Nodes[i]
			}
		}
		v.Nodes = append(v.Nodes, nodeRow{Node: node, Address: address})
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
				r.untrusted = m.Name + " can't connect to it: " + l.Why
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
	for i := range v.Nodes {
		v.Nodes[i].Schedules = holder != "" && v.Nodes[i].Node == holder
	}
	v.sort()
	return v
}

func (v *nodesView) sort() {
	slices.SortFunc(v.Nodes, func(a, b nodeRow) int {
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

func (v *nodesView) print(w io.Writer) {
	var rows [][]string
	for _, r := range v.Nodes {
		state := "up"
		if !r.Up {
			state = "AWAY"
		}
		if !r.GoneSince.IsZero() {
			state = "gone since " + moment(r.GoneSince)
		}
		rows = append(rows, []string{cmp.Or(r.Node, "?"), cmp.Or(r.Address, "-"), state, cmp.Or(r.Site, "-"), cmp.Or(r.Version, "-"), r.does()})
	}
	table(w, []string{"NODE", "ADDRESS", "STATE", "SITE", "VERSION", "ROLE"}, rows)
	for _, r := range v.Nodes {
		if r.untrusted != "" {
			fmt.Fprintf(w, "\n  %s: %s\n", cmp.Or(r.Node, r.Address), r.untrusted)
		}
	}
	if v.Trouble != "" {
		fmt.Fprintln(w, "\n  TROUBLE  "+v.Trouble)
	}
	if len(v.Disagree) > 0 {
		fmt.Fprintf(w, "\n  nodes.txt differs on %s; copy the same file to every node\n", strings.Join(v.Disagree, ", "))
	}
	for _, node := range v.Retired {
		fmt.Fprintf(w, "\n  %s is gone, but its configuration still counts; if it is gone for good: dmonitor nodes forget %s\n", node, node)
	}
}

func (r nodeRow) does() string {
	var what []string
	switch {
	case !r.GoneSince.IsZero():
		what = append(what, "remote prober")
	case r.RunsChecks && !r.Member:
		what = append(what, "runs checks, remote prober")
	case r.RunsChecks:
		what = append(what, "runs checks")
	case r.Member:
		what = append(what, "bus only")
	}
	if r.Schedules {
		what = append(what, "scheduler")
	}
	return cmp.Or(strings.Join(what, ", "), "-")
}

type forgetCmd struct {
	Node string `arg:"" help:"Name of the node."`
}

// Run removes a node's configuration, and ends the trouble that it is gone.
func (c forgetCmd) Run(a *app) error {
	if err := events.ValidateNode(c.Node); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	v, err := askNodes(a.ctx, b)
	if err != nil {
		return err
	}
	there := hintError{
		fmt.Errorf("forget node %s: it is up, and would publish its configuration again at once", c.Node),
		"stop dmonitor on that host first; to remove only its checks, empty its hosts.d",
	}
	if slices.ContainsFunc(v.Nodes, func(r nodeRow) bool { return r.Node == c.Node && r.Up }) {
		return there
	}
	ctx, cancel := context.WithTimeout(a.ctx, 2*askTimeout) // It first reads the configuration.
	defer cancel()
	done, err := b.Forget(ctx, c.Node)
	if done.Missed {
		fmt.Fprintf(a.stdout, "no more reports that node %s is gone\n", c.Node)
	}
	switch {
	case errors.Is(err, bus.ErrNotFound):
		return hintError{
			fmt.Errorf("forget node %s: it has no stored configuration", c.Node),
			"nor is it reported as gone (yet): dmonitor status lists nodes that are; forget it then",
		}
	case errors.Is(err, bus.ErrThere): // it has come back
		return there
	case err != nil:
		return hintError{err, "the log can't be written: are more than half of the members in nodes.txt up?"}
	case done.Dropped == nil:
		return nil
	}
	left, err := b.Catalog(ctx)
	if err != nil {
		return fmt.Errorf("forgot node %s, but can't read the remaining configuration: %w", c.Node, err)
	}
	printForgotten(a.stdout, *done.Dropped, left)
	return nil
}

func printForgotten(w io.Writer, dropped events.Contribution, left events.Catalog) {
	fmt.Fprintf(w, "forgot node %s with %s and %s\n", dropped.Node,
		events.Count(len(dropped.Checks), "check"), events.Count(len(dropped.AllRecipients()), "recipient"))
	for _, d := range dropped.Checks {
		if _, still := left.Checks[d.Check]; !still {
			fmt.Fprintf(w, "  %s is not checked any more\n", d.Check)
		}
	}
	for _, h := range dropped.Hosts {
		if h.Address != "" && left.Hosts[h.Host].Address == "" {
			fmt.Fprintf(w, "  %s is now checked by its name: its address %s was configured on that node\n", h.Host, h.Address)
		}
	}
	for _, r := range dropped.AllRecipients() {
		if !slices.ContainsFunc(left.Recipients, func(l events.Recipient) bool { return l.Address == r.Address }) {
			fmt.Fprintf(w, "  %s is not notified any more\n", r.Address)
		}
	}
	for _, r := range dropped.Revoked {
		if _, still := left.Revoked(r.Kind, r.Name, r.Before); !still {
			fmt.Fprintf(w, "  credentials of %s %s are valid again: they were revoked on that node\n", r.Kind, r.Name)
		}
	}
}
