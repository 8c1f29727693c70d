package child

import (
	"bytes"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// countInterval is how often the processes of dmonitor's user are counted. That costs some ten microseconds for each process
// of the machine.
const countInterval = 10 * time.Minute

// Limiter limits the resources of programs that this process starts. Five system calls on a process that was just started, and a search for its
// children, take some 10 µs; starting it takes 0.4 ms and more. A helper program in between would cost half as much again as
// the plugin itself. And the prober can't lower its own limits for the moment of a start, because they apply to all its
// threads.
type Limiter struct {
	limits   Limits
	fixed    []rlimit // the limits that never change
	maxProcs uint64   // the highest limit of processes that this user may set

	counted atomic.Int64  // when the user's processes were counted, in seconds since 1970
	procs   atomic.Uint64 // the resulting limit; 0: none
}

type rlimit struct {
	resource int
	value    unix.Rlimit
}

// NewLimiter returns a limiter with these limits.
func NewLimiter(l Limits) *Limiter {
	c := &Limiter{limits: l, fixed: []rlimit{{unix.RLIMIT_CORE, unix.Rlimit{}}}}
	for _, one := range []struct {
		resource   int
		soft, hard uint64
	}{
		{unix.RLIMIT_DATA, l.Memory, l.Memory},
		{unix.RLIMIT_FSIZE, l.FileSize, l.FileSize},
		{unix.RLIMIT_NOFILE, l.Files, 4 * l.Files},
	} {
		if one.soft > 0 {
			most := highest(one.resource)
			c.fixed = append(c.fixed, rlimit{one.resource, unix.Rlimit{Cur: min(one.soft, most), Max: min(one.hard, most)}})
		}
	}
	space, _ := os.Readlink("/proc/self/ns/pid")
	if os.Getuid() != 0 && l.Processes > 0 && seesAll(space) { // The kernel doesn't limit root.
		c.maxProcs = highest(unix.RLIMIT_NPROC)
		c.recount(time.Now())
	}
	return c
}

// seesAll reports whether /proc shows every process of the machine, given the name of this process's pid namespace (the link
// /proc/self/ns/pid). The kernel counts a user's processes over all namespaces. In a container that includes processes
// outside, or in other containers, of a user with the same number, and /proc doesn't show them. A limit there could refuse
// processes to plugins, and nothing would distinguish that from a host that is down. So a container gets no limit, and must
// have its own (--pids-limit). The number is the kernel's PROC_PID_INIT_INO (include/linux/proc_ns.h).
func seesAll(space string) bool { return space == "pid:[4026531836]" }

// MachineMemory returns how many bytes of memory this machine has, 0 if that is unknown.
func MachineMemory() uint64 {
	var info unix.Sysinfo_t
	if unix.Sysinfo(&info) != nil {
		return 0
	}
	return uint64(info.Totalram) * uint64(info.Unit) //nolint:unconvert // they are narrower on other processors
}

// Limits returns the limits as they were set.
func (c *Limiter) Limits() Limits { return c.limits }

// highest returns the highest limit that this process may set.
func highest(resource int) uint64 {
	var own unix.Rlimit
	if err := unix.Getrlimit(resource, &own); err != nil {
		return unix.RLIM_INFINITY
	}
	return own.Max
}

// Apply limits a process that was just started, and the children that it may have started already. It ignores errors: the
// process may have ended, or belong to another user because of a setuid bit.
func (c *Limiter) Apply(pid int) {
	c.applyOne(pid)
	for range maxGenerations {
		early := children(pid)
		if len(early) == 0 {
			return
		}
		for _, child := range early {
			c.applyOne(child)
		}
		pid = early[len(early)-1] // the latest child is the one that may start others
	}
}

// maxGenerations bounds the search for children. Processes that escape it still meet the limit of the others of their user.
const maxGenerations = 8

// children lists the children of a process; none if the kernel doesn't list them.
func children(pid int) (out []int) {
	id := strconv.Itoa(pid)
	text, err := os.ReadFile("/proc/" + id + "/task/" + id + "/children")
	if err != nil {
		return nil
	}
	for word := range bytes.FieldsSeq(text) {
		if child, err := strconv.Atoi(string(word)); err == nil {
			out = append(out, child)
		}
	}
	return out
}

func (c *Limiter) applyOne(pid int) {
	for i := range c.fixed {
		_ = unix.Prlimit(pid, c.fixed[i].resource, &c.fixed[i].value, nil)
	}
	if c.maxProcs == 0 {
		return
	}
	if now := time.Now(); now.Unix()-c.counted.Load() >= int64(countInterval/time.Second) {
		c.recount(now)
	}
	if n := c.procs.Load(); n > 0 {
		_ = unix.Prlimit(pid, unix.RLIMIT_NPROC, &unix.Rlimit{Cur: n, Max: n}, nil)
	}
}

func (c *Limiter) recount(now time.Time) {
	c.counted.Store(now.Unix())
	c.procs.Store(min(Tasks(os.Getuid())+c.limits.Processes, c.maxProcs))
}

// Processes returns how many processes and threads dmonitor's user may have in all; 0: there is no limit.
func (c *Limiter) Processes() uint64 { return c.procs.Load() }

// Crowded reports whether the user has so many processes that a program may have been refused one: three quarters of what the
// limit allows.
func (c *Limiter) Crowded() bool {
	n := c.procs.Load()
	if n == 0 {
		return false
	}
	n -= min(n, c.limits.Processes/4)
	return allTasks() >= n && Tasks(os.Getuid()) >= n
}

// allTasks returns how many processes and threads the machine has, from a file that is cheap to read: the fourth field is
// "running/all".
func allTasks() uint64 {
	text, err := os.ReadFile("/proc/loadavg")
	if fields := bytes.Fields(text); err == nil && len(fields) > 3 {
		_, all, _ := bytes.Cut(fields[3], []byte("/"))
		if n, err := strconv.ParseUint(string(all), 10, 64); err == nil {
			return n
		}
	}
	return 1 << 32 // unknown: count them
}

// Tasks counts the processes and threads of a user, as far as /proc shows them.
func Tasks(uid int) (sum uint64) {
	proc, err := os.Open("/proc")
	if err != nil {
		return 0
	}
	defer proc.Close()
	names, err := proc.Readdirnames(-1)
	if err != nil {
		return 0
	}
	user := strconv.Itoa(uid)
	for _, name := range names {
		if name[0] < '1' || name[0] > '9' {
			continue
		}
		status, err := os.ReadFile("/proc/" + name + "/status")
		if err != nil || Field(status, "Uid:") != user {
			continue // it has ended, or belongs to another user
		}
		if n, err := strconv.ParseUint(Field(status, "Threads:"), 10, 32); err == nil {
			sum += n
		}
	}
	return sum
}

// Field returns the first word after a line's name in a file such as /proc/self/status; empty if there is none.
func Field(status []byte, name string) string {
	for line := range bytes.Lines(status) {
		if rest, ok := bytes.CutPrefix(line, []byte(name)); ok {
			if words := bytes.Fields(rest); len(words) > 0 {
				return string(words[0])
			}
		}
	}
	return ""
}
