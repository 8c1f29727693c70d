package plugin

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// leavers are scripts that start a process in its own session, and write its process id to the file %[1]s.
var leavers = map[string]string{
	"own session":              `setsid sh -c 'echo $$ >> %[1]s; exec sleep 3600' >/dev/null 2>&1 &`,
	"that holds the output":    `setsid sh -c 'echo $$ >> %[1]s; exec sleep 3600' &`,
	"orphaned twice":           `(setsid sh -c '(setsid sh -c "echo \$\$ >> %[1]s; exec sleep 3600" &) &' &) >/dev/null 2>&1`,
	"without its environment":  `env -i /usr/bin/setsid /bin/sh -c 'echo $$ >> %[1]s; exec sleep 3600' >/dev/null 2>&1 &`,
	"whose parent lives on":    `setsid sh -c 'setsid sh -c "echo \$\$ >> %[1]s; exec sleep 3600" & echo $$ >> %[1]s; wait; sleep 3600' >/dev/null 2>&1 &`,
	"deaf to all but the end ": `setsid sh -c 'trap "" TERM HUP INT; echo $$ >> %[1]s; sleep 3600; :' >/dev/null 2>&1 &`,
}

func TestProcessesInTheirOwnSessionEndWithTheRun(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	for name, script := range leavers {
		for end, want := range map[string]events.Status{"echo OK": events.OK, "sleep 3600": events.Timeout} {
			t.Run(name+", "+end, func(t *testing.T) {
				bothWays(t, func(t *testing.T, r *Runner, dir string) {
					pids := filepath.Join(t.TempDir(), "pids")
					wait := fmt.Sprintf("\nwhile ! [ -s %s ]; do sleep 0.05; done\n", pids)
					put(t, dir, "x", "#!/bin/sh\n"+fmt.Sprintf(script, pids)+wait+end+"\n", 0o755)
					timeout := patient
					if want == events.Timeout {
						timeout = 2 * time.Second
					}
					if a := r.Run(t.Context(), order("x", timeout)); a.Status != want {
						t.Errorf("%s %q", a.Status, a.Output)
					}
					allGone(t, pids, 1)
				})
			})
		}
	}
}

// TestOthersAreLeftAlone: the processes of a run that continues are not killed, nor are children of this process that no run
// has started.
func TestOthersAreLeftAlone(t *testing.T) {
	unrelated := exec.Command("/bin/sh", "-c", "setsid sleep 3600 >/dev/null 2>&1 & echo $!") // an orphan that this process adopts
	out, err := unrelated.Output()
	if err != nil {
		t.Fatal(err)
	}
	orphan, err := strconv.Atoi(strings.TrimSpace(string(out)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if p, err := os.FindProcess(orphan); err == nil {
			_ = p.Kill()
			_, _ = p.Wait()
		}
	})
	r, dir := newRunner(t, false)
	pids, done := filepath.Join(t.TempDir(), "pids"), filepath.Join(t.TempDir(), "done")
	put(t, dir, "long", fmt.Sprintf("#!/bin/sh\n(setsid sh -c 'echo $$ > %[1]s.new; mv %[1]s.new %[1]s; exec sleep 3600' >/dev/null 2>&1 &)\n"+
		"while ! [ -e %[2]s ]; do sleep 0.05; done; kill -0 $(cat %[1]s) && echo OK\n", pids, done), 0o755)
	put(t, dir, "short", "#!/bin/sh\nsetsid sleep 3600 >/dev/null 2>&1 &\necho OK\n", 0o755)
	answer := make(chan Answer)
	go func() { answer <- r.Run(t.Context(), order("long", patient)) }()
	testkit.Eventually(t, "the other run has its orphan", func() bool { _, err := os.Stat(pids); return err == nil })
	for range 5 {
		r.Run(t.Context(), order("short", patient))
	}
	must(t, os.WriteFile(done, nil, 0o644))
	if a := <-answer; a.Status != events.OK {
		t.Errorf("a run that goes on lost its process: %s %q %q", a.Status, a.Output, a.Detail)
	}
	allGone(t, pids, 1)
	if !alive(orphan) {
		t.Error("a process that no run has started was killed")
	}
}
