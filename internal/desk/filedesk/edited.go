package filedesk

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/store/files"
)

// edited is a folder on the disk as it would be after one change. Nothing changes before write is called.
type edited struct {
	dir   string
	name  string       // of the file that changes; empty: none
	saved fstest.MapFS // has that file; nil: it is deleted
	gone  string       // the deleted file, or the highest folder that has nothing else
}

func unchanged(dir string) edited { return edited{dir: dir} }

// with returns a folder with a new content of a file. The file keeps its mode, unless that is too open for a secret in it.
func with(dir, name string, data []byte, mode fs.FileMode, now time.Time) edited {
	mode = confdir.ModeFor(name, data, cmp.Or(mode, 0o644))
	if files.HasSecret(name, data) {
		mode &= 0o640
	}
	return edited{dir: dir, name: name, saved: fstest.MapFS{name: {Data: data, Mode: mode, ModTime: now}}}
}

// without returns a folder without a file. The folders above it go, too, if they become empty: the node would take that for a lost disk.
func without(dir, name string) edited {
	gone := name
	for parent := path.Dir(gone); parent != "."; parent = path.Dir(gone) {
		if entries, _ := os.ReadDir(filepath.Join(dir, parent)); len(entries) != 1 {
			break
		}
		gone = parent
	}
	return edited{dir: dir, name: name, gone: gone}
}

// write changes the disk.
func (e edited) write() error {
	file := filepath.Join(e.dir, e.name)
	if f := e.saved[e.name]; f != nil {
		if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
			return err
		}
		return folder.ReplaceSetting(file, f.Data, f.Mode)
	}
	if err := os.Remove(file); err != nil {
		return err
	}
	for dir := path.Dir(e.name); e.isGone(dir); dir = path.Dir(dir) {
		_ = os.Remove(filepath.Join(e.dir, dir)) // It may be a mount, or have a new file.
	}
	return nil
}

func (e edited) isGone(name string) bool {
	return e.gone != "" && strings.HasPrefix(name+"/", e.gone+"/")
}

// having returns the file system that has a name after the change.
func (e edited) having(name string) fs.FS {
	leadsToFile := e.saved != nil && strings.HasPrefix(e.name, name+"/")
	isNewFolder := leadsToFile && !exists(filepath.Join(e.dir, name))
	if name == e.name || e.isGone(name) || isNewFolder {
		return e.saved
	}
	return os.DirFS(e.dir)
}

// Open implements fs.FS. Read a folder with ReadDir.
func (e edited) Open(name string) (fs.File, error) { return e.having(name).Open(name) }

// Stat implements fs.StatFS.
func (e edited) Stat(name string) (fs.FileInfo, error) { return fs.Stat(e.having(name), name) }

// ReadDir implements fs.ReadDirFS.
func (e edited) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(e.having(name), name)
	saved, _ := e.saved.ReadDir(name) // Most folders don't lead to the file.
	entries = slices.DeleteFunc(entries, func(old fs.DirEntry) bool {
		isReplaced := len(saved) > 0 && old.Name() == saved[0].Name()
		return isReplaced || e.isGone(path.Join(name, old.Name()))
	})
	return append(entries, saved...), err // Package confdir sorts them.
}
