package apply

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/store/files"
)

// Limits of a folder. A hundred thousand checks need about half of each.
const (
	mostEntries = 400_000  // files and folders, also those that are left out
	mostContent = 64 << 20 // bytes in the files that dmonitor reads
	mostIgnored = 100      // names in Folder.Ignored
	mostRefused = 20       // problems in Folder.Problems
)

// ErrTooLarge means that a folder or a tar file is beyond a limit.
var ErrTooLarge = errors.New("too large")

var errEntries = fmt.Errorf("%w: more than %d files and folders", ErrTooLarge, mostEntries)

// Folder is what somebody wants to apply.
type Folder struct {
	Ignored  []string         // the first files and folders that dmonitor doesn't read, sorted
	Problems confdir.Problems // what no applied folder may have; such a folder must not be sent

	files []files.File // sorted; only Path and Data. Git keeps no empty folders, so there are none.
}

// collector makes a Folder.
type collector struct {
	Folder
	ignored        map[string]bool
	entries, bytes int64
}

// ofOneNode says why a name in the top folder is refused, and what to do.
var ofOneNode = map[string]confdir.Problem{
	proc.KeyFile:        {Message: "the cluster key must not be in an applied folder", Remedy: changeKey},
	confdir.NodesFile:   {Message: "each node has its own list of nodes", Remedy: keepOnNodes},
	confdir.EditorsFile: {Message: "each node decides for itself what editors may do", Remedy: keepOnNodes},
}

const (
	keepOnNodes = "remove it from this folder, and keep it on the nodes"
	changeKey   = keepOnNodes + "; if it was ever in git, change the key"
)

// wants reports whether the content of a file or folder is needed. If not, it notes the name.
func (c *collector) wants(name string, isDir bool) (bool, error) {
	c.entries++
	if c.entries > mostEntries {
		return false, errEntries
	}
	top, _, _ := strings.Cut(name, "/")
	if p, ok := ofOneNode[top]; ok {
		c.refuse(top, p.Message, p.Remedy)
		return false, nil
	}
	if top == files.PluginsDir {
		if !isDir && !confdir.Ignored(path.Base(name)) {
			c.refuse(name, "an applied folder must not contain programs", "install it on each node, and remove it from this folder")
		}
		return isDir, nil
	}
	if confdir.Reads(name) {
		return true, nil
	}
	for dir := path.Dir(name); dir != "." && !confdir.Reads(dir); dir = path.Dir(dir) {
		name = dir
	}
	if c.ignored == nil {
		c.ignored = map[string]bool{}
	}
	c.ignored[name] = true
	return false, nil
}

func (c *collector) refuse(file, message, remedy string) {
	if p := (confdir.Problem{File: file, Message: message, Remedy: remedy}); len(c.Problems) < mostRefused && !slices.Contains(c.Problems, p) {
		c.Problems = append(c.Problems, p)
	}
}

// add reads a file of a known size.
func (c *collector) add(name string, size int64, r io.Reader) error {
	if size > mostContent-c.bytes {
		return fmt.Errorf("%w: the files have more than %d MiB together", ErrTooLarge, mostContent>>20)
	}
	data, err := io.ReadAll(io.LimitReader(r, size))
	if err != nil {
		return err
	}
	if _, err := key.Parse(name, data); err == nil && len(data) > 0 {
		c.refuse(name, "this is a cluster key, which must not be in an applied folder", changeKey)
		return nil
	}
	c.bytes, c.files = c.bytes+size, append(c.files, files.File{Path: name, Data: slices.Clone(data)}) // ReadAll leaves much room.
	return nil
}

func (c *collector) folder() Folder {
	files.Sort(c.files)
	for _, name := range confdir.HostPrograms(treeOf(c.files)) {
		c.refuse(name, "an applied folder must not contain programs", "let your CI job write the list into this file, or keep the group on a node")
	}
	ignored := slices.Sorted(maps.Keys(c.ignored))
	c.Ignored = ignored[:min(len(ignored), mostIgnored)]
	var others []files.File
	for _, name := range ignored {
		if !strings.Contains(name, "/") {
			others = append(others, files.File{Path: name})
		}
	}
	_, typos := confdir.Read(treeOf(others), confdir.Defaults{}) // such as host.d
	for _, p := range typos {
		c.refuse(p.File, p.Message, p.Remedy)
	}
	slices.SortStableFunc(c.Problems, func(a, b confdir.Problem) int { return strings.Compare(a.File, b.File) })
	return c.Folder
}

// Fate is what an apply does with a file.
type Fate int

// The fates.
const (
	Sent        Fate = iota
	Unread           // dmonitor doesn't read it
	StaysOnNode      // no applied folder may have it, as with the cluster key or a program
)

// FateOf returns what an apply would do with one file. The name must be a valid path.
func FateOf(name string, data []byte) Fate {
	var c collector
	wanted, _ := c.wants(name, false) // One file is within the limits.
	if !wanted && len(c.Problems) == 0 {
		return Unread
	}
	if !wanted || c.add(name, int64(len(data)), bytes.NewReader(data)) != nil || len(c.folder().Problems) > 0 {
		return StaysOnNode
	}
	return Sent
}
