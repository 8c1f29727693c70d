package apply

import (
	"bytes"
	"io/fs"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/store/files"
)

// tree is files in memory, by path. Git keeps no modes, so each file has the one that a node wants for its kind.
type tree map[string]*entry

// entry is a file or a folder, and its fs.FileInfo.
type entry struct {
	name     string
	mode     fs.FileMode
	time     time.Time
	data     []byte
	children []fs.DirEntry
}

// treeOf returns some files with the folders above them. No path may be a file and a folder.
func treeOf(all []files.File) tree {
	t := tree{".": {name: ".", mode: fs.ModeDir | 0o755}}
	for _, f := range all {
		e := &entry{name: path.Base(f.Path), mode: 0o644, time: f.Time, data: f.Data}
		if files.HasSecret(f.Path, f.Data) {
			e.mode = 0o640
		}
		t.put(f.Path, e)
	}
	for _, e := range t {
		slices.SortFunc(e.children, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	}
	return t
}

func (t tree) put(name string, e *entry) {
	dir := path.Dir(name)
	if t[dir] == nil {
		parent := &entry{name: path.Base(dir), mode: fs.ModeDir | 0o755}
		if dir == confdir.SecretsDir {
			parent.mode = fs.ModeDir | 0o750
		}
		t.put(dir, parent)
	}
	t[name], t[dir].children = e, append(t[dir].children, fs.FileInfoToDirEntry(e))
}

func (t tree) find(op, name string) (*entry, error) {
	if e := t[name]; e != nil {
		return e, nil
	}
	return nil, &fs.PathError{Op: op, Path: name, Err: fs.ErrNotExist}
}

func (t tree) Open(name string) (fs.File, error) {
	e, err := t.find("open", name)
	if err != nil {
		return nil, err
	}
	return opened{bytes.NewReader(e.data), e}, nil
}

func (t tree) Stat(name string) (fs.FileInfo, error) {
	e, err := t.find("stat", name)
	if err != nil {
		return nil, err
	}
	return e, nil
}

func (t tree) ReadDir(name string) ([]fs.DirEntry, error) {
	e, err := t.find("readdir", name)
	switch {
	case err != nil:
		return nil, err
	case !e.IsDir():
		return nil, &fs.PathError{Op: "readdir", Path: name, Err: syscall.ENOTDIR}
	}
	return slices.Clone(e.children), nil
}

func (e *entry) Name() string       { return e.name }
func (e *entry) Size() int64        { return int64(len(e.data)) }
func (e *entry) Mode() fs.FileMode  { return e.mode }
func (e *entry) ModTime() time.Time { return e.time }
func (e *entry) IsDir() bool        { return e.mode.IsDir() }
func (*entry) Sys() any             { return nil }

type opened struct {
	*bytes.Reader
	info *entry
}

func (o opened) Stat() (fs.FileInfo, error) { return o.info, nil }
func (opened) Close() error                 { return nil }
