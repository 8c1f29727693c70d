package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type removeCmd struct {
	Target target `arg:"" name:"host[/test]" help:"The check, such as www.example.com/ssh, or a host for all its checks."`
	DryRun bool   `short:"n" help:"Only say what would be removed."`
}

// Help is shown under the command's flags.
func (removeCmd) Help() string {
	return "Deletes the check's file in hosts.d of this node, and the check that was made on the page or by the API. Past outages stay.\n" +
		"If a group or another source still defines a check, the command says where, and the exit code is 1."
}

// removal is one run of the command.
type removal struct {
	*app
	removeCmd
	env     proc.Env
	stopped bool // dmonitor doesn't run here, so checks from the page stay
	removed int
}

// Run removes checks.
func (c removeCmd) Run(a *app) error {
	e, err := a.env()
	if err != nil {
		return err
	}
	if c.Target.group != "" {
		return hintError{fmt.Errorf("%w: %s is a group", proc.ErrUsage, c.Target.group), "edit its files in " + filepath.Join(e.Config, confdir.GroupsDir)}
	}
	r := removal{app: a, removeCmd: c, env: e}
	var others []events.Contribution
	var unknown error // The files can be removed without the cluster.
	if isStopped(&e) {
		fmt.Fprintln(a.stdout, "note: dmonitor doesn't run here, so only this node's files are removed")
		r.stopped = true
		others, _ = bus.RememberedIn(e.Data) // Without them, only this node's files are looked at.
	} else if unknown = r.stored(); unknown == nil { // They go first. Otherwise one that a file has replaced would run for a moment.
		others, unknown = a.contributions()
	}
	if err := r.files(); err != nil {
		return hintError{fmt.Errorf("can't remove the files: %w", err), whyNotWritten(err, e.Config)}
	}
	left := r.left(others)
	if unknown != nil {
		return fmt.Errorf("the cluster may still have %s: %w", c.Target.pattern(), unknown)
	}
	if r.removed == 0 && !left {
		return hintError{fmt.Errorf("there is no check %s", c.Target.pattern()), "dmonitor checks lists the checks"}
	}
	return exitIf(left)
}

// means reports whether the command is about a check. A host's name is no pattern here.
func (r *removal) means(c events.Check) bool {
	return events.SameHost(c.Host, r.Target.check.Host) && (r.Target.all() || c.Test == r.Target.check.Test)
}

func (r *removal) report(what string) {
	verb := "Removed"
	r.removed++
	if r.DryRun {
		verb = "Would remove"
	}
	fmt.Fprintln(r.stdout, verb, what)
}

func (r *removal) stored() error {
	e, done, err := r.editor()
	if err != nil {
		return err
	}
	defer done()
	ctx, cancel := context.WithTimeout(r.ctx, 2*storeWait)
	defer cancel()
	all, err := e.List(ctx)
	for _, c := range slices.DeleteFunc(all, func(c store.Check) bool { return !r.means(c.Definition.Check) }) {
		if _, err = e.Delete(ctx, editor.Request{Who: r.admin(), Check: c.Definition.Check, DryRun: r.DryRun}); err != nil {
			break
		}
		r.report(c.Definition.Check.String() + ", which was made on the page or by the API")
	}
	if err != nil {
		return logGone(err)
	}
	return nil
}

func (r *removal) files() error {
	files, err := confdir.FilesOf(r.env.Config, r.Target.check)
	for _, file := range files {
		if !r.DryRun {
			if err := confdir.Remove(file); err != nil {
				return err
			}
		}
		r.report(file)
	}
	return err
}

// left says which of the checks a group or another source still defines, and reports whether there are any.
func (r *removal) left(all []events.Contribution) bool {
	var copies []source.Copy
	for _, d := range confdir.FromGroups(r.env.Config, r.Target.check.Host) {
		if r.means(d.Check) {
			copies = append(copies, source.CopyOf(d, events.Source{Kind: events.SourceNode, Name: r.env.Node}))
		}
	}
	copies = append(copies, source.CopiesElsewhere(all, r.env.Node, r.means)...)
	copies = slices.DeleteFunc(copies, func(c source.Copy) bool {
		wasRemoved := c.Source.Kind == events.SourcePage && !r.stopped
		return c.Off || wasRemoved
	})
	for _, c := range copies {
		fmt.Fprintf(r.stdout, "%s is still defined %s: %s\n", c.Check, c.Where(), c.HowToRemove(r.env.Config))
	}
	return len(copies) > 0
}
