//go:build storm

package storm

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// limitMemory returns a rig.Node.Starter that gives a node so many bytes, in a control group below the test's own. Call it before
// rig.NewNodes, so that the node ends before its group is removed.
//
// Version 2 of control groups allows no limit below a group that has processes, and containers allow no new groups. There, the node only
// reads the limit from a file in a mount namespace of its own. So the caller must also watch how much memory the node takes.
func limitMemory(t *testing.T, bytes int) (starter []string) {
	t.Helper()
	limit := strconv.Itoa(bytes)
	group, err := newMemoryGroup(t, limit)
	if err != nil {
		t.Logf("a node only believes that it has %d MB: %v", bytes>>20, err)
		const pretend = `mount -t tmpfs none /sys/fs/cgroup && mkdir /sys/fs/cgroup/memory &&
			echo "$0" | tee /sys/fs/cgroup/memory.max >/sys/fs/cgroup/memory/memory.limit_in_bytes && exec "$@"`
		return []string{"unshare", "--mount", "sh", "-c", pretend, limit}
	}
	t.Logf("a control group limits a node to %d MB", bytes>>20)
	return []string{"sh", "-c", `echo $$ >"$0/cgroup.procs" && exec "$@"`, group}
}

// newMemoryGroup returns the folder of a new control group of version 1.
func newMemoryGroup(t *testing.T, limit string) (string, error) {
	groups, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return "", err
	}
	_, rest, found := strings.Cut(string(groups), ":memory:")
	if !found {
		return "", errors.New("this machine has no control groups of version 1 for memory")
	}
	own, _, _ := strings.Cut(rest, "\n")
	group, err := os.MkdirTemp(filepath.Join("/sys/fs/cgroup/memory", own), "dmonitor-test-") //nolint:usetesting // It is a control group.
	if err != nil {
		return "", err
	}
	t.Cleanup(func() {
		rig.Until(t, "all processes in "+group+" have ended", func() bool { return os.Remove(group) == nil })
	})
	return group, os.WriteFile(filepath.Join(group, "memory.limit_in_bytes"), []byte(limit), 0o644)
}
