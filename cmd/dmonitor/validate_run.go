package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/validate"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/runner"
)

const runsAtOnce = 32

// checkRuns is what --run adds to the report.
type checkRuns struct {
	Ran     int          `json:"ran"`
	LeftOut int          `json:"left_out"`
	NotUp   []checkNotUp `json:"not_up"`
}

type checkNotUp struct {
	events.Check
	Status events.Status `json:"status"`
	Output string        `json:"output"`
}

// runChecks prints the report, and what the checks say. A mistake in one file doesn't keep the other checks from running.
func (c validateCmd) runChecks(a *app, v validate.Report, dir string, e *proc.Env) error {
	checks := validate.ChecksWith(a.ask, v, dir, e)
	all := len(checks)
	checks = slices.DeleteFunc(checks, func(d events.Definition) bool { return !d.LooksFrom(cmp.Or(v.Source.Node, e.Node)) })
	harmless := validate.HarmlessRuns(checks, e)
	runs := checkRuns{Ran: len(harmless), LeftOut: all - len(harmless)}
	err := withOwnPlugins(a, e, func(r prober.Runner) { runs.NotUp = runOnce(a.ctx, r, harmless) })
	if err := cmp.Or(a.ctx.Err(), err); err != nil {
		return err
	}
	failed := exitIf(!v.Valid || len(runs.NotUp) > 0)
	if c.JSON {
		return printJSON(a.stdout, struct {
			validate.Report
			Run checkRuns `json:"run"`
		}{v, runs}, failed)
	}
	_ = printValidation(a, v, dir, e) // It only returns the exit code.
	fmt.Fprintf(a.stdout, "ran %s from this machine: %d not up\n", events.Count(runs.Ran, "check"), len(runs.NotUp))
	for _, r := range runs.NotUp {
		fmt.Fprintf(a.stdout, "  %s  %s\n", r.Check, r.Output)
	}
	if runs.LeftOut > 0 {
		fmt.Fprintf(a.stdout, "left out %s: for other nodes, or not known to be safe to repeat\n", events.Count(runs.LeftOut, "check"))
	}
	return failed
}

// withOwnPlugins calls do with a runner that has only the plugins in this program. Before an upgrade, the installed ones are the old release's.
func withOwnPlugins(a *app, e *proc.Env, do func(prober.Runner)) error {
	dir, err := os.MkdirTemp("", "dmonitor-plugins-")
	if err != nil {
		return fmt.Errorf("create a folder for the shipped plugins: %w", err)
	}
	defer os.RemoveAll(dir)
	if err := cmp.Or(linkPlugins(dir), os.Chmod(dir, 0o755)); err != nil { //nolint:gosec // The plugins may have a user of their own.
		return err
	}
	o := machine.PluginOptions(e)
	o.Dirs = []string{dir}
	if who := machine.PluginUser(machine.UnitDirs); who != nil && os.Geteuid() == 0 {
		return machine.AsUser(a.ctx, who, o, a.stderr, func(r *runner.Client) error {
			do(r)
			return nil
		})
	}
	r, err := plugin.NewRunner(o)
	if err != nil {
		return err
	}
	defer r.Close()
	do(r)
	return nil
}

// runOnce runs the checks, and returns those that aren't up, in the same order.
func runOnce(ctx context.Context, r prober.Runner, checks []events.Run) []checkNotUp {
	all := make([]checkNotUp, len(checks))
	var running errgroup.Group
	running.SetLimit(runsAtOnce)
	for i := range checks {
		running.Go(func() error {
			answer := r.Run(ctx, checks[i])
			all[i] = checkNotUp{checks[i].Check, answer.Status, answer.Output}
			return nil
		})
	}
	_ = running.Wait() // No run returns an error.
	return slices.DeleteFunc(all, func(c checkNotUp) bool { return c.Status.Vote() == events.Up })
}
