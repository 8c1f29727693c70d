package files

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path"
	"strconv"
	"syscall"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

// Plan is what restoring some files into a folder would do.
type Plan struct {
	Dirs    []File // that are missing
	Write   []File // files that are missing or differ
	Same    []File // files that are there with the same content; they get their mode, owner and time
	Differ  []string
	Omitted []File // files that are missing, and whose content isn't stored
	// Nodes says that the folder has another nodes.txt. It always stays: an old list could split the cluster.
	Nodes bool
}

// PlanRestore compares sorted files with a folder, which may be missing.
func PlanRestore(fsys fs.FS, all []File) (p Plan, err error) {
	for _, f := range all {
		info, err := fs.Stat(fsys, f.Path)
		missing := errors.Is(err, fs.ErrNotExist)
		switch {
		case f.Omitted != "":
			if missing {
				p.Omitted = append(p.Omitted, f)
			}
		case err != nil && !missing:
			return p, err
		case missing && f.Mode.IsDir():
			p.Dirs = append(p.Dirs, f)
		case missing:
			p.Write = append(p.Write, f)
		case f.Mode.IsDir() != info.IsDir():
			return p, fmt.Errorf("%s is a file on one side and a folder on the other", Printable(f.Path))
		case f.Mode.IsDir():
		case hasContent(fsys, f, info):
			p.Same = append(p.Same, f)
		case f.Path == confdir.NodesFile:
			p.Nodes = true
		default:
			p.Write, p.Differ = append(p.Write, f), append(p.Differ, f.Path)
		}
	}
	return p, nil
}

func hasContent(fsys fs.FS, f File, info fs.FileInfo) bool {
	if !info.Mode().IsRegular() || info.Size() != int64(len(f.Data)) {
		return false
	}
	data, err := fs.ReadFile(fsys, f.Path)
	return err == nil && bytes.Equal(data, f.Data)
}

// syncEach is up to how many files are synced one by one. Above that, one sync of everything is much quicker.
const syncEach = 200

// Restore carries out a plan. No link leads it out of root. It first writes all files under hidden names, so a running node reads no half
// file, and a full disk replaces none. Only root can set owners; a file without one gets a group, if that isn't negative.
func Restore(root *os.Root, p Plan, group int) (err error) {
	w := writer{root: root, group: group, ids: map[Owner][2]int{}}
	for _, dir := range p.Dirs {
		if err := cmp.Or(root.MkdirAll(dir.Path, 0o755), w.settle(dir.Path, dir)); err != nil {
			return err
		}
	}
	defer func() {
		for i := 0; err != nil && i < len(p.Write); i++ {
			_ = root.Remove(hidden(p.Write[i].Path)) // It may not exist.
		}
	}()
	for _, f := range p.Write {
		if err := w.write(f, len(p.Write) <= syncEach); err != nil {
			return err
		}
	}
	if len(p.Write) > syncEach {
		syscall.Sync()
	}
	for _, f := range p.Write {
		if err := root.Rename(hidden(f.Path), f.Path); err != nil {
			return err
		}
	}
	for _, f := range p.Same {
		if err := w.settle(f.Path, f); err != nil && !errors.Is(err, fs.ErrPermission) { // Its content is right.
			return err
		}
	}
	return nil
}

func hidden(name string) string { return path.Join(path.Dir(name), "."+path.Base(name)+".new") }

type writer struct {
	root  *os.Root
	group int
	ids   map[Owner][2]int
}

func (w *writer) write(f File, sync bool) error {
	name := hidden(f.Path)
	if err := w.root.MkdirAll(path.Dir(name), 0o755); err != nil {
		return err
	}
	_ = w.root.Remove(name) // An interrupted attempt may have left it.
	out, err := w.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if _, err = out.Write(f.Data); err == nil && sync {
		err = out.Sync()
	}
	if err = errors.Join(err, out.Close()); err != nil {
		return err
	}
	return w.settle(name, f)
}

// settle gives a file the owner, the mode and the time of f. A check that may have a token is closed to others.
func (w *writer) settle(name string, f File) error {
	mode := confdir.ModeFor(f.Path, f.Data, f.Mode&^fs.ModeDir)
	if os.Geteuid() == 0 {
		ids := w.owner(f.Owner)
		if closed := mode != f.Mode&^fs.ModeDir; closed && w.group >= 0 { // The service may have read it as one of the others.
			ids[1] = w.group
			mode |= 0o040
		}
		// In a container, root may not have every number.
		if err := w.root.Chown(name, ids[0], ids[1]); err != nil && !errors.Is(err, syscall.EINVAL) {
			return err
		}
	}
	if err := w.root.Chmod(name, mode); err != nil || f.Time.IsZero() {
		return err
	}
	return w.root.Chtimes(name, f.Time, f.Time)
}

// owner returns the numbers that the names of an owner have on this machine, or else the stored ones.
func (w *writer) owner(o *Owner) [2]int {
	if o == nil {
		return [2]int{-1, w.group}
	}
	ids, ok := w.ids[*o]
	if !ok {
		ids = [2]int{o.UID, o.GID}
		if u, err := user.Lookup(o.User); err == nil {
			ids[0], _ = strconv.Atoi(u.Uid) // It is a number on all systems that dmonitor runs on.
		}
		if g, err := user.LookupGroup(o.Group); err == nil {
			ids[1], _ = strconv.Atoi(g.Gid)
		}
		w.ids[*o] = ids
	}
	return ids
}
