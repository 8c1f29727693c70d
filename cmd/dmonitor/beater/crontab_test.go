package beater

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

// The line tries one node after the other with the job's exit code, and stops at the first that takes it.
func TestCrontabTriesEachNode(t *testing.T) {
	t.Parallel()
	const curl = `curl() { for last; do :; done; echo "$last"; case $last in *up*) ;; *) return 7;; esac; }; `
	for _, c := range []struct{ addresses, want string }{
		{"https://up/ping/k/a", "https://up/ping/k/a/3"},
		{"http://up/p http://b/p", "http://up/p/3?addresses=2"},
		{"http://a/p http://[::1]:1/p http://up/it's http://d/p", "http://a/p/3?addresses=4 http://[::1]:1/p/3?addresses=4 http://up/it's/3?addresses=4"},
	} {
		script := filepath.Join(t.TempDir(), "line")
		if err := os.WriteFile(script, []byte(curl+"(exit 3); "+beat.CrontabReport(strings.Fields(c.addresses))), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.CommandContext(t.Context(), "sh", script).Output()
		if got := strings.Join(strings.Fields(string(out)), " "); got != c.want || err != nil {
			t.Errorf("%s: asked %s, want %s; %v", c.addresses, got, c.want, err)
		}
	}
}

func TestCrontabSuitsCron(t *testing.T) {
	t.Parallel()
	if line := beat.CrontabReport([]string{"https://example.com/a%20b"}); !strings.Contains(line, `a\%20b`) {
		t.Errorf("cron would cut %s", line)
	}
	if line := beat.CrontabReport(strings.Fields(strings.Repeat("https://"+strings.Repeat("a", 120)+" ", 9))); len(line) > 900 {
		t.Errorf("%d bytes for nine nodes", len(line))
	}
}
