package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/newsite"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type nodesCmd struct {
	List   nodesListCmd `cmd:"" default:"withargs" help:"List the nodes, and whether they are up."`
	Advice adviceCmd    `cmd:"" help:"Say which checks a new site might not be able to run."`
	Forget forgetCmd    `cmd:"" help:"Remove the vote and the configuration of a node that is gone for good."`
	Repair repairCmd    `cmd:"" help:"Replace a node's copy of the history if it differs from the others."`
}

type nodesListCmd struct {
	JSON bool `name:"json" help:"Print as JSON."`
}

func (c nodesListCmd) Run(a *app) error {
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	v, err := view.ReadNodes(a.ctx, b)
	if err != nil {
		return fmt.Errorf("%w: %w", errBusGone, err)
	}
	unanswered := len(v.Links.Hidden) > 0 || slices.ContainsFunc(v.Nodes, func(r view.Node) bool { return !r.Up })
	unhealthy := v.Trouble != "" || len(v.Disagree) > 0 || unanswered
	if c.JSON {
		return printJSON(a.stdout, v, exitIf(unhealthy))
	}
	printNodeList(a.stdout, &v)
	return exitIf(unhealthy)
}

func printNodeList(w io.Writer, v *view.Nodes) {
	var rows [][]string
	for _, r := range v.Nodes {
		state := "up"
		if !r.Up {
			state = "AWAY"
		}
		if !r.GoneSince.IsZero() {
			state = "gone since " + moment(r.GoneSince)
		}
		rows = append(rows, []string{cmp.Or(r.Node, "?"), cmp.Or(r.Address, "-"), state, cmp.Or(r.Site, "-"), cmp.Or(r.Version, "-"), roleOf(r)})
	}
	table(w, []string{"NODE", "ADDRESS", "STATE", "SITE", "VERSION", "ROLE"}, rows)
	for _, r := range v.Nodes {
		if r.Untrusted != "" {
			fmt.Fprintf(w, "\n  %s: %s\n", cmp.Or(r.Node, r.Address), r.Untrusted)
		}
	}
	if cut := v.Links.Sentence(); cut != "" {
		fmt.Fprintln(w, "\n  LINK  "+cut+": check port 2929 between them")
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
	for _, node := range v.Absent {
		fmt.Fprintf(w, "\n  %s is gone, but still counts as a site; if it is gone for good: dmonitor nodes forget %s\n", node, node)
	}
}

func roleOf(r view.Node) string {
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

type adviceCmd struct{}

// Run prints only advice on the standard output, which setup shows.
func (adviceCmd) Run(a *app) error {
	b, e, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	advice, err := newsite.Read(ctx, b)
	if err != nil {
		return logGone(err)
	}
	text := advice.Text(e.Config)
	if text == "" {
		fmt.Fprintln(a.stderr, "No check that every node runs has a private address, a secret or your own plugin.")
	}
	fmt.Fprint(a.stdout, text)
	return nil
}

type forgetCmd struct {
	Node string `arg:"" help:"Name of the node."`
	yesFlag
}

// Help is shown under the command's flags.
func (forgetCmd) Help() string {
	return "It first lists what would stop. The node's files can be restored afterwards, and revoked credentials stay revoked."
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
	v, err := view.ReadNodes(a.ctx, b)
	if err != nil {
		return fmt.Errorf("%w: %w", errBusGone, err)
	}
	there := hintError{
		fmt.Errorf("forget node %s: it is up, and would publish its configuration again at once", c.Node),
		"stop dmonitor on that host, and wait five seconds; to remove only its checks, empty its hosts.d",
	}
	if slices.ContainsFunc(v.Nodes, func(r view.Node) bool { return r.Node == c.Node && r.Up }) {
		return there
	}
	entry, err := c.confirmed(a, b)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(a.ctx, 2*askTimeout) // It first reads the configuration.
	defer cancel()
	done, err := b.Forget(ctx, c.Node)
	if done.Missed {
		fmt.Fprintf(a.stdout, "no more reports that node %s is gone\n", c.Node)
	}
	switch {
	case errors.Is(err, bus.ErrNotFound):
		setup.NothingToForget.Report(a.stderr, a.environ)
		return hintError{
			fmt.Errorf("forget node %s: it has no stored configuration", c.Node),
			"nor is it reported as gone (yet): dmonitor status lists nodes that are; forget it then",
		}
	case errors.Is(err, bus.ErrThere): // it has come back
		return there
	case refusal.Is(err, refusal.Forbidden):
		return err
	case err != nil:
		return hintError{err, "the history can't be written: are more than half of the nodes in nodes.txt up?"}
	case done.Dropped == nil:
		return nil
	}
	left, err := b.Catalog(ctx)
	if err != nil {
		return fmt.Errorf("forgot node %s, but can't read the remaining configuration: %w", c.Node, err)
	}
	printForgotten(a.stdout, *done.Dropped, left)
	if entry.Published != nil {
		printAfterDrop(a, entry)
	}
	return nil
}

// confirmed returns the node's source, if it has one and the person wants to lose it.
func (c forgetCmd) confirmed(a *app, b *bus.Bus) (source.Entry, error) {
	ctx, cancel := context.WithTimeout(a.ctx, 2*askTimeout)
	defer cancel()
	all, err := source.ReadInventory(ctx, b)
	if err != nil {
		return source.Entry{}, logGone(err)
	}
	i := slices.IndexFunc(all, func(e source.Entry) bool { return e.Published != nil && e.Published.Node == c.Node })
	switch {
	case i < 0:
		return source.Entry{}, nil
	case !all[i].Published.OfNode():
		return source.Entry{}, hintError{fmt.Errorf("forget node %s: it is a source, not a node", c.Node), source.DropCommand(all[i].Name)}
	}
	return all[i], c.confirm(a, b, all, all[i])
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
}
