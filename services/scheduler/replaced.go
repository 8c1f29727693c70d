package scheduler

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What the bus has under this node's name may be from another folder: the node was replaced, or its folder was lost. Package source
// decides what must stay of it.

// isLost reports whether the directory is missing, or has been emptied as a whole.
func (c *contributor) isLost(before, now confdir.Snapshot, problems confdir.Problems) bool {
	return source.Lost(before, now, problems, func(name string) bool {
		_, err := os.Lstat(filepath.Join(c.dir, name))
		return err == nil
	})
}

// noteLoss is isLost for the watch, which then keeps nothing of the old directory. The readings from now on say so. The watch keeps nothing
// of an emptied folder in the directory either: the other sources decide what stays of that.
func (c *contributor) noteLoss(before, now confdir.Snapshot, problems confdir.Problems) bool {
	if c.isLost(before, now, problems) {
		c.files.losses.Add(1)
		return true
	}
	if len(now.Blank) == 0 || len(confdir.Vanished(before, now)) == 0 {
		return false
	}
	c.files.suspend()
	return true
}

// lineage is how the directory is related to what the bus has from this node.
type lineage int

const (
	continued     lineage = iota // it is the same directory, so what it lacks was removed
	partlyEmptied                // likewise, except for folders in it that have become empty, and of which other sources have files
	emptied                      // it is the same directory, and it has become empty
	unrelated                    // it is another directory, or it is missing, or the bus has nothing
)

// predecessor returns what the bus has from this node, under its present name or a former one; nil if there is nothing.
func (c *contributor) predecessor(ctx context.Context) (*events.Contribution, lineage, error) {
	last := cmp.Or(c.stored, c.inherited)
	if last == nil || !c.adopted && !c.identity.Published(last) {
		return last, unrelated, nil
	}
	// The watch misses a loss while this node is down, and one that began with an emptied folder.
	before := confdir.Stored(*last)
	isLost := c.want.losses != c.handled || c.isLost(before, c.want.Snapshot, c.want.Problems)
	switch {
	case isLost && slices.ContainsFunc(c.want.Problems, confdir.Problem.Missing):
		return last, unrelated, nil
	case isLost:
		return last, emptied, nil
	case len(c.want.Blank) == 0:
		return last, continued, nil
	}
	vanished := confdir.Vanished(before, c.want.Snapshot)
	if len(vanished) == 0 {
		return last, continued, nil
	}
	all, err := c.store.Sources(ctx)
	if err == nil && source.Shares(*last, vanished, all) {
		return last, partlyEmptied, nil
	}
	return last, continued, err
}

// setAside keeps what the directory has lost of a contribution in force as an old source, unless nothing would be lost without it.
func (c *contributor) setAside(ctx context.Context, last, next events.Contribution, how lineage) (err error) {
	if how == partlyEmptied {
		last, err = source.Within(last, confdir.Vanished(confdir.Stored(last), c.want.Snapshot), c.secrets)
		if err != nil {
			return err
		}
	}
	needed := source.Needed(last, next)
	if needed && how != unrelated {
		all, err := c.store.Sources(ctx)
		if err != nil {
			return err
		}
		last, needed = source.Emptied(last, next, all)
	}
	if !needed {
		return nil
	}
	name, err := c.store.SetAside(ctx, last, time.Now())
	if err == nil {
		c.log.Warn().Msgf("%s lacks files that %s had; they stay in force as the source %s", c.dir, last.Node, name)
	}
	return err
}

// vanishedFolders returns the folders that are empty, and whose former content stays in force.
func (c *contributor) vanishedFolders() (all []string) {
	for _, p := range slices.Concat(c.want.Problems, c.vanished) {
		if slices.Contains(c.want.Blank, p.File) {
			all = append(all, p.File)
		}
	}
	return all
}
