package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view/backup"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type backupCmd struct {
	Out string `short:"o" required:"" placeholder:"FILE" help:"Write the backup to this file, mode 0600. An older backup is replaced only after the new one was restored on trial."`
}

// Help is shown under the command's flags.
func (backupCmd) Help() string {
	return "Run it on any one node, while the cluster runs. The backup has outages, silences, statistics, the stored checks and the files of\n" +
		"the configuration, with their versions. It has neither your own plugins nor the key, which a restore needs. See docs/operations/backup.md.\n\n" +
		"    dmonitor backup -o /var/backups/dmonitor.backup"
}

// Run writes a backup.
func (c backupCmd) Run(a *app) error {
	if err := mayReplace(c.Out); err != nil {
		return hintError{err, "name a new file, or an older backup"}
	}
	b, e, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return err
	}
	defer closeBus(b)
	ring, err := e.LoadKey()
	if err != nil {
		return err
	}
	censor, err := backup.NewCensor(a.ctx, b)
	if err != nil {
		return fmt.Errorf("write the backup %s: %w", c.Out, logGone(err))
	}
	var info bus.BackupInfo
	err = replaceBackup(a.ctx, c.Out, ring, func(w io.Writer) (err error) {
		info, err = b.WriteBackup(a.ctx, w, bus.Secrecy{Ring: ring, Censor: censor})
		return err
	})
	if err != nil {
		return fmt.Errorf("write the backup %s: %w", c.Out, err)
	}
	fmt.Fprintf(a.stdout, "Wrote the backup %s: everything that was stored at %s. A trial restore has worked.\n", c.Out, moment(info.Time))
	fmt.Fprintf(a.stdout, "It has the files of the configuration; the secrets in it are still encrypted.\n")
	fmt.Fprintln(a.stdout, "Not included: your own plugins and each node's settings. Back them up separately.")
	if ring != nil {
		fmt.Fprintf(a.stdout, "A restore needs the key in %s. Keep a copy of that file, apart from the backup.\n", e.PathOf(ring))
	}
	if ring == nil && censor.Checks > 0 {
		fmt.Fprintln(a.stdout, "note: there is no key, so the headers, bodies and queries of checks are not encrypted")
	}
	if info.WithoutHour > 0 {
		fmt.Fprintf(a.stdout, "note: no node sent the statistics of the current hour for %s\n", events.Count(info.WithoutHour, "check"))
	}
	return nil
}

// backupError adds a hint to an error of bus.WriteBackup, if there is one.
func backupError(err error) error {
	_, ofFile := errors.AsType[*fs.PathError](err)
	switch {
	case errors.Is(err, bus.ErrNeedsKey):
		return hintError{err, "run the command as root on a node, without DMONITOR_BUS_CREDS"}
	case errors.Is(err, bus.ErrDamaged):
		return hintError{err, "no file was replaced; if it happens again, restart the nodes one after the other"}
	case ofFile:
		return err
	}
	return logGone(err)
}

// replaceBackup gives a name to the backup that write produces, but only after that was read back from the disk, and restored on trial.
func replaceBackup(ctx context.Context, name string, ring *key.Ring, write func(io.Writer) error) error {
	return folder.ReplaceWith(name, func(f *os.File) error {
		if err := write(f); err != nil {
			return backupError(err)
		}
		_, err := f.Seek(0, io.SeekStart)
		if err == nil {
			err = bus.TryBackup(ctx, f, filepath.Dir(f.Name()), ring, zerolog.Nop())
		}
		if err != nil {
			return hintError{fmt.Errorf("restore it on trial: %w", err), "no file was replaced; run the command again"}
		}
		return nil
	})
}

// mayReplace returns nil if a file is missing, empty or a backup. A mistyped name must not destroy a key or a device.
func mayReplace(name string) error {
	if name == "-" {
		return errors.New("a backup can't be written to standard output")
	}
	info, err := os.Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s exists and is not a regular file", name)
	}
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if info.Size() > 0 && !bus.IsBackup(f) {
		return fmt.Errorf("%s exists and is %w, so it was not replaced", name, bus.ErrNoBackup)
	}
	return nil
}

type restoreCmd struct {
	File  string `arg:"" help:"A file that \"dmonitor backup\" wrote."`
	Files bool   `help:"Also write the files of a single node into the configuration folder. That needs the cluster key."`
}

// Help is shown under the command's flags.
func (restoreCmd) Help() string {
	return "Put back the key first. Run it on one node, while dmonitor is stopped there. The data folder (DMONITOR_DATA) may have only own.key.\n" +
		"That node then starts alone, or as a new cluster with other nodes whose data folders are empty. See docs/operations/backup.md.\n" +
		"\"dmonitor setup NODE... --restore FILE --key-file FILE\" does all steps for a whole cluster."
}

// Run fills the data folder from a backup.
func (c restoreCmd) Run(a *app) error {
	e, err := a.env()
	if err != nil {
		return err
	}
	if info, err := os.Stat(c.File); err == nil && !info.Mode().IsRegular() {
		return hintError{fmt.Errorf("%s is not a regular file", c.File), "copy the backup to a file: it is checked first, and then read again"}
	}
	if c.Files {
		if err := needKeyForFiles(&e); err != nil {
			return fmt.Errorf("nothing was restored: %w", err)
		}
	}
	f, err := os.Open(c.File)
	if err != nil {
		return fmt.Errorf("read the backup: %w", err)
	}
	defer f.Close()
	log := e.Logger(a.stderr).Level(zerolog.WarnLevel)
	ring, err := e.LoadKey()
	if err != nil { // Without the key, some checks would be off.
		return fmt.Errorf("nothing was restored: %w", err)
	}
	r, err := bus.RestoreBackup(a.ctx, f, e.Data, ring, log)
	if err != nil {
		return restoreError(fmt.Errorf("restore %s: %w", c.File, err))
	}
	fmt.Fprintf(a.stdout, "Restored the backup of %s into %s.\n", moment(r.Time), e.Data)
	fmt.Fprintln(a.stdout, "The time since then counts as not monitored.")
	if r.Single != "" {
		fmt.Fprintf(a.stdout, "As a single node, it is called %s again, unless DMONITOR_NODE is set.\n", events.CleanText(r.Single, events.MaxNodeLen))
	}
	if r.Dropped > 0 {
		fmt.Fprintf(a.stdout, "Dropped %s that had not been sent.\n", events.Count(r.Dropped, "notification"))
	}
	if r.Key != "" && !ring.Accepts(r.Key) {
		keyPath, _ := e.KeyPath()
		fmt.Fprintf(a.stdout, "warning: checks with headers, a body or a query are off, because the key %s is missing.\n", events.Excerpt(r.Key))
		fmt.Fprintf(a.stdout, "If you have that key, put it into %s, move everything but %s out of the data folder, and restore again.\n", keyPath, key.OwnFile)
	}
	if err := c.finish(a, r.Single, e.Config); err != nil {
		return err
	}
	if len(r.Nodes) > 1 {
		fmt.Fprintf(a.stdout, "The backup has the configuration of %s. For a node that won't come back: dmonitor nodes forget NAME\n",
			events.CleanText(strings.Join(r.Nodes, ", "), events.MaxReason))
	}
	var contents backup.Contents
	if _, err = f.Seek(0, io.SeekStart); err == nil {
		contents, err = backup.Read(a.ctx, f, ring, log)
	}
	if err != nil {
		fmt.Fprintf(a.stdout, "note: the restore is complete, but dmonitor can't say which keys the backup needs, and which sources to apply again: %v\n", err)
		return nil
	}
	have := ring.IDs()
	printTodo(a.stdout, slices.Concat(contents.KeyAdvice(have), contents.ApplyAdvice(have), contents.RevokeAdvice(have),
		contents.FileAdvice(), contents.ListAdvice(), contents.ProberAdvice()))
	return nil
}

// needKeyForFiles returns an error unless the cluster key can be read. Otherwise the data would be restored, and the files not.
func needKeyForFiles(e *proc.Env) error {
	ring, err := keyForSources(e)
	if ring == nil && (err == nil || errors.Is(err, fs.ErrNotExist)) {
		keyPath, _ := e.KeyPath()
		return hintError{errors.New("--files needs the cluster key"), "put it back as " + keyPath + ", with mode 0600"}
	}
	return err
}

// finish restores the files if that is wanted, and says what is next. Single is the backup's only node; empty if it has several.
func (c restoreCmd) finish(a *app, single, config string) error {
	byHand := fmt.Sprintf("dmonitor config restore %s --from %s --to %s", cmp.Or(events.CleanText(single, events.MaxNodeLen), "NODE"), c.File, config)
	if !c.Files || single == "" {
		fmt.Fprintln(a.stdout, "next: put back the cluster key and nodes.txt, then start dmonitor. Other nodes need empty data folders.")
		fmt.Fprintln(a.stdout, "To get a node's files back: "+byHand)
	}
	if !c.Files {
		return nil
	}
	if single == "" {
		return errors.New("the data is restored, but no files: --files is for the backup of a single node")
	}
	if err := (configRestoreCmd{Source: single, To: config, From: c.File}).Run(a); err != nil {
		fmt.Fprintln(a.stdout, "The data is restored, but the files aren't. Correct the following, and run: "+byHand)
		return err
	}
	fmt.Fprintln(a.stdout, "next: start dmonitor")
	return nil
}

// printTodo prints what a command leaves to people.
func printTodo(w io.Writer, todo []string) {
	if len(todo) > 0 {
		fmt.Fprintln(w, "\nLeft to do:")
	}
	for _, line := range todo {
		fmt.Fprintln(w, "  - "+line)
	}
}

// restoreError adds a hint to an error, if there is one.
func restoreError(err error) error {
	switch {
	case errors.Is(err, bus.ErrDamaged), errors.Is(err, bus.ErrNoBackup):
		return hintError{err, "nothing was written; try another copy, or an older backup"}
	case errors.Is(err, bus.ErrNotEmpty), errors.Is(err, bus.ErrInUse):
		return hintError{err, "stop dmonitor, and move everything but " + key.OwnFile + " out of the data folder"}
	case errors.Is(err, fs.ErrPermission):
		return hintError{err, "run the command as root, or set DMONITOR_DATA"}
	default:
		return err
	}
}
