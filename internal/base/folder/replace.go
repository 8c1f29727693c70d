// Package folder writes small files: those that dmonitor has in its data folder beside the bus's own store, and those that
// commands write into the configuration folder.
//
// A file always has its old content or its new one, whatever happens in between, even if the power fails. When a function
// returns nil, the file has the new one. The bus has locked the data folder, so no other process writes there. Two goroutines
// must not replace the same file at the same time.
package folder

import (
	"errors"
	"os"
	"path/filepath"
)

// Replace writes a file, in place of an existing one with that name. Only this user can read it. If that fails, for example on
// a full disk, the old file stays, and the failed attempt takes no room. The error is os.ErrNotExist if the folder is missing.
func Replace(name string, data []byte) error {
	return replace(name, name+".new", data, 0o600)
}

// ReplaceSetting is Replace for a file of the configuration folder, which others may have to read. Until the file is complete
// it has a hidden name, which readers of that folder ignore.
func ReplaceSetting(name string, data []byte, mode os.FileMode) error {
	next := filepath.Join(filepath.Dir(name), "."+filepath.Base(name)+".new")
	if err := os.Remove(next); err != nil && !errors.Is(err, os.ErrNotExist) { // It might have another mode.
		return err
	}
	return replace(name, next, data, mode)
}

// Create writes a file that does not exist yet; if it does, the error is os.ErrExist. If that fails, nothing is left: half a
// secret is of no use.
func Create(name string, data []byte, mode os.FileMode) error {
	if err := write(name, os.O_EXCL, data, mode); err != nil {
		return err
	}
	return syncNames(name)
}

func replace(name, next string, data []byte, mode os.FileMode) error {
	if err := write(next, os.O_TRUNC, data, mode); err != nil {
		return err
	}
	if err := os.Rename(next, name); err != nil {
		_ = os.Remove(next) // If that fails too, the next attempt writes over it.
		return err
	}
	return syncNames(name)
}

// write writes a whole file and syncs it to the disk, or removes what was written.
func write(name string, flag int, data []byte, mode os.FileMode) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|flag, mode)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		_ = os.Remove(name) // The caller gets the first error.
	}
	return err
}

// syncNames makes a file's name durable. The name is stored in the folder.
func syncNames(name string) error {
	dir, err := os.Open(filepath.Dir(name))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
