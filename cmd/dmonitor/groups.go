package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type groupsCmd struct {
	List     groupsListCmd     `cmd:"" default:"withargs" help:"List the groups, their hosts and what waits."`
	Accept   groupsAcceptCmd   `cmd:"" help:"Put a list in force that waits because many hosts are missing."`
	Discover groupsDiscoverCmd `cmd:"" help:"Print hosts from elsewhere, as the program of a group's list."`
}

type groupsListCmd struct {
	JSON bool `name:"json" help:"Print as JSON."`
}

// groupView is one group in the output of `dmonitor groups --json`.
type groupView struct {
	Group string             `json:"group"`
	Hosts int                `json:"hosts"` // of all nodes together
	Lists []events.GroupList `json:"lists"` // one for each node that has files of the group
}

// Run lists the groups.
func (c groupsListCmd) Run(a *app) error {
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	catalog, err := a.catalog(b)
	if err != nil {
		return err
	}
	groups := viewGroups(catalog)
	if c.JSON {
		return printJSON(a.stdout, list(groups), nil)
	}
	if len(groups) == 0 {
		fmt.Fprintln(a.stdout, "no groups; a group is a folder in "+confdir.GroupsDir+" with the file "+confdir.HostListFile)
		return nil
	}
	var rows [][]string
	for _, g := range groups {
		for i, l := range g.Lists {
			name, hosts := g.Group, strconv.Itoa(g.Hosts)
			if i > 0 {
				name, hosts = "", ""
			}
			rows = append(rows, []string{name, hosts, strconv.Itoa(l.Tests), l.Node, sourceOf(l)})
		}
	}
	table(a.stdout, []string{"GROUP", "HOSTS", "TESTS", "NODE", "LIST"}, rows)
	for _, g := range groups {
		for _, l := range g.Lists {
			if l.Waits != nil {
				fmt.Fprintf(a.stdout, "WAITS  %s on %s %s\n       to put the new list in force now: dmonitor groups accept %s\n", confdir.ListOf(l), l.Node, confdir.WhyWaits(l), l.Group)
			}
		}
	}
	return nil
}

// sourceOf says where a node has a list from.
func sourceOf(l events.GroupList) string {
	switch {
	case l.Node == events.StoreName:
		return "stored checks: " + events.Count(l.Hosts, "host")
	case l.Source == "":
		return "none"
	case l.ReplacedBy != "":
		return fmt.Sprintf("%s (program): replaced by the newer list of %s", l.Source, l.ReplacedBy)
	case l.Runs:
		return fmt.Sprintf("%s (program): %s", l.Source, events.Count(l.Hosts, "host"))
	default:
		return fmt.Sprintf("%s: %s", l.Source, events.Count(l.Hosts, "host"))
	}
}

// viewGroups returns the groups of all nodes, by name.
func viewGroups(c events.Catalog) (all []groupView) {
	lists := slices.Clone(c.Lists)
	for name, hosts := range c.Joined {
		lists = append(lists, events.GroupList{Group: name, Hosts: len(hosts), Node: events.StoreName})
	}
	slices.SortStableFunc(lists, func(a, b events.GroupList) int { return strings.Compare(a.Group, b.Group) })
	for _, l := range lists {
		if n := len(all); n == 0 || all[n-1].Group != l.Group {
			all = append(all, groupView{Group: l.Group, Hosts: len(c.Groups[l.Group])})
		}
		g := &all[len(all)-1]
		g.Lists = append(g.Lists, l)
	}
	return all
}

// catalog reads the merged configuration.
func (a *app) catalog(b *bus.Bus) (events.Catalog, error) {
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return events.Catalog{}, logGone(err)
	}
	return events.Merge(contributions), nil
}

type groupsAcceptCmd struct {
	Group string `arg:"" optional:"" help:"The group. Default: every group whose list waits."`
}

// Help is shown under the command's flags.
func (groupsAcceptCmd) Help() string {
	return "If a list suddenly has less than a quarter of its former number of hosts, the missing ones stay in force for an hour, because it may be a mistake. " +
		"This command ends that wait."
}

// Run puts waiting lists in force, on all nodes that have them.
func (c groupsAcceptCmd) Run(a *app) error {
	c.Group = trimGroup(c.Group)
	if c.Group != "" {
		if err := events.ValidateGroup(c.Group); err != nil {
			return fmt.Errorf("%w: %w", proc.ErrUsage, err)
		}
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	catalog, err := a.catalog(b)
	if err != nil {
		return err
	}
	var nodes []string
	for _, l := range catalog.Lists {
		if l.Waits != nil && (c.Group == "" || c.Group == l.Group) && !slices.Contains(nodes, l.Node) {
			nodes = append(nodes, l.Node)
		}
	}
	if len(nodes) == 0 {
		return hintError{fmt.Errorf("no list waits"), "dmonitor groups lists the groups"}
	}
	results, err := b.AcceptLists(a.ctx, events.Acceptance{By: a.person(), Group: c.Group}, nodes)
	if err != nil {
		return err
	}
	failed := false
	for _, node := range nodes {
		i := slices.IndexFunc(results, func(r events.AcceptanceResult) bool { return r.Node == node })
		switch {
		case i < 0:
			failed = true
			fmt.Fprintf(a.stderr, "%s doesn't answer; is it up? Its list is put in force when its time is over.\n", node)
		case results[i].Failure != "":
			failed = true
			fmt.Fprintf(a.stderr, "%s can't publish its new list: %s\n", node, results[i].Failure)
		default:
			for _, l := range results[i].Lists {
				fmt.Fprintf(a.stdout, "The new list of %s on %s is in force: %s.\n", l.Group, node, events.Count(l.Hosts, "host"))
			}
		}
	}
	return exitIf(failed)
}

// trimGroup returns a group's name without the @ that patterns have.
func trimGroup(name string) string {
	if group := events.GroupOf(name); group != "" {
		return group
	}
	return name
}
