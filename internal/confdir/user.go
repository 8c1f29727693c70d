package confdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"
)

// User is a user of this host. Its rights to read files can be determined without being that user.
type User struct {
	Name   string
	UID    uint32
	Groups []uint32
}

// Rights to a file, as in the last three bits of its mode.
const (
	mayRead   = 4
	mayEnter  = 1
	maxParent = 64 // how many parent folders are checked
)

// may reports whether a file's mode gives the user these rights. If the file has an access control list, that isn't known
// here, and it reports true.
func (u User) may(file string, info fs.FileInfo, rights uint32) bool {
	s, ok := info.Sys().(*syscall.Stat_t)
	if !ok || u.UID == 0 || hasACL(file) {
		return true
	}
	mode := uint32(info.Mode().Perm())
	switch {
	case s.Uid == u.UID:
		mode >>= 6
	case slices.Contains(u.Groups, s.Gid):
		mode >>= 3
	}
	return mode&rights == rights
}

// CanRead returns nil if the user may read a file or folder, and enter all folders above it. Otherwise the error wraps
// fs.ErrPermission and names what is in the way.
func (u User) CanRead(file string) error { return u.can(file, mayRead, "read") }

func (u User) can(file string, rights uint32, verb string) error {
	file, err := filepath.Abs(file)
	if err != nil {
		return err
	}
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	if info.IsDir() {
		rights |= mayEnter
	}
	if !u.may(file, info, rights) {
		return fmt.Errorf("user %s can't %s %s (mode %04o): %w", u.Name, verb, file, info.Mode().Perm(), fs.ErrPermission)
	}
	return u.CanEnter(filepath.Dir(file))
}

// CanEnter returns nil if the user may enter a folder and all above it.
func (u User) CanEnter(dir string) error {
	for range maxParent {
		if info, err := os.Stat(dir); err == nil && !u.may(dir, info, mayEnter) {
			return fmt.Errorf("user %s can't enter %s (mode %04o): %w", u.Name, dir, info.Mode().Perm(), fs.ErrPermission)
		}
		up := filepath.Dir(dir)
		if up == dir {
			break
		}
		dir = up
	}
	return nil
}

// FS returns a folder as the user sees it: reading fails with fs.ErrPermission if the user may not read a file, whoever runs
// this process.
func (u User) FS(dir string) fs.FS { return userFS{u, dir, os.DirFS(dir)} }

type userFS struct {
	user User
	dir  string
	fsys fs.FS
}

// errNotYou means that the user may read a file, but the one who runs this process may not.
var errNotYou = errors.New("you may not read it, though dmonitor may")

func (f userFS) check(op, name string, rights uint32) error {
	denied := &fs.PathError{Op: op, Path: name, Err: fs.ErrPermission}
	for dir := path.Dir(name); name != "."; dir = path.Dir(dir) {
		if info, err := fs.Stat(f.fsys, dir); err == nil && !f.user.may(filepath.Join(f.dir, dir), info, mayEnter) {
			return denied
		}
		if dir == "." {
			break
		}
	}
	if rights == 0 {
		return nil
	}
	info, err := fs.Stat(f.fsys, name)
	if err == nil && !f.user.may(filepath.Join(f.dir, name), info, rights) {
		return denied
	}
	return nil
}

// allowed replaces a refusal that doesn't concern the user by errNotYou.
func allowed(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return errNotYou
	}
	return err
}

func (f userFS) Open(name string) (fs.File, error) {
	if err := f.check("open", name, mayRead); err != nil {
		return nil, err
	}
	file, err := f.fsys.Open(name)
	return file, allowed(err)
}

func (f userFS) Stat(name string) (fs.FileInfo, error) {
	if err := f.check("stat", name, 0); err != nil {
		return nil, err
	}
	info, err := fs.Stat(f.fsys, name)
	return info, allowed(err)
}

func (f userFS) ReadDir(name string) ([]fs.DirEntry, error) {
	if err := f.check("open", name, mayRead); err != nil {
		return nil, err
	}
	entries, err := fs.ReadDir(f.fsys, name)
	return entries, allowed(err)
}

func (f userFS) Lstat(name string) (fs.FileInfo, error) { return fs.Lstat(f.fsys, name) }

func (f userFS) ReadLink(name string) (string, error) { return fs.ReadLink(f.fsys, name) }
