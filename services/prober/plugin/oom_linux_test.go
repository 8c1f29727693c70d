package plugin

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTheKernelKillsPluginsFirst(t *testing.T) {
	const awaitScore = "until [ $(cat /proc/$$/oom_score_adj) = 1000 ]; do sleep 0.01; done"
	bothWays(t, func(t *testing.T, r *Runner, dir string) {
		script := "#!/bin/sh\n" + awaitScore + "\necho OK\n"
		if !r.portable.Load() { // This child is usually older than the score, so it doesn't inherit it.
			script = "#!/bin/sh\nsh -c '" + awaitScore + "'\n" + awaitScore + "\necho OK\n"
		}
		put(t, dir, "waits", script, 0o755)
		if a := r.Run(t.Context(), order("waits", patient)); a.Status != events.OK {
			t.Errorf("%s %q", a.Status, a.Output)
		}
	})
}

func TestTheKernelKillsTheWorkerNext(t *testing.T) {
	_, dir, _ := newResident(t)
	if score, err := os.ReadFile(fmt.Sprintf("/proc/%d/oom_score_adj", workerOf(t, dir))); string(score) != "900\n" {
		t.Errorf("its score is %q (%v)", score, err)
	}
}

func TestMemoryOfAPluginThatHangs(t *testing.T) {
	r, dir := newRunner(t, false)
	put(t, dir, "large", "#!/bin/sh\ndd if=/dev/zero bs=20M count=1 | { head -c 1 >/dev/null; sleep 2; }\n", 0o755)
	put(t, dir, "small", "#!/bin/sh\nsleep 1\n", 0o755)
	for name, want := range map[string]uint64{"large": 20, "small": 0} {
		if got := r.Run(t.Context(), order(name, patient)).Usage.Memory >> 20; got < want || got > 2*want {
			t.Errorf("%s: %d MB, want about %d", name, got, want)
		}
	}
}

func TestFailOfAShellWhoseChildWasKilled(t *testing.T) {
	r, dir := newRunner(t, false)
	put(t, dir, "shell", "#!/bin/sh\nsh -c 'kill -9 $$' || echo FAIL no answer\n", 0o755)
	put(t, dir, "honest", "#!/bin/sh\necho FAIL no answer\n", 0o755)
	before := r.kills.count
	if a := r.Run(t.Context(), order("shell", patient)); a.Status != events.Fail && countOOMKills() == before {
		t.Errorf("the kernel has killed nothing: %s %q", a.Status, a.Output)
	}
	r.kills.count = "another"
	for name, want := range map[string]events.Status{"shell": events.Unknown, "honest": events.Fail} {
		if a := r.Run(t.Context(), order(name, patient)); a.Status != want {
			t.Errorf("%s, after a kill: %s %q, want %s", name, a.Status, a.Output, want)
		}
	}
}

func TestAKillCountsForAMinute(t *testing.T) {
	k := oomKills{count: "4"}
	start := time.Now()
	for _, c := range []struct {
		count string
		after time.Duration
		want  bool
	}{{"4", 0, false}, {"5", time.Hour, true}, {"5", time.Hour + 59*time.Second, true}, {"5", time.Hour + time.Minute, false}} {
		if got := k.lately(c.count, start.Add(c.after)); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
