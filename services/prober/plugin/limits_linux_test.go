package plugin

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// limited returns a runner with limits, and its folder.
func limited(t *testing.T, portable bool, l child.Limits) (*Runner, string) {
	t.Helper()
	r, dir := newRunner(t, portable)
	r.limiter = child.NewLimiter(l)
	return r, dir
}

// TestMemoryEater: a plugin that takes all the memory it can get is stopped by its limit. That says nothing about the host,
// whatever the plugin writes.
func TestMemoryEater(t *testing.T) {
	testrun.Long(t, "fills the memory")
	for name, portable := range map[string]bool{"fast": false, "portable": true} {
		t.Run(name, func(t *testing.T) {
			// A plugin's memory counts only if it is more than this process ever had, which depends on the tests before; see setEnd.
			var own syscall.Rusage
			must(t, syscall.Getrusage(syscall.RUSAGE_SELF, &own))
			limit := max(256, uint64(own.Maxrss)>>10+64) << 20
			r, dir := limited(t, portable, child.Limits{Memory: limit})
			put(t, dir, "eater", "#!/usr/bin/perl\n$| = 1;\nprint \"FAIL no answer\\n\";\nmy @all;\npush @all, \"x\" x (8 << 20) while 1;\n", 0o755)
			a := r.Run(t.Context(), order("eater", patient))
			if a.Status != events.Unknown || !strings.Contains(a.Output, fmt.Sprintf("limit of %d MiB of memory", limit>>20)) {
				t.Errorf("%s %q after %v", a.Status, a.Output, a.Elapsed)
			}
		})
	}
}

// TestManyFiles: a plugin that opens 100,000 files gets four times its limit, because it raises the limit, but no more.
func TestManyFiles(t *testing.T) {
	r, dir := limited(t, false, child.Limits{Files: 100})
	helper(t, dir, "opener")
	a := r.Run(t.Context(), order("opener", patient))
	if a.Status != events.Unknown || !strings.Contains(a.Output, "limit of 100 open files") || !strings.Contains(a.Output, "said: 39") {
		t.Errorf("%s %q", a.Status, a.Output)
	}
}

// TestEndlessFile: if a plugin writes to a file for ever, the file is cut off, and there is no core dump.
func TestEndlessFile(t *testing.T) {
	r, dir := limited(t, false, child.Limits{FileSize: 1 << 20})
	file := filepath.Join(dir, "file")
	put(t, dir, "writer", "#!/bin/sh\nwhile [ \"$(ulimit -H -f)\" = unlimited ]; do :; done\nexec cat /dev/zero >"+file+"\n", 0o755)
	a := r.Run(t.Context(), order("writer", patient))
	if a.Status != events.Unknown || !strings.Contains(a.Output, "limit of 1 MiB for a file") {
		t.Errorf("%s %q", a.Status, a.Output)
	}
	if st, err := os.Stat(file); err != nil || st.Size() != 1<<20 {
		t.Errorf("%v, %v: want a file of 1 MiB", st, err)
	}
	put(t, dir, "core", "#!/bin/sh\nuntil [ \"$(ulimit -H -c)\" = 0 ]; do :; done\nulimit -c\n", 0o755)
	if a := r.Run(t.Context(), order("core", patient)); a.Output != "0" {
		t.Errorf("core dumps of %q, want 0", a.Output)
	}
}

// wholeMachine is the pid namespace in which /proc shows all processes.
const wholeMachine = "pid:[4026531836]"

// somebody is a user without other processes: the kernel counts processes by user, and doesn't limit those of root.
const somebody = 54321

// TestForkBomb: a plugin that starts itself again and again reaches the limit. It is unknown, and so is another plugin that
// can't start its processes meanwhile. The prober, which has the same user, continues, and afterwards everything is as before.
func TestForkBomb(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can be somebody else for a while")
	}
	if space, err := os.Readlink("/proc/self/ns/pid"); err != nil || space != wholeMachine {
		t.Skip("in a container processes aren't counted")
	}
	dir := asSomebody(t)
	put(t, dir, "bomb", "#!/usr/bin/perl\nwhile (1) {\n\tmy $p = fork();\n"+
		"\tif (defined $p && !$p) { sleep 3600; exit }\n\tselect(undef, undef, undef, 0.001) unless defined $p;\n}\n", 0o755)
	put(t, dir, "beside", "#!/usr/bin/perl\n$| = 1;\nprint \"FAIL nothing counted\\n\";\nwhile (1) {\n\tselect(undef, undef, undef, 0.1);\n"+
		"\tmy $p = fork();\n\tif (!defined $p) { print STDERR \"fork: $!\\n\"; exit 2 }\n\texit unless $p;\n\twait;\n}\n", 0o755)
	put(t, dir, "after", "#!/bin/sh\necho OK\n", 0o755)
	cmd := exec.Command(filepath.Join(dir, "check_bombed"), dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: somebody, Gid: somebody}}
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	var got map[string]string
	if err != nil || json.Unmarshal(out, &got) != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, name := range []string{"bomb", "beside"} {
		if !strings.HasPrefix(got[name], "unknown: the plugins of this node have reached the limit of 100 processes") {
			t.Errorf("%s: %s", name, got[name])
		}
	}
	if got["after"] != "ok: OK" {
		t.Errorf("after it: %q", got["after"])
	}
	testkit.Eventually(t, "nothing is left", func() bool { return child.Tasks(somebody) == 0 })
}

// TestNoLimitOfProcessesInAContainer: if this process can't see all processes of a user, it doesn't limit their number.
func TestNoLimitOfProcessesInAContainer(t *testing.T) {
	if os.Getenv("DMONITOR_TEST_CONTAINED") != "" {
		if n := child.NewLimiter(child.Limits{Processes: 100}).Processes(); n != 0 {
			t.Errorf("limit of %d", n)
		}
		return
	}
	contain := []string{"unshare", "--pid", "--fork", "--mount-proc"}
	if os.Getuid() != 0 || exec.Command(contain[0], append(contain[1:], "true")...).Run() != nil {
		t.Skip("no namespaces can be made here")
	}
	self := filepath.Join(asSomebody(t), "self")
	must(t, os.Rename(filepath.Join(filepath.Dir(self), Prefix+"prober"), self))
	user := []string{"setpriv", "--reuid=54321", "--regid=54321", "--clear-groups", self, "-test.v", "-test.run=^TestNoLimitOfProcessesInAContainer$"}
	cmd := exec.Command(contain[0], append(contain[1:], user...)...)
	cmd.Env = append(os.Environ(), "DMONITOR_TEST_CONTAINED=1")
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS") {
		t.Errorf("%v\n%s", err, out)
	}
}

// fullMachine is the limiter of a machine where all processes are taken.
type fullMachine struct{ *child.Limiter }

func (fullMachine) Crowded() bool { return true }

// TestCrowdIsSeenOnStandardOutput: a runtime that is refused a thread may report that on standard output.
func TestCrowdIsSeenOnStandardOutput(t *testing.T) {
	bothWays(t, func(t *testing.T, r *Runner, dir string) {
		r.limiter = fullMachine{child.NewLimiter(child.Limits{Processes: 1})}
		put(t, dir, "java", "#!/bin/sh\necho 'Failed to start thread - pthread_create failed (EAGAIN)'; exit 1\n", 0o755)
		if a := r.Run(t.Context(), order("java", patient)); a.Status != events.Unknown || !strings.Contains(a.Output, "limit of 1 processes") {
			t.Errorf("%s %q", a.Status, a.Output)
		}
	})
}
