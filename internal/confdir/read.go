package confdir

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MaxFile is the largest file in bytes that is read. A note has at most 8 KiB, so no honest file is larger.
const MaxFile = 64 << 10

// maxPerFile limits the problems that are reported for one file: a wrong file copied here would otherwise fill the log.
const maxPerFile = 20

// Read reads the directory. It returns the problems in the order of their files; a file with a problem contributes nothing.
// A directory without hosts.d, alert.d, revoked.d or nodes.txt is valid; a missing directory is a problem of ".".
func Read(fsys fs.FS, d Defaults) (Snapshot, Problems) {
	r := &reader{fsys: fsys, defaults: d}
	if r.isDir(".", false) {
		r.topNames()
		r.recipients()
		r.rotas()
		r.revoked()
		r.secrets()
		r.people()
		r.provider()
		r.cluster()
		r.inbound()
		r.hosts()
		r.groups()
		r.pages()
		r.nodes()
		r.editors()
	}
	events.ShareTexts(r.snapshot.Checks)
	r.snapshot.expand(r.problems.unsure(nil))
	r.snapshot.sort()
	sortProblems(r.problems)
	return r.snapshot, r.problems
}

func sortProblems(all Problems) {
	slices.SortStableFunc(all, func(a, b Problem) int { return cmp.Or(strings.Compare(a.File, b.File), a.Line-b.Line) })
}

type reader struct {
	fsys     fs.FS
	defaults Defaults
	snapshot Snapshot
	problems Problems
}

func (r *reader) report(file, message, remedy string) {
	r.problems = append(r.problems, Problem{File: file, Message: message, Remedy: remedy})
}

// topNames reports names that look like typing errors: nothing would read a "host.d".
func (r *reader) topNames() {
	for _, name := range r.list(".") {
		if slices.Contains(topNames, name) {
			continue
		}
		if meant := Nearest(name, topNames); meant != "" {
			r.report(name, "not read", "did you mean "+meant+"?")
		}
	}
}

// Unread returns the names at the top of the directory that Read doesn't read, sorted. Hidden files and editors' copies are left out.
func Unread(fsys fs.FS) []string {
	return slices.DeleteFunc((&reader{fsys: fsys}).list("."), func(name string) bool { return slices.Contains(topNames, name) })
}

func (r *reader) hosts() {
	if !r.isDir(HostsDir, true) {
		return
	}
	// Mostly, reading a small file means waiting for the system. So all processors read, each some of the folders.
	names := r.list(HostsDir)
	parts := make([]reader, runtime.NumCPU())
	var all sync.WaitGroup
	for i := range parts {
		parts[i] = reader{fsys: r.fsys, defaults: r.defaults}
		all.Go(func() {
			for _, host := range names[len(names)*i/len(parts) : len(names)*(i+1)/len(parts)] {
				parts[i].hostDir(host)
			}
		})
	}
	all.Wait()
	checks := 0
	for _, p := range parts {
		checks += len(p.snapshot.Checks)
	}
	r.snapshot.Checks = make([]events.Definition, 0, checks)
	for _, p := range parts {
		r.problems = append(r.problems, p.problems...)
		r.snapshot.Checks = append(r.snapshot.Checks, p.snapshot.Checks...)
		r.snapshot.Hosts = append(r.snapshot.Hosts, p.snapshot.Hosts...)
		r.snapshot.Off = append(r.snapshot.Off, p.snapshot.Off...)
	}
}

func (r *reader) hostDir(host string) {
	dir := path.Join(HostsDir, host)
	if p := hostNameProblem(host); p != nil {
		r.problems = append(r.problems, *p)
	} else if r.isDir(dir, true) {
		r.host(host, r.list(dir))
	}
}

func (r *reader) check(c events.Check) {
	file := path.Join(HostsDir, c.Host, c.Test)
	if p := testNameProblem(file, c.Test); p != nil {
		r.problems = append(r.problems, *p)
		return
	}
	data, edited, ok := r.read(file)
	if !ok {
		return
	}
	p := newCheckParser(file, data, c, r.defaults, edited)
	r.problems = append(r.problems, p.problems...)
	switch {
	case len(p.problems) > 0:
	case p.off:
		r.snapshot.Off = append(r.snapshot.Off, beat.WhilePaused(p.def.Run, edited))
	default:
		r.snapshot.Checks = append(r.snapshot.Checks, p.def)
	}
}

func (r *reader) recipients() {
	if !r.isDir(AlertDir, true) {
		return
	}
	seen := map[string]string{}
	for _, name := range r.list(AlertDir) {
		if info, err := fs.Stat(r.fsys, path.Join(AlertDir, name)); err == nil && info.IsDir() && !strings.Contains(name, "@") {
			r.channel(name, seen)
			continue
		}
		if err := events.ValidateRecipient(name); err != nil {
			r.report(path.Join(AlertDir, name), err.Error(), "")
			continue
		}
		r.recipient(name, seen)
	}
}

// recipient reads the file of one recipient. Seen has those that were read before.
func (r *reader) recipient(name string, seen map[string]string) {
	file := recipientFile(name)
	data, edited, ok := r.read(file)
	if !ok {
		return
	}
	// Mail servers treat the two as one, and nobody wants every notification twice.
	if first, twice := seen[strings.ToLower(name)]; twice {
		r.report(file, "the same recipient as "+first, "keep one of the two")
		return
	}
	seen[strings.ToLower(name)] = name
	var rec events.Recipient
	var settings events.ChannelSettings
	var problems Problems
	if channel, _ := events.ChannelOf(name); channel == "" || channel == events.RotaChannel {
		rec, problems = parseRecipient(file, data, name, r.defaults.Zone, edited)
	} else {
		rec, settings, problems = parseChannelRecipient(file, data, r.mode(file), name, r.defaults.Zone, edited)
	}
	r.problems = append(r.problems, problems...)
	if len(problems) > 0 {
		return
	}
	r.snapshot.Recipients = append(r.snapshot.Recipients, rec)
	if !settings.Empty() {
		if r.snapshot.Settings == nil {
			r.snapshot.Settings = map[string]events.ChannelSettings{}
		}
		r.snapshot.Settings[name] = settings
	}
}

// mode returns the mode of a file that was read just now; 0 if it was removed.
func (r *reader) mode(file string) fs.FileMode {
	info, err := fs.Stat(r.fsys, file)
	if err != nil {
		return 0
	}
	return info.Mode()
}

func (r *reader) revoked() {
	if !r.isDir(RevokedDir, true) {
		return
	}
	for _, name := range r.list(RevokedDir) {
		file := path.Join(RevokedDir, name)
		who, err := whoIsRevoked(name)
		if err != nil {
			r.report(file, err.Error(), "")
			continue
		}
		if len(r.snapshot.Revoked) == events.MaxRevocations {
			r.report(RevokedDir, fmt.Sprintf("has more than %d files", events.MaxRevocations), "remove those of credentials that have expired")
			return
		}
		data, edited, ok := r.read(file)
		if !ok {
			continue
		}
		rev, problems := parseRevocation(file, data, who, edited)
		r.problems = append(r.problems, problems...)
		if len(problems) == 0 {
			r.snapshot.Revoked = append(r.snapshot.Revoked, rev)
		}
	}
}

func (r *reader) nodes() {
	if _, err := fs.Stat(r.fsys, NodesFile); errors.Is(err, fs.ErrNotExist) && !r.dangling(NodesFile) {
		return
	}
	data, _, ok := r.read(NodesFile)
	if !ok {
		return
	}
	if len(bytes.TrimSpace(plaintext.Of(data))) == 0 {
		r.snapshot.Blank = append(r.snapshot.Blank, NodesFile)
	}
	nodes, problems := ParseNodes(NodesFile, data)
	r.problems = append(r.problems, problems...)
	if len(problems) == 0 {
		r.snapshot.Nodes = nodes
	}
}

// isDir reports whether dir is a directory, and adds a problem if it is something else. It follows a symbolic link.
func (r *reader) isDir(dir string, mayMiss bool) bool {
	info, err := fs.Stat(r.fsys, dir)
	switch {
	case errors.Is(err, fs.ErrNotExist) && mayMiss && !r.dangling(dir):
		return false
	case errors.Is(err, fs.ErrNotExist) && dir == ".":
		r.report(dir, missingFolder, "create it, or set DMONITOR_CONFIG")
		return false
	case err != nil:
		r.failed(dir, err)
		return false
	case !info.IsDir():
		r.report(dir, "is "+kind(info.Mode()), "want a directory here")
		return false
	}
	return true
}

// list returns the names in a directory, sorted, without the ignored ones. After an error it returns what it could read.
func (r *reader) list(dir string) []string {
	entries, err := fs.ReadDir(r.fsys, dir)
	if err != nil {
		r.failed(dir, err)
	}
	if err == nil && len(entries) == 0 && path.Dir(dir) != HostsDir {
		r.snapshot.Blank = append(r.snapshot.Blank, dir)
	}
	var names []string
	for _, e := range entries {
		if !passedOver(e.Name()) {
			names = append(names, e.Name())
		}
	}
	slices.Sort(names)
	return names
}

// read returns a regular file's content and when it was last changed. It checks the kind of file before it opens it, because
// opening a FIFO waits for a writer. If a file was removed since the directory was listed, that is no problem.
func (r *reader) read(file string) (data []byte, edited time.Time, ok bool) {
	data, edited, ok = r.readHead(file, MaxFile+1)
	if len(data) > MaxFile {
		r.report(file, fmt.Sprintf("larger than %d KiB", MaxFile>>10), "shorten it")
		return nil, time.Time{}, false
	}
	return data, edited, ok
}

// readHead is read for the first bytes of a file that may be larger.
func (r *reader) readHead(file string, most int64) (data []byte, edited time.Time, ok bool) {
	info, err := fs.Stat(r.fsys, file)
	if errors.Is(err, fs.ErrNotExist) && !r.dangling(file) {
		return nil, time.Time{}, false
	}
	if err != nil {
		r.failed(file, err)
		return nil, time.Time{}, false
	}
	if !info.Mode().IsRegular() {
		r.report(file, "is "+kind(info.Mode()), "want a regular file here")
		return nil, time.Time{}, false
	}
	f, err := r.fsys.Open(file)
	if err != nil {
		r.failed(file, err)
		return nil, time.Time{}, false
	}
	defer f.Close()
	data, err = io.ReadAll(io.LimitReader(f, most))
	if err != nil {
		r.failed(file, err)
		return nil, time.Time{}, false
	}
	return data, info.ModTime().UTC(), true
}

// dangling reports whether a file is a symbolic link to nothing.
func (r *reader) dangling(file string) bool {
	info, err := fs.Lstat(r.fsys, file)
	return err == nil && info.Mode()&fs.ModeSymlink != 0
}

// failed reports an error of the file system.
func (r *reader) failed(file string, err error) {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		r.report(file, "is a symbolic link that leads nowhere", "remove it, or create what it points to")
	case errors.Is(err, errNotYou):
		r.report(file, err.Error(), "run this command as root")
	case errors.Is(err, fs.ErrPermission):
		r.report(file, "permission denied", "let the user that dmonitor runs as read it")
	default:
		if pe := (*fs.PathError)(nil); errors.As(err, &pe) {
			err = pe.Err
		}
		r.report(file, "can't be read: "+err.Error(), "")
	}
}

func kind(m fs.FileMode) string {
	switch {
	case m.IsDir():
		return "a directory"
	case m.IsRegular():
		return "a file"
	case m&fs.ModeNamedPipe != 0:
		return "a named pipe"
	case m&fs.ModeSocket != 0:
		return "a socket"
	default:
		return "a device"
	}
}

// Reads reports whether Read looks at a file or folder with this path, or at least reports it.
func Reads(file string) bool {
	top, _, _ := strings.Cut(file, "/")
	return slices.Contains(topNames, top) && !slices.ContainsFunc(strings.Split(file, "/"), passedOver)
}

// passedOver reports whether a file is for people, or editors or package tools create files with such a name.
func passedOver(name string) bool {
	return name == "README.md" ||
		strings.HasPrefix(name, ".") || // hidden; vi's swap file, emacs' lock
		strings.HasSuffix(name, "~") || // vi's and emacs' backup
		strings.HasPrefix(name, "#") && strings.HasSuffix(name, "#") || // emacs' autosave
		strings.HasSuffix(name, ".swp") ||
		strings.Contains(name, ".dpkg-") // dpkg's old, new and distributed versions
}
