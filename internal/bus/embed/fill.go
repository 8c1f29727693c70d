package embed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/owner"
	"github.com/dmonitor/dmonitor/internal/key"
)

// ErrNotEmpty is returned by Fill for a data folder that a node has used.
var ErrNotEmpty = errors.New("is not empty")

// fillDir is the store until it is complete.
const fillDir = "bus-restore.new"

// Fill creates the store of a node that runs alone, in an empty data folder, and calls fill with its server, which listens nowhere. The
// store gets its name only if fill returns nil. It belongs to the owner of the data folder.
func Fill(ctx context.Context, o Options, fill func(*Old) error) error {
	lock, err := lockData(o.Data)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := owner.Give(o.Data, lockFile); err != nil { // The node must be able to start, even if the rest fails.
		return err
	}
	entries, err := os.ReadDir(o.Data)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if !slices.Contains([]string{lockFile, fillDir, key.OwnFile, "lost+found"}, e.Name()) {
			return fmt.Errorf("the data folder %s %w: it has %s", o.Data, ErrNotEmpty, e.Name())
		}
	}
	half := filepath.Join(o.Data, fillDir)
	if err := os.RemoveAll(half); err != nil {
		return fmt.Errorf("remove what an interrupted attempt left: %w", err)
	}
	defer os.RemoveAll(half)
	store, err := o.openOld(ctx, half)
	if err != nil {
		return err
	}
	err = fill(store)
	store.Close()
	if err != nil {
		return err
	}
	if err := errors.Join(owner.Give(o.Data, fillDir), owner.Give(o.Data, key.OwnFile)); err != nil {
		return err
	}
	if err := os.Rename(half, filepath.Join(o.Data, singleDir)); err != nil {
		return fmt.Errorf("put the store in place: %w", err)
	}
	return syncDir(o.Data)
}
