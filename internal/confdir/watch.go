package confdir

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/fsnotify/fsnotify"
)

// Timing of Watch. An editor saves a file with several changes within a few milliseconds. Copying a whole tree takes longer;
// if it takes more than maxSettle, the tree is read in between.
const (
	DefaultSettle = 150 * time.Millisecond
	DefaultReread = 30 * time.Second
	maxSettle     = 2 * time.Second
)

// WatchOptions tunes Watch. The zero value suits a local directory.
type WatchOptions struct {
	Settle time.Duration // how long nothing may change before the directory is read; default DefaultSettle
	Reread time.Duration // how often to look for changes that the kernel doesn't report; default DefaultReread
	Poll   bool          // don't use the kernel's notices of changes, only look again

	Changed <-chan struct{} // something else has changed that Read depends on: the whole directory is read again; nil: never
	Report  func(*Problem)  // called when the kernel begins or ceases (nil) to miss changes, because it is out of watches; nil: nobody

	Scanned func(Stamps) // called after each look at the files, also if they mean the same as before; nil: nobody
	// Replaced reports whether the directory isn't the one that had what is in force. Then nothing of that is kept. Nil: it never is.
	Replaced func(inForce, fresh Snapshot, problems Problems) bool
}

// Stamps are numbers that change with any change of a file, its time, mode or owner. Nobody may change them.
type Stamps struct {
	Hosts  map[string]uint64 // by the name in hosts.d
	Groups uint64            // of groups.d
	Rest   uint64            // of everything else
}

// Watch calls handle with what is in force in dir and with what is wrong there: at once, and then whenever either has
// changed. It blocks until ctx ends; handle is called from Watch's own goroutine, one call at a time.
//
// What is handed on has been through Keep: a bad file leaves in force what it said when it was last good, as far as this
// Watch has seen it. A changed time of a file is a change too, because the newest edit wins in the cluster.
//
// The kernel reports most changes, also in new host directories. For the others (network file systems, targets of
// symbolic links, a kernel that is out of watches), Watch compares the times and sizes of all files now and then, and reads what has
// changed. The directory may be missing, vanish, come back or be replaced by another at any time; while it is missing everything stays in
// force.
func Watch(ctx context.Context, dir string, d Defaults, o WatchOptions, handle func(Snapshot, Problems)) {
	if abs, err := filepath.Abs(dir); err == nil {
		dir = abs
	}
	w := &watch{
		dir: dir, handle: handle,
		settle: cmp.Or(o.Settle, DefaultSettle), reread: cmp.Or(o.Reread, DefaultReread),
		listener: newListener(dir, o.Poll), files: cache{dir: dir, defaults: d}, changed: o.Changed, report: o.Report,
		scans: o.Scanned, replaced: o.Replaced,
	}
	defer w.listener.close()
	w.run(ctx)
}

type watch struct {
	dir            string
	handle         func(Snapshot, Problems)
	settle, reread time.Duration
	listener       *listener
	files          cache
	changed        <-chan struct{}
	report         func(*Problem)
	scans          func(Stamps)
	replaced       func(inForce, fresh Snapshot, problems Problems) bool

	scanned  time.Time     // when the last scan ended
	scanTime time.Duration // how long it took
	deaf     bool          // report was called with a problem
	handled  bool          // handle has been called
	pending  bool          // files has changes that handle may not have got
	snapshot Snapshot
	problems Problems
}

func (w *watch) run(ctx context.Context) {
	settle := time.NewTimer(0) // the first reading is due at once
	defer settle.Stop()
	reread := time.NewTicker(w.reread)
	defer reread.Stop()
	rest := time.NewTimer(time.Hour) // until the hosts are due that the last scan left out
	rest.Stop()
	defer rest.Stop()
	var since time.Time // of the first change that was not read yet; zero if all were
	changed := func() {
		if since.IsZero() {
			since = time.Now()
		}
		settle.Reset(min(w.settle, max(0, maxSettle-time.Since(since))))
	}
	scanAll := func() {
		if !since.IsZero() {
			return
		}
		// A file may be half written just now, so a change found here waits like any other.
		if snapshot, problems := w.readAgain(true); !w.same(snapshot, problems) {
			w.listener.unclear = true
			changed()
		}
	}
	for {
		select {
		case <-ctx.Done():
			return
		case e := <-w.listener.events():
			if w.concerns(e) {
				w.listener.note(e.Name)
				changed()
			}
		case err := <-w.listener.errors():
			if err != nil { // the kernel has lost notices: anything may have changed
				w.listener.unclear = true
				changed()
			}
		case <-w.changed:
			w.files.last = nil
			changed()
		case <-reread.C:
			if w.due() {
				scanAll()
			}
		case <-rest.C:
			scanAll()
		case <-settle.C:
			since = time.Time{}
			if snapshot, problems := w.readAgain(false); !w.same(snapshot, problems) {
				w.handled, w.pending, w.snapshot, w.problems = true, false, snapshot, problems
				w.handle(snapshot, problems)
			}
			if w.files.last.only != nil { // The files of other hosts may be links to those that have changed.
				rest.Reset(max(w.settle, w.scanTime*restShare))
			}
		}
	}
}

// A scan of many thousands of files takes at most one part in scanShare of the time, but it is never later than maxSkip intervals, as long as
// the kernel reports changes.
const (
	scanShare = 1500
	maxSkip   = 8
	restShare = 20 // the same after an edit, of which only some hosts were scanned
)

// due reports whether it is time to scan the directory without a reason.
func (w *watch) due() bool {
	return w.listener.w == nil || w.listener.err != nil || time.Since(w.scanned) >= min(w.scanTime*scanShare, maxSkip*w.reread)-w.reread/2
}

// readAgain reads what has changed in the directory, and returns what is in force. It looks at all files, or only at those of hosts with
// changes that the kernel has reported. It adds the watches first, so that the kernel reports whatever this reading misses.
func (w *watch) readAgain(all bool) (Snapshot, Problems) {
	began := time.Now()
	now := w.listener.scan(all)
	if now.only == nil {
		w.scanned, w.scanTime = time.Now(), time.Since(began)
	}
	if problem := w.listener.problem(); w.report != nil && (problem != nil) != w.deaf {
		w.deaf = problem != nil
		w.report(problem)
	}
	snapshot, problems, maybe := w.files.read(now)
	if w.scans != nil {
		w.scans(Stamps{now.hosts, now.groups, now.rest})
	}
	w.pending = w.pending || maybe
	if !w.pending {
		return w.snapshot, w.problems
	}
	if w.replaced != nil && w.replaced(w.snapshot, snapshot, problems) {
		w.snapshot, w.handled = Snapshot{}, false
	}
	if len(snapshot.Blank) > 0 {
		problems = append(slices.Clip(problems), Vanished(w.snapshot, snapshot)...)
	}
	if len(problems) == 0 {
		return snapshot, nil
	}
	return Keep(w.snapshot, snapshot, problems), problems
}

// same reports whether handle has got this.
func (w *watch) same(s Snapshot, p Problems) bool {
	same := w.handled && (!w.pending || slices.Equal(p, w.problems) && sameSnapshot(s, w.snapshot))
	w.pending = !same
	return same
}

// concerns reports whether an event may have changed the result of Read. The directory's parent is watched only to notice
// when the directory itself is created or replaced.
func (w *watch) concerns(e fsnotify.Event) bool {
	if filepath.Dir(e.Name) == filepath.Dir(w.dir) {
		return e.Name == w.dir
	}
	if !passedOver(filepath.Base(e.Name)) {
		return true
	}
	// Files may be links that lead through a hidden link to a folder. Kubernetes updates a ConfigMap by replacing that link, "..data".
	_, err := os.Readlink(e.Name)
	info, statErr := os.Stat(e.Name)
	return err == nil && statErr == nil && info.IsDir()
}
