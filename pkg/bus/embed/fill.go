package embed

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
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
	if err := giveAway(o.Data, lockFile); err != nil { // The node must be able to start, even if the rest fails.
		return err
	}
	entries, err := os.ReadDir(o.Data)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if !slices.Contains([]string{lockFile, fillDir, "lost+found"}, e.Name()) {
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
	if err := giveAway(o.Data, fillDir); err != nil {
		return err
	}
	if err := os.Rename(half, filepath.Join(o.Data, singleDir)); err != nil {
		return fmt.Errorf("put the store in place: %w", err)
	}
	return syncDir(o.Data)
}

// giveAway gives a file or folder that root has created in the data folder to the owner of the data folder.
func giveAway(data, name string) error {
	info, err := os.Stat(data)
	if err != nil {
		return err
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok || os.Geteuid() != 0 {
		return nil
	}
	root, err := os.OpenRoot(data)
	if err != nil {
		return err
	}
	defer root.Close()
	return fs.WalkDir(root.FS(), name, func(path string, _ fs.DirEntry, err error) error {
		if err == nil {
			err = root.Lchown(path, int(owner.Uid), int(owner.Gid))
		}
		if errors.Is(err, fs.ErrNotExist) { // The server deletes purged messages in the background, even after it has stopped.
			return nil
		}
		return err
	})
}
