package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup"
	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/owner"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type configRestoreCmd struct {
	Source  string `arg:"" help:"A name from \"dmonitor config list\"."`
	To      string `required:"" placeholder:"DIR" help:"Write the files into this folder, such as /etc/dmonitor."`
	Version int    `placeholder:"N" help:"A version from \"dmonitor config log\" (default: the newest)."`
	Force   bool   `help:"Replace files that differ."`
	fromFlag
}

// Help is shown under the command's flags.
func (configRestoreCmd) Help() string {
	return "It needs the cluster key. The files get their modes and times and, if root runs it, their owners. It removes no file, and\n" +
		"never replaces nodes.txt. It lists what the cluster doesn't store, such as your own plugins."
}

// Run writes the files.
func (c configRestoreCmd) Run(a *app) error {
	return c.read(a, true, func(ctx context.Context, s storedFiles) error {
		e, err := s.find(c.Source)
		if err != nil {
			return err
		}
		v, all, err := s.files(ctx, e, c.Version)
		if err != nil {
			return err
		}
		plan, err := c.write(all)
		if err != nil {
			return err
		}
		fmt.Fprintf(a.stdout, "Restored %s, %s, into %s: wrote %s", e.Name, versionText(v), c.To, events.Count(len(plan.Write), "file"))
		if len(plan.Same) > 0 {
			fmt.Fprintf(a.stdout, "; the folder had %d already", len(plan.Same))
		}
		fmt.Fprintln(a.stdout, ".")
		if setup.IsCaller(a.environ) {
			plan.Nodes = false // Setup has just written that list, so it needs no note.
		}
		printUnrestored(a.stdout, plan)
		if c.Version == 0 && e.Published != nil {
			printFiles(a.stdout, "These files are in force, but this version lacks them or their last edit (try an earlier one: dmonitor config log "+e.Name+")",
				source.Gaps(e.Published, all))
		}
		if folder.Same(c.To, s.dir) {
			printFiles(a.stdout, "Another source has a newer copy of these files, which wins; touch a file to put it in force",
				source.Outdated(plan.Write, s.Published(e.Name)))
		}
		if c.Version != 0 && c.Version != e.History.Newest().Number {
			fmt.Fprintf(a.stdout, "note: files that came after this version aren't removed; dmonitor config diff %s --version %d lists them\n", e.Name, v.Number)
		}
		for _, other := range s.Published() {
			if other.Source.Kind == events.SourceOld && other.Source.By == e.Name {
				fmt.Fprintf(a.stdout, "note: the files that %s has lost are in the source %s\n", e.Name, other.Name())
			}
		}
		return nil
	})
}

// write writes files into the folder, or none of them if one differs and may not be replaced.
func (c configRestoreCmd) write(all []files.File) (plan files.Plan, err error) {
	fail := func(err error) (files.Plan, error) {
		err = fmt.Errorf("restore into %s: %w", c.To, err)
		if errors.Is(err, fs.ErrPermission) {
			return plan, hintError{err, "run the command as root, or choose another folder"}
		}
		return plan, hintError{err, "correct that, or restore into an empty folder and copy the files with cp -a"}
	}
	if err := os.MkdirAll(c.To, 0o755); err != nil {
		return fail(err)
	}
	root, err := os.OpenRoot(c.To)
	if err != nil {
		return fail(err)
	}
	defer root.Close()
	if plan, err = files.PlanRestore(root.FS(), all); err != nil {
		return fail(err)
	}
	if len(plan.Differ) > 0 && !c.Force {
		var list strings.Builder
		printFiles(&list, "nothing was written, because "+c.To+" has other content in these files", plan.Differ)
		return plan, hintError{errors.New(strings.TrimSpace(list.String())), "to replace them, add --force; to compare them, restore into an empty folder"}
	}
	if err := files.Restore(root, plan, owner.ServiceGroup()); err != nil {
		return fail(err)
	}
	return plan, nil
}

// omissions says why the cluster can't bring a file back.
var omissions = []struct {
	why  files.Omission
	text string
}{
	{files.Program, "The cluster stores no programs. Install these again"},
	{files.Secret, "These files may have secrets, which aren't stored without a cluster key. Write them again"},
	{files.Key, "The cluster key is never stored. Copy it from another node"},
	{files.TooLarge, "These files were too large to be read or stored"},
	{files.Unreadable, "The node couldn't read these files; an earlier version may have them"},
}

func printUnrestored(w io.Writer, plan files.Plan) {
	for _, o := range omissions {
		var names []string
		for _, f := range plan.Omitted {
			if f.Omitted == o.why {
				names = append(names, f.Path)
			}
		}
		printFiles(w, o.text, names)
	}
	if plan.Nodes {
		fmt.Fprintf(w, "note: the folder has another %s, which stays\n", confdir.NodesFile)
	}
	if os.Geteuid() != 0 {
		fmt.Fprintln(w, "note: the files belong to you; only root can give them their owners")
	}
}

// mostFiles is how many names of files one list has.
const mostFiles = 50

func printFiles(w io.Writer, title string, names []string) {
	if len(names) > 0 {
		fmt.Fprintln(w, title+":")
	}
	for _, name := range names[:min(len(names), mostFiles)] {
		fmt.Fprintln(w, "  "+files.Printable(name))
	}
	if len(names) > mostFiles {
		fmt.Fprintf(w, "  and %d more\n", len(names)-mostFiles)
	}
}
