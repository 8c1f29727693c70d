package notifydesk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/confdir"
)

func writable(name string) bool { return unix.Access(name, unix.W_OK) == nil }

// canWrite reports whether this process may change an entry of the configuration folder, or create it.
func (d Desk) canWrite(name string) bool {
	if entry := filepath.Join(d.Config, name); exists(entry) {
		return writable(entry)
	}
	return writable(d.Config)
}

// CanAdd reports whether this process may create files in alert.d.
func (d Desk) CanAdd() bool { return d.canWrite(confdir.AlertDir) }

// create writes a file below alert.d. The file stays hidden until it is complete, and record has succeeded.
func (d Desk) create(file string, content []byte, record func() error) error {
	for _, dir := range []string{filepath.Join(d.Config, confdir.AlertDir), filepath.Dir(file)} {
		if exists(dir) {
			continue
		}
		if err := makeLikeParent(dir); err != nil {
			return err
		}
		defer removeIfEmpty(dir)
	}
	return folder.ReplaceWith(file, func(hidden *os.File) error { // It needs its group before the node sees it.
		_, err := hidden.Write(content)
		if err := errors.Join(err, d.letServiceRead(hidden, len(content) > 0)); err != nil {
			return err
		}
		if err := record(); err != nil {
			return err
		}
		if exists(file) {
			return fmt.Errorf("create %s: %w", file, os.ErrExist)
		}
		return nil
	})
}

// letServiceRead opens a file that only its owner can read as far as the service needs.
func (d Desk) letServiceRead(f *os.File, secret bool) error {
	if !secret {
		return f.Chmod(0o644)
	}
	if d.Service == nil || d.Service.UID == 0 || int(d.Service.UID) == os.Geteuid() {
		return nil
	}
	if err := f.Chown(-1, int(d.Service.Groups[0])); err != nil {
		return fmt.Errorf("let the user %s read the file: %w", d.Service.Name, err)
	}
	return f.Chmod(0o640)
}

// makeLikeParent creates a folder with the owner and the mode of the one above. So the web page can go on writing where root has added a file.
func makeLikeParent(dir string) error {
	parent, err := os.Stat(filepath.Dir(dir))
	if err != nil {
		return err
	}
	if err := os.Mkdir(dir, parent.Mode().Perm()); err != nil {
		return err
	}
	f, err := os.OpenFile(dir, os.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	if owner, ok := parent.Sys().(*syscall.Stat_t); ok {
		_ = f.Chown(-1, int(owner.Gid)) // Only members of the group may do this,
		_ = f.Chown(int(owner.Uid), -1) // and only root this.
	}
	return f.Chmod(parent.Mode()) // whatever the umask is
}

func removeIfEmpty(dir string) { _ = unix.Rmdir(dir) }
