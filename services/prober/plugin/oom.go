package plugin

import (
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// When memory runs out, Linux kills the process with the highest score: its thousandths of the memory, plus oom_score_adj. The worker runs
// many checks, so it comes after the other plugins.
const scoreOfPlugins, scoreOfWorker = "1000", "900"

// setOOMScore sets oom_score_adj of a process, whose later children inherit it. It ignores errors: the process may have ended or be
// setuid, and other systems have no such file.
func setOOMScore(pid, score string) {
	fd, err := unix.Open("/proc/"+pid+"/oom_score_adj", unix.O_WRONLY|unix.O_CLOEXEC, 0)
	if err == nil {
		_, _ = unix.Write(fd, []byte(score))
		_ = unix.Close(fd)
	}
}

// countOOMKills returns how many processes Linux has killed for lack of memory; empty if that is unknown.
func countOOMKills() string {
	text, _ := os.ReadFile("/proc/vmstat")
	_, rest, _ := strings.Cut(string(text), "\noom_kill ")
	count, _, _ := strings.Cut(rest, "\n")
	return count
}

// oomKills follows that count. Suppose the kernel kills curl in "curl … || echo FAIL": the FAIL says nothing about the host. But the
// shell's word "Killed" alone proves nothing, because it may come from the host.
type oomKills struct {
	mu      sync.Mutex
	count   string
	changed time.Time // when another count was noticed
}

// lately takes the present count, and reports whether a change was noticed within the last minute.
func (k *oomKills) lately(count string, now time.Time) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if count != k.count {
		k.count = count
		k.changed = now
	}
	return now.Sub(k.changed) < time.Minute
}
