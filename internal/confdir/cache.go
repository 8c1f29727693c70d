package confdir

import (
	"io/fs"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// fullEvery is how often the whole folder is read, whatever the file system says about changes.
const fullEvery = time.Hour

// cache is the content of the folder. It reads only the folders of hosts that have changed, and all other files, which are few.
type cache struct {
	dir      string
	defaults Defaults

	last     *scan // nil: nothing was read yet
	full     time.Time
	snapshot Snapshot
	problems Problems
}

// read returns what Read would return, and whether anything may have changed since the last call.
func (c *cache) read(now *scan) (Snapshot, Problems, bool) {
	old := c.last
	c.last = now
	if old == nil || old.groups != now.groups || now.now.Sub(c.full).Abs() >= fullEvery {
		c.full = now.now
		c.snapshot, c.problems = Read(os.DirFS(c.dir), c.defaults)
		return c.snapshot, c.problems, true
	}
	changed := now.changedHosts(old)
	for _, p := range c.problems { // It may be gone without a change of the file, such as an error of the disk.
		if host, ok := hostOf(p.File); ok {
			changed[host] = true
		}
	}
	if len(changed) == 0 && len(c.problems) == 0 && old.rest == now.rest {
		return c.snapshot, nil, false
	}
	now.addSameHosts(changed)
	files, ok := os.DirFS(c.dir).(dirFS)
	if !ok {
		panic("os.DirFS has lost a method")
	}
	part, problems := Read(someHosts{files, changed}, c.defaults)
	c.snapshot, c.problems = c.update(part, problems, changed)
	return c.snapshot, c.problems, true
}

// update puts what was read of some hosts into the content.
func (c *cache) update(part Snapshot, problems Problems, changed map[string]bool) (Snapshot, Problems) {
	lower := make(map[string]bool, len(changed))
	for host := range changed {
		lower[strings.ToLower(host)] = true
	}
	has := func(host string) bool { return lower[strings.ToLower(host)] }
	part.Checks = replaceHosts(c.snapshot.Checks, part.Checks, has, func(d *events.Definition) events.Check { return d.Check })
	part.Hosts = replaceHosts(c.snapshot.Hosts, part.Hosts, has, func(h *events.HostFile) events.Check { return events.Check{Host: h.Host} })
	part.Off = replaceHosts(c.snapshot.Off, part.Off, has, func(o *events.OffCheck) events.Check { return o.Check })
	all := slices.Clone(problems)
	for _, p := range c.problems {
		if host, ok := hostOf(p.File); ok && !changed[host] {
			all = append(all, p)
		}
	}
	sortProblems(all)
	return part, all
}

// replaceHosts returns the entries of old, but for some hosts those of fresh. Both are sorted by check.
func replaceHosts[T any](old, fresh []T, changed func(string) bool, check func(*T) events.Check) []T {
	host, is := "", changed("") // The checks of a host follow each other.
	concerned := func(e T) bool {
		if next := check(&e).Host; next != host {
			host, is = next, changed(next)
		}
		return is
	}
	if !slices.ContainsFunc(old, concerned) && !slices.ContainsFunc(fresh, concerned) {
		return old
	}
	all := make([]T, 0, len(old)+len(fresh))
	for i := range old {
		if concerned(old[i]) {
			continue
		}
		for len(fresh) > 0 && check(&fresh[0]).Compare(check(&old[i])) < 0 {
			if concerned(fresh[0]) {
				all = append(all, fresh[0])
			}
			fresh = fresh[1:]
		}
		all = append(all, old[i])
	}
	return append(all, slices.DeleteFunc(fresh, func(e T) bool { return !concerned(e) })...)
}

// hostOf returns the entry of hosts.d that a file belongs to.
func hostOf(file string) (host string, ok bool) {
	rest, ok := strings.CutPrefix(file, HostsDir+"/")
	host, _, _ = strings.Cut(rest, "/")
	return host, ok
}

// dirFS is what os.DirFS returns.
type dirFS interface {
	fs.ReadDirFS
	fs.ReadFileFS
	fs.StatFS
	fs.ReadLinkFS
}

// someHosts is the folder with only some of the hosts in hosts.d.
type someHosts struct {
	dirFS
	hosts map[string]bool
}

func (s someHosts) ReadDir(name string) ([]fs.DirEntry, error) {
	all, err := s.dirFS.ReadDir(name)
	if name != HostsDir || len(all) == 0 {
		return all, err
	}
	some := []fs.DirEntry{hiddenEntry{all[0]}} // The folder isn't empty.
	for _, e := range all {
		if s.hosts[e.Name()] {
			some = append(some, e)
		}
	}
	return some, err
}

// hiddenEntry is a hidden file.
type hiddenEntry struct{ fs.DirEntry }

func (hiddenEntry) Name() string { return ".other" }

// sameSnapshot reports whether two snapshots are equal.
func sameSnapshot(a, b Snapshot) bool {
	x, y := events.Contribution{Checks: a.Checks, Hosts: a.Hosts, Off: a.Off}, events.Contribution{Checks: b.Checks, Hosts: b.Hosts, Off: b.Off}
	if !x.SameEntries(y) {
		return false
	}
	a.Checks, b.Checks, a.Hosts, b.Hosts, a.Off, b.Off = nil, nil, nil, nil, nil, nil
	return reflect.DeepEqual(a, b)
}
