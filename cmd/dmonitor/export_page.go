package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/services/statuspage"
)

type statusPageCmd struct {
	Name string `arg:"" optional:"" help:"The page's folder in status.d. Without it, each public page is written to DIR/NAME."`
	Out  string `required:"" placeholder:"DIR" help:"The folder for the files; it is created."`
}

// Help is shown under the command's flags.
func (statusPageCmd) Help() string {
	return "The nodes already serve each page of status.d at /status/NAME/. These files are for when all nodes are down.\n" +
		"Any web server or bucket can serve the files. Write them every minute: the page turns grey when it is ten minutes old.\n" +
		"A page that was exported earlier, and is private or gone, is removed from DIR. Other files stay.\n" +
		"A node that doesn't know the current state changes nothing, and the exit code is 3."
}

// exportWait leaves time to read 90 days of history.
const exportWait = 50 * time.Second

// Run exports status pages.
func (c statusPageCmd) Run(a *app) error {
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, exportWait)
	defer cancel()
	known, err := statuspage.Know(ctx, b)
	if err != nil {
		return logGone(err)
	}
	removed, removeErr := c.withdraw(a, &known)
	if removed && c.Name != "" {
		return removeErr
	}
	pages, err := statuspage.Current(ctx, b, known.Catalog, c.Name)
	switch {
	case errors.Is(err, statuspage.ErrUnknown):
		return logGone(err)
	case err != nil:
		return err
	case len(pages) == 0: // That is no error: the command that copies the folder must go on running, until the copy is empty, too.
		fmt.Fprintln(a.stdout, "There is no public status page. Describe one in status.d/NAME/page.")
	}
	for _, name := range slices.Sorted(maps.Keys(pages)) {
		dir := c.Out
		if c.Name == "" {
			dir = filepath.Join(dir, name)
		}
		if err := statuspage.Export(dir, pages[name]); err != nil {
			return err
		}
		fmt.Fprintf(a.stdout, "Wrote the page %s to %s.\n", name, dir)
	}
	return removeErr
}

// withdraw removes the earlier exports of pages that are private or gone, and reports whether there were any.
func (c statusPageCmd) withdraw(a *app, known *statuspage.Known) (removed bool, err error) {
	dirs := c.exports()
	for _, name := range slices.Sorted(maps.Keys(dirs)) {
		dir := dirs[name]
		switch standing := known.Standing(name); standing {
		case statuspage.Public:
		case statuspage.InDoubt:
			fmt.Fprintf(a.stderr, "The page %s stays in %s: its file may have a mistake, or isn't read yet. See dmonitor status.\n", name, dir)
		case statuspage.Private, statuspage.Gone:
			if failed := statuspage.Withdraw(dir); failed != nil {
				err = errors.Join(err, fmt.Errorf("remove the page %s, which is %s: %w", name, standing, failed))
				continue
			}
			if c.Name == "" {
				statuspage.RemoveIfEmpty(dir)
			}
			removed = true
			fmt.Fprintf(a.stdout, "Removed the page %s from %s, because it is %s.\n", name, dir, standing)
		}
	}
	return removed, err
}

// exports returns the folders that this command has written earlier, by the names of their pages.
func (c statusPageCmd) exports() map[string]string {
	dirs := map[string]string{}
	if c.Name != "" {
		dirs[c.Name] = c.Out
	} else {
		entries, _ := os.ReadDir(c.Out) // Before the first export, there is no such folder.
		for _, e := range entries {
			dirs[e.Name()] = filepath.Join(c.Out, e.Name())
		}
	}
	maps.DeleteFunc(dirs, func(name, dir string) bool { return !statuspage.IsExport(dir, name) })
	return dirs
}
