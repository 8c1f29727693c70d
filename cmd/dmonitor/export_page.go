package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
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
		"A node that doesn't know the current state writes nothing, and the exit code is 3."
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
	pages, err := statuspage.Current(ctx, b, c.Name)
	switch {
	case errors.Is(err, statuspage.ErrUnknown):
		return logGone(err)
	case err != nil:
		return err
	case len(pages) == 0:
		return hintError{errors.New("there is no public status page"), "describe one in status.d/NAME/page"}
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
	return nil
}
