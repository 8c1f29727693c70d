package proc

import (
	"context"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// reapEvery is how often the first process of a container looks for zombies.
const reapEvery = 2 * time.Second

// reapOrphans reaps the processes that the first process of a container inherits, until ctx ends. For example, "kubectl exec" and
// exec probes leave them behind. It must not take the exit status of a program that dmonitor has started. So it leaves alone what
// looks like such a program, and gives the owner of any other zombie the time between two looks.
func reapOrphans(ctx context.Context) {
	if self, _ := os.Readlink("/proc/self"); os.Getpid() != 1 || self != "1" {
		return
	}
	session, _ := unix.Getsid(0) // It can't fail for the process itself.
	tick := NewTicker(reapEvery)
	defer tick.Stop()
	var before []int
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		now := deadOrphans(session)
		for _, pid := range now {
			if slices.Contains(before, pid) {
				_, _ = syscall.Wait4(pid, nil, syscall.WNOHANG, nil) // After an error it is gone already.
			}
		}
		before = now
	}
}

func deadOrphans(session int) (pids []int) {
	entries, _ := os.ReadDir("/proc") // The next look tries again.
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		if stat, err := os.ReadFile("/proc/" + e.Name() + "/stat"); err == nil && isDeadOrphan(string(stat), session) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// isDeadOrphan reports whether a line of /proc/PID/stat describes a zombie that the first process has inherited. The programs
// that dmonitor starts lead a process group in its session.
func isDeadOrphan(stat string, session int) bool {
	pid, _, _ := strings.Cut(stat, " ")
	f := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:]) // state, parent, group, session
	return len(f) >= 4 && f[0] == "Z" && f[1] == "1" && (f[2] != pid || f[3] != strconv.Itoa(session))
}
