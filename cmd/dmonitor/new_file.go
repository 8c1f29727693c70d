package main

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// newFileWait is how long a node may take to put a new file in force.
const newFileWait = 3 * time.Second

// isNewFile reports whether somebody has written a file in the configuration folder so recently that it may not be in force yet.
func isNewFile(e *proc.Env, path ...string) bool {
	info, err := os.Stat(filepath.Join(e.Config, filepath.Join(path...)))
	return err == nil && time.Since(info.ModTime()) < newFileWait
}

// awaitCatalog returns the merged configuration as soon as it is ready, or after newFileWait. So a script can write a file in one line,
// and use it in the next.
func (a *app) awaitCatalog(b *bus.Bus, isReady func(events.Catalog) bool) (events.Catalog, error) {
	for began, again := time.Now(), time.Tick(newFileWait/20); ; <-again {
		ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
		all, err := b.Contributions(ctx)
		cancel()
		if err != nil {
			return events.Catalog{}, logGone(err)
		}
		catalog := events.Merge(all)
		if isReady(catalog) || time.Since(began) > newFileWait {
			return catalog, nil
		}
	}
}
