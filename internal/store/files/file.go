package files

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"io"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// File is a file or a folder. What a symbolic link leads to counts as a file in the link's place.
type File struct {
	Path    string      `json:"path"` // below the configuration folder, with slashes
	Mode    fs.FileMode `json:"mode"` // the permissions, and fs.ModeDir
	Time    time.Time   `json:"time,omitzero"`
	Owner   *Owner      `json:"owner,omitempty"` // nil: unknown
	Data    []byte      `json:"data,omitempty"`
	Omitted Omission    `json:"omitted,omitempty"` // why Data isn't stored
}

// Owner is the user and the group of a file. Another machine may have other numbers for the same names.
type Owner struct {
	UID   int    `json:"uid"`
	GID   int    `json:"gid"`
	User  string `json:"user,omitempty"`
	Group string `json:"group,omitempty"`
}

// Omission is why the cluster has only the name of a file.
type Omission string

// The reasons.
const (
	Program    Omission = "program"    // a plugin, or another compiled program
	Secret     Omission = "secret"     // there was no cluster key to encrypt it with
	Key        Omission = "key"        // a cluster key
	TooLarge   Omission = "large"      // dmonitor doesn't read it either
	Unreadable Omission = "unreadable" // the node couldn't read it
)

// The hosts are spread over hostSlots slots. The groups have one more, because their lists may be large, and so have all other files.
const (
	hostSlots  = 128
	groupsSlot = hostSlots
	restSlot   = hostSlots + 1

	// Slots is how many slots a folder has.
	Slots = hostSlots + 2
)

// SlotOf returns the slot that a file belongs to.
func SlotOf(path string) int {
	top, rest, _ := strings.Cut(path, "/")
	switch host, _, _ := strings.Cut(rest, "/"); {
	case top == confdir.HostsDir && host != "":
		return events.SlotOf(host, hostSlots)
	case top == confdir.GroupsDir:
		return groupsSlot
	default:
		return restSlot
	}
}

// Stamps has a number for each slot, which changes with any of its files.
type Stamps [Slots]uint64

var nameSeed = maphash.MakeSeed()

// StampsOf adds up what a watch has seen.
func StampsOf(s confdir.Stamps) (all Stamps) {
	for host, stamp := range s.Hosts {
		all[events.SlotOf(host, hostSlots)] += stamp + maphash.String(nameSeed, host) // A renamed folder keeps its stamp.
	}
	all[groupsSlot], all[restSlot] = s.Groups, s.Rest
	return all
}

// Sort sorts files by path, so a folder comes before its files.
func Sort(all []File) {
	slices.SortFunc(all, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
}

// Count returns how many of some entries are no folders.
func Count(all []File) (n int) {
	for i := range all {
		if !all[i].Mode.IsDir() {
			n++
		}
	}
	return n
}

// MaxSlot limits the files of one slot together, in bytes as Pack encodes them.
const MaxSlot = 256 << 20

// packers has idle gzip writers. Each takes 800 KB, and a folder is packed in many pieces.
var packers sync.Pool

// Pack returns sorted files as bytes. The same files give the same bytes.
func Pack(all []File) ([]byte, error) {
	text, err := json.Marshal(all)
	if err != nil {
		return nil, fmt.Errorf("pack files: %w", err)
	}
	if len(text) > MaxSlot {
		return nil, fmt.Errorf("pack files: %s and others take more than %d MiB", all[0].Path, MaxSlot>>20)
	}
	var out bytes.Buffer
	w, ok := packers.Get().(*gzip.Writer)
	if !ok {
		w = gzip.NewWriter(nil)
	}
	defer packers.Put(w)
	w.Reset(&out)
	_, _ = w.Write(text) // A buffer takes everything.
	_ = w.Close()
	return out.Bytes(), nil
}

// Unpack undoes Pack. It refuses paths that lead out of the folder.
func Unpack(data []byte) (all []File, err error) {
	r, err := gzip.NewReader(bytes.NewReader(data))
	var text []byte
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(r, MaxSlot))
	}
	if err == nil {
		err = json.Unmarshal(text, &all)
	}
	if err != nil {
		return nil, fmt.Errorf("unpack stored files: %w", err)
	}
	for i := range all {
		if !fs.ValidPath(all[i].Path) || all[i].Path == "." {
			return nil, fmt.Errorf("unpack stored files: %q is no path inside a folder", events.Excerpt(all[i].Path))
		}
		all[i].Mode &= keptModes
	}
	return all, nil
}

// keptModes are the bits of a mode that are stored. A folder with setgid gives new files its group.
const keptModes = fs.ModePerm | fs.ModeDir | fs.ModeSetgid
