package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// storeWait is how long a command waits for one reading or change of the stored checks. An election takes less.
const storeWait = 15 * time.Second

type exportCmd struct {
	To    string `required:"" placeholder:"DIR" help:"Write the files below DIR/hosts.d. DIR may be the configuration folder."`
	Prune bool   `help:"Also delete the stored copy of each check whose file is in force already."`
}

// Help is shown under the command's flags.
func (exportCmd) Help() string {
	return "It changes no file that exists. As soon as such a file is in the configuration folder of a node, it wins against the stored check.\n" +
		"Read the files first: a check in a file has none of the limits of an editor's."
}

// Run writes a file for each stored check.
func (c exportCmd) Run(a *app) error {
	e, done, err := a.editor()
	if err != nil {
		return err
	}
	defer done()
	ctx, cancel := context.WithTimeout(a.ctx, storeWait)
	defer cancel()
	all, err := e.List(ctx)
	if err != nil {
		return logGone(err)
	}
	if len(all) == 0 {
		fmt.Fprintln(a.stdout, "No checks are stored in the cluster: all come from files.")
		return nil
	}
	sources, err := a.contributions()
	if err != nil {
		return err
	}
	ofFiles := events.Merge(slices.DeleteFunc(sources, func(s events.Contribution) bool { return s.Node == events.StoreName })).Groups
	differs, stay := false, 0
	for _, check := range all {
		file := filepath.Join(c.To, confdir.FileOf(check.Definition))
		same, err := a.exportCheck(check, file)
		if err != nil {
			return fmt.Errorf("export %s: %w", check.Definition.Check, err)
		}
		pruned := false
		differs = differs || !same
		if check.Group != "" && !ofFiles.Has(check.Group, check.Definition.Host) {
			list := filepath.Join(c.To, confdir.GroupsDir, check.Group, confdir.HostListFile)
			fmt.Fprintf(a.stdout, "  the stored copy keeps its host in a group, and stays until %s has the host\n", list)
		} else if same && c.Prune {
			if pruned, err = a.prune(e, check); err != nil {
				return logGone(err)
			}
		}
		if !pruned {
			stay++
		}
	}
	if stay > 0 {
		fmt.Fprintf(a.stdout, "Still stored in the cluster: %s. When the files are in force on a node, run this command again with --prune.\n", events.Count(stay, "check"))
	}
	return exitIf(differs)
}

// exportCheck writes the file of a check, unless there is one. It reports whether the file says what is stored.
func (a *app) exportCheck(c store.Check, file string) (same bool, err error) {
	text := editor.Exported(c)
	old, err := os.ReadFile(file)
	switch {
	case err == nil && string(old) == text:
		fmt.Fprintln(a.stdout, "Unchanged:", file)
		return true, nil
	case err == nil:
		fmt.Fprintf(a.stdout, "Not written: %s exists, and differs from the stored check\n", file)
		return false, nil
	case !errors.Is(err, fs.ErrNotExist):
		return false, err
	}
	if err := confdir.WriteCheck(file, []byte(text)); err != nil {
		return false, err
	}
	fmt.Fprintln(a.stdout, "Wrote", file)
	return true, nil
}

// prune deletes a stored check if a file has taken its place, and reports whether it did.
func (a *app) prune(e *editor.Editor, c store.Check) (bool, error) {
	ctx, cancel := context.WithTimeout(a.ctx, storeWait)
	defer cancel()
	r := editor.Request{Who: a.admin(), Check: c.Definition.Check, Match: c.Revision}
	_, err := e.Get(ctx, r.Who, r.Check)
	file := editor.FileIn(err)
	if file == nil {
		return false, err
	}
	if _, err := e.Delete(ctx, r); err != nil {
		return false, err
	}
	fmt.Fprintf(a.stdout, "  deleted the stored copy: the file on %s is in force\n", file.Node)
	return true, nil
}

// editor connects to the stored checks. Only a node may: their files may have secrets.
func (a *app) editor() (e *editor.Editor, done func(), err error) {
	b, env, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return nil, nil, err
	}
	if env.BusCreds != "" {
		closeBus(b)
		return nil, nil, hintError{errors.New("credentials don't reach the stored checks"), "run the command as root on a node, without DMONITOR_BUS_CREDS; or use the API"}
	}
	return editor.New(editor.Options{Bus: b, Node: env.Node, Config: env.Config, Defaults: env.Defaults()}), func() { closeBus(b) }, nil
}

// admin returns the person who runs a command with the rights of a node.
func (a *app) admin() access.Person { return access.Person{Name: a.person(), Role: access.Editor} }
