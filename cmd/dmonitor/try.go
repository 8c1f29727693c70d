package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type tryCmd struct {
	Target target `arg:"" name:"host[/test]" help:"The check, such as www.example.com/ssh, or a host for all its checks."`
	JSON   bool   `name:"json" help:"Print as JSON when all nodes have answered."`
}

// Help is shown under the command's flags.
func (tryCmd) Help() string {
	return "Every node that has the check runs it now. The results count like all others. The exit code is 1 if a node reports DOWN, or if no node can run it.\n" +
		"To run a plugin on this host only, also without a configured check, use: dmonitor plugin\n\n" +
		"    dmonitor try www.example.com/ssh"
}

// tried is what `dmonitor try --json` prints.
type tried struct {
	events.Check
	Results []events.Result `json:"results"` // in the order of their arrival
	Silent  []string        `json:"silent"`  // nodes that didn't answer in time
}

// awaitNewChecks waits for those checks of the target whose files were just written on this host.
func (c tryCmd) awaitNewChecks(a *app, b *bus.Bus, e *proc.Env) error {
	if c.Target.group != "" {
		return nil
	}
	host := c.Target.check.Host
	files, _ := os.ReadDir(filepath.Join(e.Config, confdir.HostsDir, host)) // The folder may be on another node.
	var awaited []string
	for _, file := range files {
		test := file.Name()
		isTarget := c.Target.all() || test == c.Target.check.Test
		if isTarget && events.ValidateTest(test) == nil && isNewFile(e, confdir.HostsDir, host, test) {
			awaited = append(awaited, host+"/"+test)
		}
	}
	if len(awaited) == 0 {
		return nil
	}
	_, err := a.awaitCatalog(b, func(catalog events.Catalog) bool {
		return !slices.ContainsFunc(awaited, func(check string) bool { return len(catalog.Matching(check)) == 0 })
	})
	return err
}

// Run runs one check after the other on all nodes.
func (c tryCmd) Run(a *app) error {
	b, e, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	if err := c.awaitNewChecks(a, b, &e); err != nil {
		return err
	}
	checks, err := c.Target.checks(a.ctx, b)
	if err != nil {
		return err
	}
	present := sync.OnceValues(func() ([]events.Presence, error) { return view.ListenForNodes(a.ctx, b) })
	all, unhealthy := []tried{}, false
	for i, check := range checks {
		nodes, err := runners(a.ctx, b, check, present)
		if err != nil && c.Target.all() && !errors.Is(err, errBusGone) { // The other checks may have nodes.
			fmt.Fprintln(a.stderr, "dmonitor:", err)
			unhealthy = true
			continue
		}
		if err != nil {
			return err
		}
		if i > 0 && !c.JSON {
			fmt.Fprintln(a.stdout)
		}
		t, down, err := c.run(a, b, check, nodes)
		if err != nil {
			return err
		}
		all, unhealthy = append(all, t), unhealthy || down
	}
	if c.JSON {
		return printTargetJSON(a.stdout, &c.Target, all, exitIf(unhealthy))
	}
	return exitIf(unhealthy)
}

// run runs a check on these nodes. Unless c.JSON is set, it prints the results as they arrive. It reports whether a node reports DOWN, or
// no node can judge the check.
func (c tryCmd) run(a *app, b *bus.Bus, check events.Check, nodes []string) (tried, bool, error) {
	width := 0
	for _, n := range nodes {
		width = max(width, len(n))
	}
	t := tried{Check: check, Results: []events.Result{}, Silent: slices.Clone(nodes)}
	_, err := a.do(b, events.Order{Kind: events.OrderTry, Check: &check, Nodes: nodes}, func(r events.Result) {
		t.Results = append(t.Results, r)
		t.Silent = slices.DeleteFunc(t.Silent, func(n string) bool { return n == r.Node })
		if !c.JSON {
			took := strings.ReplaceAll(shortDuration(r.ResponseTime().Duration()), " ", "") // One word, for scripts that split the line.
			fmt.Fprintf(a.stdout, "%-*s  %-7s  %8s  %s\n", width, r.Node, triedVotes[r.Status.Vote()], took, outputLine(r))
		}
	})
	if err != nil {
		return t, false, err
	}
	votes := map[events.Vote]int{}
	for _, r := range t.Results {
		votes[r.Status.Vote()]++
	}
	blind := votes[events.Up]+votes[events.Down] == 0
	unhealthy := blind || votes[events.Down] > 0
	if c.JSON {
		return t, unhealthy, nil
	}
	for _, n := range t.Silent {
		fmt.Fprintf(a.stdout, "%-*s  no answer\n", width, n)
	}
	of := events.Count(len(nodes), "node")
	switch {
	case blind:
		fmt.Fprintf(a.stdout, "no node could check %s\n", check)
	case votes[events.Down] > 0:
		fmt.Fprintf(a.stdout, "%s is DOWN on %d of %s\n", check, votes[events.Down], of)
	default:
		fmt.Fprintf(a.stdout, "%s is up on %d of %s\n", check, votes[events.Up], of)
	}
	return t, unhealthy, nil
}

// triedVotes has the text for each vote.
var triedVotes = map[events.Vote]string{events.Up: "up", events.Down: "DOWN", events.None: "no vote"}

// outputLine returns the first line of a plugin's output. It adds the status if that is more precise than the vote.
func outputLine(r events.Result) string {
	output := firstLine(r.Output)
	if r.FailedOutput != "" {
		output += " (on a retry, after: " + firstLine(r.FailedOutput) + ")"
	}
	if r.Status == events.OK || r.Status == events.Fail {
		return output
	}
	return string(r.Status) + ": " + output
}

// runners lists the nodes that are up and run a check.
func runners(ctx context.Context, b *bus.Bus, check events.Check, present func() ([]events.Presence, error)) ([]string, error) {
	asking, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	contributions, err := b.Contributions(asking)
	if err != nil {
		return nil, logGone(err)
	}
	catalog := events.Merge(contributions)
	def, ok := catalog.Checks[check]
	if err := pausedError(catalog, check.String()); !ok && err != nil {
		return nil, err
	}
	if !ok {
		if err := view.RefuseAlert(asking, b, check, "no node can run it"); err != nil {
			return nil, err
		}
		hint := fmt.Sprintf("to run it on this host: dmonitor plugin %s %s", check.Test, check.Host)
		if known := catalog.Matching(check.Host); len(known) > 0 {
			hint = "this host has " + someOf(known)
		}
		return nil, hintError{fmt.Errorf("no check %s is configured on any node", check), hint}
	}
	up, err := present()
	if err != nil {
		return nil, err
	}
	var nodes []string
	for _, p := range up {
		if def.LooksFrom(p.Node) {
			nodes = append(nodes, p.Node)
		}
	}
	if len(nodes) == 0 {
		return nil, hintError{errors.New("no node that runs " + check.String() + " is up"), "dmonitor nodes lists the nodes"}
	}
	return nodes, nil
}
