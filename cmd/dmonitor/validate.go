package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/validate"
	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type validateCmd struct {
	Dir  string `arg:"" optional:"" help:"Folder to check (default: DMONITOR_CONFIG, or /etc/dmonitor)."`
	User string `placeholder:"NAME" help:"User that the service runs as (default: the owner of its data, or the user in its unit)."`
	JSON bool   `name:"json" help:"Print as JSON."`

	NoPrograms bool `help:"Don't run the programs that list the hosts of groups."`
	Checkout   bool `help:"Check a folder by the rules of dmonitor apply, without a cluster; the default is then the current folder." xor:"run"`
	RunChecks  bool `name:"run" help:"Also run each check that only reads, once, from this machine, and name those that aren't up." xor:"run"`
	sinceFlag
}

func (validateCmd) Help() string {
	return "To check this node's folder, a git checkout, or what an edited copy of the folder would have done last month:\n\n" +
		"    dmonitor validate\n" +
		"    dmonitor validate . --checkout\n" +
		"    dmonitor validate /tmp/copy --since 30d"
}

func (c validateCmd) Run(a *app) error {
	e, err := a.env()
	if err != nil {
		return err
	}
	since, err := c.since()
	if err != nil {
		return err
	}
	if c.Checkout && !since.IsZero() {
		return hintError{
			fmt.Errorf("%w: --since needs the history in a cluster, and --checkout works without one", proc.ErrUsage),
			"to try a checkout: dmonitor apply " + cmp.Or(c.Dir, ".") + " --dry-run --since " + since.String(),
		}
	}
	if c.Checkout {
		return c.checkout(a, &e)
	}
	dir := cmp.Or(c.Dir, e.Config)
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return hintError{
			fmt.Errorf("%w: %s: no such folder", proc.ErrUsage, dir),
			"create it (mkdir -p " + filepath.Join(dir, "hosts.d") + "), or check another one: dmonitor validate DIR",
		}
	}
	o := validate.Options{Env: e, Dir: c.Dir, User: c.User, NoPrograms: c.NoPrograms, Ask: a.ask, Stderr: a.stderr}
	var v validate.Report
	if since.IsZero() {
		v, err = validate.Folder(a.ctx, o)
	} else {
		v, err = a.validateAndBacktest(o, since)
	}
	if err != nil {
		return err
	}
	if c.RunChecks {
		return c.runChecks(a, v, dir, &e)
	}
	if c.JSON {
		return printJSON(a.stdout, v, exitIf(!v.Valid))
	}
	return printValidation(a, v, dir, &e)
}

// printValidation prints the report on a node's folder, and returns the exit code if it has problems.
func printValidation(a *app, v validate.Report, dir string, e *proc.Env) error {
	for _, p := range v.Problems {
		if p.File != e.KeyFile && !strings.HasPrefix(p.File, proc.Prefix) { // which are no part of the folder
			p.File = filepath.Join(dir, p.File)
		}
		fmt.Fprintln(a.stderr, p)
	}
	if !v.Valid {
		fmt.Fprintf(a.stderr, "%s: %s\n", dir, events.Count(len(v.Problems), "problem"))
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil && !folder.Same(dir, e.Config) {
			fmt.Fprintf(a.stderr, "These are the rules for a node's folder. For those of dmonitor apply: dmonitor validate %s --checkout\n", dir)
		}
		return exitError(proc.ExitFailed)
	}
	fmt.Fprintf(a.stdout, "%s: valid: %s on %s, %s, %s", dir, events.Count(v.Checks, "check"), events.Count(v.Hosts, "host"),
		events.Count(v.Recipients, "recipient"), events.Count(v.Nodes, "node"))
	if v.Windows > 0 {
		fmt.Fprintf(a.stdout, ", %s (in %s unless a line names a time zone)", events.Count(v.Windows, "maintenance window"), cmp.Or(v.Zone, "UTC"))
	}
	fmt.Fprintln(a.stdout)
	if v.Changes != nil {
		printChanges(a.stdout, v.Changes)
	} else {
		fmt.Fprintf(a.stdout, "not compared with the configuration in force: %s\n", v.Uncompared)
	}
	fmt.Fprintf(a.stdout, "files checked as user %s (%s)\n", v.User, v.WhyUser)
	for _, r := range v.Rotas {
		printRota(a.stdout, r.Rota, r.From)
	}
	for _, note := range v.Notes {
		fmt.Fprintln(a.stdout, "note: "+note)
	}
	printBacktestOf(a.stdout, v)
	return nil
}

// copyDiffers reports whether it matters if the files are copied into the folder in use, or replace it.
func copyDiffers(v *validate.Changes) bool {
	if v.Copied == nil {
		return false
	}
	return !reflect.DeepEqual(v.Copied.Difference, v.Difference) || !slices.Equal(v.Copied.FileLines(), v.FileLines())
}

func printChanges(w io.Writer, v *validate.Changes) {
	if copyDiffers(v) {
		describeChanges(w, "copied into the folder in use, this changes", v.Source, *v.Copied, nil)
		describeChanges(w, "in place of that folder, it changes", v.Source, v.Changes, v.Waits)
	} else {
		describeChanges(w, "this changes", v.Source, v.Changes, v.Waits)
	}
	if !v.Empty() && !v.InForce {
		fmt.Fprintf(w, "  compared with %s\n", v.Source)
	}
	printConflicts(w, v)
}

// describeChanges counts the checks that change and names some, and lists the other files.
func describeChanges(w io.Writer, start, source string, c change.Changes, waits []events.GroupList) {
	switch {
	case c.Empty():
		fmt.Fprintf(w, "%s no check: same as %s\n", start, source)
	case c.Len() == 0:
		fmt.Fprintf(w, "%s no check, but %s:\n", start, events.Count(len(c.Files), "other file"))
	default:
		fmt.Fprintln(w, start, c.CheckLine())
	}
	for _, l := range waits {
		fmt.Fprintf(w, "  %s %s, or until you accept the list: dmonitor groups accept %s\n", confdir.ListOf(l), confdir.WhyWaits(l), l.Group)
	}
	for _, line := range c.FileLines() {
		fmt.Fprintln(w, "  "+line)
	}
}

// printConflicts begins with the files of this folder that don't count.
func printConflicts(w io.Writer, v *validate.Changes) {
	var lost, rest []change.Conflict
	for _, c := range v.Conflicts {
		if c.Other == v.As {
			lost = append(lost, c)
		} else {
			rest = append(rest, c)
		}
	}
	for i, c := range slices.Concat(lost, rest) {
		switch {
		case i == validate.MostListed:
			fmt.Fprintf(w, "and %s; to list them all: dmonitor validate --json\n", events.Count(len(v.Conflicts)-i, "more conflict"))
			return
		case i < len(lost):
			fmt.Fprintf(w, "conflict: %s: the copy in this folder is not in force: %s; %s\n", c.File, c.Text(), c.Remedy())
		default:
			fmt.Fprintf(w, "conflict: %s: %s; %s\n", c.File, c.Text(), c.Remedy())
		}
	}
}
