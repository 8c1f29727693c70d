package files

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os/user"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing/fstest"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// PluginsDir has a node's own programs.
const PluginsDir = "plugins"

// deepest is how many names a path has at most: hosts.d/HOST/TEST. A link may lead in a circle.
const deepest = 3

// Reader reads the slots of one folder at one moment.
type Reader struct {
	fsys    fs.FS
	secrets bool
	top     [Slots][]string // the paths at which each slot begins
	owners  map[[2]uint32]*Owner
}

// NewReader lists a folder. Without secrets, it omits the content of files that may have some. A missing folder has no files.
func NewReader(fsys fs.FS, secrets bool) (*Reader, error) {
	r := &Reader{fsys: fsys, secrets: secrets, owners: map[[2]uint32]*Owner{}}
	entries, err := fs.ReadDir(fsys, ".")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list the configuration folder: %w", err)
	}
	for _, e := range entries {
		r.top[SlotOf(e.Name())] = append(r.top[SlotOf(e.Name())], e.Name())
	}
	hosts, err := fs.ReadDir(fsys, confdir.HostsDir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
		return nil, fmt.Errorf("list the configuration folder: %w", err)
	}
	for _, e := range hosts {
		dir := path.Join(confdir.HostsDir, e.Name())
		r.top[SlotOf(dir)] = append(r.top[SlotOf(dir)], dir)
	}
	return r, nil
}

// Slot returns the files of a slot, sorted: those that dmonitor reads, valid or not, and the names of the programs in plugins.
func (r *Reader) Slot(slot int) (all []File) {
	for _, name := range r.top[slot] {
		all = r.walk(all, name)
	}
	Sort(all)
	return all
}

func (r *Reader) walk(all []File, name string) []File {
	top, _, _ := strings.Cut(name, "/")
	plugin := top == PluginsDir && !confdir.Ignored(path.Base(name))
	if !plugin && !confdir.Reads(name) || !utf8.ValidString(name) {
		return all
	}
	info, err := fs.Stat(r.fsys, name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return all
	case err != nil:
		return append(all, File{Path: name, Omitted: Unreadable})
	case !info.IsDir() && plugin:
		return append(all, File{Path: name, Omitted: Program})
	case !info.IsDir():
		return append(all, r.file(name, info))
	}
	var entries []fs.DirEntry
	if name != confdir.HostsDir && strings.Count(name, "/") < deepest-1 { // The hosts are in other slots.
		if entries, err = fs.ReadDir(r.fsys, name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return append(all, File{Path: name, Omitted: Unreadable})
		}
	}
	if !plugin {
		all = append(all, File{Path: name, Mode: info.Mode() & keptModes, Owner: r.owner(info)})
	}
	for _, e := range entries {
		all = r.walk(all, path.Join(name, e.Name()))
	}
	return all
}

func (r *Reader) file(name string, info fs.FileInfo) File {
	f := File{Path: name, Mode: info.Mode().Perm(), Time: info.ModTime().UTC(), Owner: r.owner(info)}
	most := int64(confdir.MaxFile)
	if isHostList(name) {
		most = confdir.MaxHostList
	}
	data, err := r.head(name, info, most+1)
	switch {
	case err != nil:
		f.Omitted = Unreadable
	case isHostList(name) && bytes.IndexByte(data, 0) >= 0 && f.Mode&0o111 != 0:
		f.Omitted = Program
	case int64(len(data)) > most:
		f.Omitted = TooLarge
	case isKey(name, data):
		f.Omitted = Key
	case !r.secrets && HasSecret(name, data):
		f.Omitted = Secret
	case len(data) > 0:
		f.Data = data
	}
	return f
}

// head returns the first bytes of a file. To open a named pipe would wait for a writer.
func (r *Reader) head(name string, info fs.FileInfo, most int64) ([]byte, error) {
	if !info.Mode().IsRegular() {
		return nil, fs.ErrInvalid
	}
	f, err := r.fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, most))
}

func (r *Reader) owner(info fs.FileInfo) *Owner {
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return nil
	}
	ids := [2]uint32{st.Uid, st.Gid}
	if r.owners[ids] == nil {
		o := &Owner{UID: int(st.Uid), GID: int(st.Gid)}
		if u, err := user.LookupId(strconv.Itoa(o.UID)); err == nil {
			o.User = u.Username
		}
		if g, err := user.LookupGroupId(strconv.Itoa(o.GID)); err == nil {
			o.Group = g.Name
		}
		r.owners[ids] = o
	}
	return r.owners[ids]
}

func isHostList(name string) bool {
	base := path.Base(name)
	return strings.HasPrefix(name, confdir.GroupsDir+"/") && (base == confdir.HostListFile || base == confdir.HostListJSON)
}

// isKey reports whether a file is a cluster key. DMONITOR_KEY_FILE may name any place.
func isKey(name string, data []byte) bool {
	if len(data) == 0 || strings.HasPrefix(name, confdir.HostsDir+"/") {
		return false
	}
	_, err := key.Parse(name, data)
	return err == nil
}

// keyInText matches the key of a sender, also in a comment.
var keyInText = regexp.MustCompile(`key: *["']?\w`)

// HasSecret reports whether a file is of a kind that has secrets. A recipient's file with a mistake may be that of a channel.
func HasSecret(name string, data []byte) bool {
	top, rest, _ := strings.Cut(name, "/")
	switch top {
	case confdir.HostsDir, confdir.OnCallDir, confdir.PeopleDir, confdir.RevokedDir, confdir.StatusDir, confdir.NodesFile, confdir.EditorsFile:
		return false
	case confdir.GroupsDir:
		return isHostList(name) && bytes.HasPrefix(data, []byte("#!")) // A script may log in somewhere.
	case confdir.InboundDir: // Here the file has mode 0, so a key in it is no mistake.
		return keyInText.Match(data) || confdir.InboundKey(fstest.MapFS{name: {Data: data}}, rest).Reveal() != "" || len(data) > 0 && hasMistake(name, data)
	case confdir.AlertDir:
		channel, _, ofChannel := strings.Cut(rest, "/")
		return len(data) > 0 && (ofChannel && channel != events.RotaChannel || hasMistake(name, data))
	default:
		return len(data) > 0
	}
}

// hasMistake reports whether dmonitor refuses a file.
func hasMistake(name string, data []byte) bool {
	_, problems := confdir.Read(fstest.MapFS{name: {Data: data}}, confdir.Defaults{})
	return slices.ContainsFunc(problems, func(p confdir.Problem) bool { return strings.HasPrefix(name+"/", p.File+"/") })
}
