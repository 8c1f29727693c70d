package child

import (
	"bytes"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// strayKiller kills the processes that runs leave behind, including those with a session of their own (setsid, ssh with
// ControlPersist) and no parent any more.
//
// This process is a subreaper (prctl(2)), so any of its descendants that loses its parent becomes its child. A mark shows to
// which run such a child belongs. Processes pass it on to their children and keep it through setsid, a new environment and
// another title: it is the soft limit of file locks (RLIMIT_LOCKS), which Linux has ignored since 2.6. Children without the
// mark of a finished run are never touched: others may have started them, such as a container's entry point.
//
// Three kinds of processes escape: those that another service starts (at, systemd-run, docker), those that this user may not
// signal (sudo), and those that raise that limit themselves.
type strayKiller struct {
	own      unix.Rlimit // of this process, while it starts nothing
	instance uint64      // the upper half of all marks of this process
	children int         // the open list of the main thread's children; the kernel gives orphans to that thread

	starting sync.Mutex // held while this process has a run's mark

	mu      sync.Mutex // guards what follows, and is held while children are killed and reaped
	last    uint64
	running map[uint64]bool // marks of the runs whose plugin is not reaped yet
}

// marked is set in every mark, so that a dmonitor that a plugin starts knows that it is inside a run. It leaves the killing
// to the outer one.
const marked = 1 << 62

// family is the strayKiller of this process. It is nil if the kernel lacks what it needs, or if this process is itself part
// of a run.
var family = sync.OnceValue(func() *strayKiller {
	l := &strayKiller{instance: (marked>>32 | uint64(rand.Uint32()>>2)) << 32, running: map[uint64]bool{}}
	if unix.Getrlimit(unix.RLIMIT_LOCKS, &l.own) != nil || l.own.Max != unix.RLIM_INFINITY || l.own.Cur&^(marked-1) == marked {
		return nil
	}
	pid := strconv.Itoa(os.Getpid())
	fd, err := unix.Open("/proc/self/task/"+pid+"/children", unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	if unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != nil {
		_ = unix.Close(fd)
		return nil
	}
	l.children = fd
	return l
})

// start calls start, which starts a plugin, and returns the plugin's mark; 0 if there is none. Nothing else in dmonitor may
// start processes, because they would get the mark, too.
func (l *strayKiller) start(start func() error) (mark uint64, err error) {
	if l == nil {
		return 0, start()
	}
	l.mu.Lock()
	l.last++
	mark = l.instance | l.last&(1<<32-1)
	l.running[mark] = true
	l.mu.Unlock()

	l.starting.Lock()
	_ = unix.Setrlimit(unix.RLIMIT_LOCKS, &unix.Rlimit{Cur: mark, Max: l.own.Max})
	err = start()
	_ = unix.Setrlimit(unix.RLIMIT_LOCKS, &l.own)
	l.starting.Unlock()
	if err != nil {
		l.mu.Lock()
		delete(l.running, mark)
		l.mu.Unlock()
	}
	return mark, err
}

// end kills what a run has left behind, after the plugin itself was reaped. It waits until all processes are gone, but no
// longer than KillTimeout.
func (l *strayKiller) end(mark uint64) {
	if l == nil {
		return
	}
	l.mu.Lock()
	delete(l.running, mark)
	left := l.sweep(mark)
	l.mu.Unlock()
	for wait := 100 * time.Microsecond; left && wait < KillTimeout; wait *= 2 {
		<-time.After(wait) // they die, and this process inherits their children
		l.mu.Lock()
		left = l.sweep(mark)
		l.mu.Unlock()
	}
}

// sweep kills and reaps the orphans of all finished runs. It reports whether there were any of this run.
func (l *strayKiller) sweep(mark uint64) (found bool) {
	for _, pid := range l.orphans() {
		var limit unix.Rlimit
		if unix.Prlimit(pid, unix.RLIMIT_LOCKS, nil, &limit) != nil {
			limit.Cur = markFromProc(pid)
		}
		if limit.Cur&^(1<<32-1) != l.instance || l.running[limit.Cur] {
			continue
		}
		err := syscall.Kill(pid, syscall.SIGKILL)
		gone, _ := syscall.Wait4(pid, nil, syscall.WNOHANG, nil)
		found = found || limit.Cur == mark && (err == nil || gone == pid)
	}
	return found
}

// markFromProc reads the mark of another user's process, for which prlimit(2) fails.
func markFromProc(pid int) uint64 {
	text, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/limits")
	if err != nil {
		return 0
	}
	_, line, _ := bytes.Cut(text, []byte("Max file locks"))
	if words := bytes.Fields(line); len(words) > 0 {
		mark, _ := strconv.ParseUint(string(words[0]), 10, 64)
		return mark
	}
	return 0
}

// orphans lists the children of the main thread. Most plugins are children of other threads, so the list is short.
func (l *strayKiller) orphans() (pids []int) {
	var buf [4096]byte
	n, err := unix.Pread(l.children, buf[:], 0)
	if err != nil || n <= 0 {
		return nil
	}
	text := buf[:n]
	if n == len(buf) { // the last number may be cut; a later call finds it
		text = text[:bytes.LastIndexByte(text, ' ')+1]
	}
	for word := range bytes.FieldsSeq(text) {
		if pid, err := strconv.Atoi(string(word)); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids
}
