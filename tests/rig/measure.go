package rig

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// Percentile returns the smallest of ds that at least p percent of them don't exceed (nearest rank).
func Percentile(ds []time.Duration, p float64) time.Duration {
	sorted := slices.Sorted(slices.Values(ds))
	return sorted[max(0, int(math.Ceil(p/100*float64(len(sorted))))-1)]
}

// Reached returns a word that says whether a goal was reached.
func Reached(ok bool) string {
	if ok {
		return "reached"
	}
	return "MISSED"
}

// PID returns the node's process id.
func (n *Node) PID() int { return n.cmd.Process.Pid }

// CPU returns the processor time of the node and of all processes that it started; see CPU.
func (n *Node) CPU(t testing.TB) time.Duration { return CPU(t, n.PID()) }

// Memory returns the resident memory of the node and of all processes that it started; see Memory.
func (n *Node) Memory(t testing.TB) int64 { return Memory(t, n.PID()) }

// CPU returns the processor time, user and system, of processes with all their descendants, also of those that have ended and
// were waited for. The kernel counts the time of ended ones in ticks of 10 ms.
func CPU(t testing.TB, pids ...int) (sum time.Duration) {
	t.Helper()
	for _, p := range descendants(t, pids) {
		var ts unix.Timespec
		// clock_getcpuclockid(3): the clock of all threads of a process, in nanoseconds.
		if err := unix.ClockGettime(int32(^p.pid<<3|2), &ts); err != nil {
			continue // It has just ended, so it counts as its parent's child.
		}
		sum += time.Duration(ts.Nano()) + p.ended
	}
	return sum
}

// Memory returns the resident memory of processes with all their descendants, in bytes. The files that they map count once:
// a node and its plugins are the same program.
func Memory(t testing.TB, pids ...int) int64 {
	t.Helper()
	var own, files int64
	for _, p := range descendants(t, pids) {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.pid))
		if err != nil {
			continue // it has just ended
		}
		own += numberAfter(string(status), "RssAnon:") + numberAfter(string(status), "RssShmem:")
		files = max(files, numberAfter(string(status), "RssFile:"))
	}
	return (own + files) << 10
}

func numberAfter(text, name string) (n int64) {
	_, rest, _ := strings.Cut(text, name)
	_, _ = fmt.Sscan(rest, &n)
	return n
}

// process is a process that is alive.
type process struct {
	pid, parent int
	ended       time.Duration // processor time of the children that it has waited for, and of theirs
}

// descendants returns the processes with these numbers and everything below them.
func descendants(t testing.TB, pids []int) (found []process) {
	t.Helper()
	entries, err := os.ReadDir("/proc")
	if err != nil {
		t.Fatal(err)
	}
	children := map[int][]process{}
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		p, err := readProcess(pid)
		if err != nil {
			continue // it has just ended
		}
		if slices.Contains(pids, pid) {
			found = append(found, p)
		}
		children[p.parent] = append(children[p.parent], p)
	}
	if len(found) < len(pids) {
		t.Fatalf("%d of the processes %v run", len(found), pids)
	}
	for i := 0; i < len(found); i++ {
		found = append(found, children[found[i].pid]...)
	}
	return found
}

func readProcess(pid int) (process, error) {
	data, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return process{}, err
	}
	// proc_pid_stat(5): the name may hold anything, so fields are counted after its closing bracket.
	fields := strings.Fields(string(data[strings.LastIndexByte(string(data), ')')+1:]))
	parent, err := strconv.Atoi(fields[1])
	if err != nil {
		return process{}, err
	}
	var ticks int
	for _, f := range fields[13:15] { // cutime, cstime
		n, err := strconv.Atoi(f)
		if err != nil {
			return process{}, err
		}
		ticks += n
	}
	return process{pid, parent, time.Duration(ticks) * 10 * time.Millisecond}, nil
}
