package gate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestInMemory: the command gets a temporary folder in memory if there is room, and runs in any case. The script exits as the
// command did, and leaves nothing behind.
func TestInMemory(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		folder, freeKiB string
		used            bool
	}{
		"enough room":    {"", "8000000", true},
		"too small":      {"", "65536", false},
		"no such folder": {"missing", "8000000", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, memory := t.TempDir(), t.TempDir()
			program(t, dir, "df", "echo titles; echo tmpfs 9000000 0 "+c.freeKiB)
			env := []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "TMPDIR=" + dir, "GATE_MEMORY=" + filepath.Join(memory, c.folder)}
			code, out := script(t, dir, env, "in-memory", "sh", "-c", "mktemp && exit 7")
			if code != 7 || strings.HasPrefix(out, memory) != c.used {
				t.Errorf("exit code %d, want 7; the temporary file is %q, want it in memory: %t", code, out, c.used)
			}
			if left, err := os.ReadDir(memory); err != nil || len(left) > 0 {
				t.Errorf("left behind: %v (%v)", left, err)
			}
		})
	}
}
