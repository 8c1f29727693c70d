package confdir

import (
	"errors"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/fsnotify/fsnotify"
	"golang.org/x/sys/unix"
)

// listener receives the kernel's notices of changes in the directory, in those below it, and in its parent, where it is created and
// replaced. Watch finds all other changes when it scans the directory again.
type listener struct {
	dir  string
	w    *fsnotify.Watcher // nil: the kernel can't help
	have map[string]dirID  // what was at a path when its watch was added
	err  error             // why some directories have no watch; nil: all have one

	last    *scan           // nil: none yet
	changed map[string]bool // the entries of hosts.d that have changed since, according to the kernel
	unclear bool            // any of them may have changed
}

func newListener(dir string, deaf bool) *listener {
	e := &listener{dir: dir, have: map[string]dirID{}, changed: map[string]bool{}}
	if !deaf {
		e.w, e.err = fsnotify.NewWatcher() // An error stays.
	}
	return e
}

func (e *listener) events() <-chan fsnotify.Event {
	if e.w == nil {
		return nil
	}
	return e.w.Events
}

func (e *listener) errors() <-chan error {
	if e.w == nil {
		return nil
	}
	return e.w.Errors
}

func (e *listener) close() {
	if e.w != nil {
		e.w.Close()
	}
}

// note notes a change that the kernel has reported.
func (e *listener) note(path string) {
	rest, inside := strings.CutPrefix(path, e.dir+"/")
	host, ok := hostOf(rest)
	switch {
	case ok && passedOver(host): // a hidden link, through which any host may lead
		e.unclear = true
	case ok && host != "":
		e.changed[host] = true
	case !inside || rest == HostsDir:
		e.unclear = true
	}
}

// scan scans the directory: all of it, or only the hosts with changes that the kernel has reported. Before it looks at the files in a
// directory, that has a watch: so the kernel reports whatever the scan misses.
func (e *listener) scan(all bool) *scan {
	if e.w == nil {
		return newScan(e.dir, nil)
	}
	changed := e.changed
	all = all || e.unclear || e.err != nil || e.last == nil || len(e.last.hosts) == 0
	e.changed, e.unclear, e.err = map[string]bool{}, false, nil
	_ = e.w.Add(filepath.Dir(e.dir)) // An existing one costs little.
	var now *scan
	if all {
		now = newScan(e.dir, e.listen)
	} else {
		now = scanHosts(e.last, changed, e.listen)
	}
	e.last = now
	e.forget(now)
	return now
}

// forget removes the watches of directories that are gone. If a directory has several names, because some are links, the kernel has one
// watch for all of them, so the others need a new one.
func (e *listener) forget(now *scan) {
	removed := map[[2]uint64]bool{}
	for path, id := range e.have {
		if _, ok := now.dirs[path]; !ok {
			_ = e.w.Remove(path)
			delete(e.have, path)
			removed[[2]uint64{id.dev, id.ino}] = true
		}
	}
	if len(removed) == 0 {
		return
	}
	for path, id := range e.have {
		if removed[[2]uint64{id.dev, id.ino}] {
			delete(e.have, path)
			e.listen(path, id)
		}
	}
}

// listen adds a watch for a directory, unless it has one. A watch belongs to an inode, not to a path, so a path that leads to another
// directory than before needs a new one.
func (e *listener) listen(path string, id dirID) {
	before, ok := e.have[path]
	if ok && before == id {
		return
	}
	if ok && before.ino != id.ino {
		_ = e.w.Remove(path) // otherwise the kernel would keep it; it may also be gone by itself
	}
	e.have[path] = id
	if err := e.w.Add(path); err != nil {
		delete(e.have, path)
		if errors.Is(err, unix.ENOSPC) || errors.Is(err, unix.EMFILE) { // Otherwise it was removed, or Read reports the error.
			e.err = err
		}
	}
}

// problem returns why the kernel doesn't report all changes; nil if it does.
func (e *listener) problem() *Problem {
	if e.err == nil {
		return nil
	}
	p := Problem{File: ".", Message: "the system can't report all changes of files, so some edits take up to 30 s: " + e.err.Error()}
	if runtime.GOOS == "linux" {
		p.Remedy = "allow more file watches: sysctl fs.inotify.max_user_watches=1048576 fs.inotify.max_user_instances=1024"
	}
	return &p
}
