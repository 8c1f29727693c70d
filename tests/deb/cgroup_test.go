//go:build deb

package deb

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// cgroupMounts are the places where the hierarchies that systemd uses may be mounted, by their names in /proc/self/cgroup.
var cgroupMounts = map[string][]string{
	"":             {"/sys/fs/cgroup/unified", "/sys/fs/cgroup"},
	"name=systemd": {"/sys/fs/cgroup/systemd"},
}

// inOwnCgroup returns a command that runs in a new control group below the test's. Machines in the same group would share the groups
// of their services: if one stops dmonitor.service, another one can't start it.
func (r *root) inOwnCgroup(args ...string) *exec.Cmd {
	r.t.Helper()
	own, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		r.t.Fatal(err)
	}
	for line := range strings.Lines(string(own)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3) // number, name, path
		for _, mount := range cgroupMounts[fields[1]] {
			parent := filepath.Join(mount, fields[2])
			if _, err := os.Stat(filepath.Join(parent, "cgroup.procs")); err == nil {
				args = append([]string{"sh", "-c", `echo $$ >"$0/cgroup.procs" && exec "$@"`, r.newCgroup(parent)}, args...)
			}
		}
	}
	return exec.Command(args[0], args[1:]...)
}

// newCgroup creates a control group for the machine, and removes it at the end of the test.
func (r *root) newCgroup(parent string) string {
	r.t.Helper()
	group := filepath.Join(parent, r.name)
	if err := os.Mkdir(group, 0o755); err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() {
		if out, err := exec.Command("find", group, "-type", "d", "-delete").CombinedOutput(); err != nil {
			r.t.Logf("remove the control group: %v\n%s", err, out)
		}
	})
	return group
}
