// Package owner keeps a data folder usable for dmonitor's user after root has written to it.
package owner

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
)

// Give gives a file or folder that root has created in the data folder to the owner of the data folder.
func Give(data, name string) error {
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
