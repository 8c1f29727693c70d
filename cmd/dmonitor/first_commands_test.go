package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The first commands that somebody types work as they are printed: on the page about installing, in the manual page, and
// after the installation of the package. tests/cluster runs the page "Getting started".
func TestFirstCommands(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		file, from, to string
		packaged       bool // the package has created the folders
	}{
		{"docs/operations/install.md", "## How do I install it on Debian?", "\n## ", true},
		{"packaging/man/dmonitor.8.md", "# SET UP", "\n# ", true},
		{"packaging/scripts/postinst", "dmonitor is running", "# Files of an older tool", true},
	} {
		t.Run(filepath.Base(c.file), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(filepath.Join("../..", c.file))
			if err != nil {
				t.Fatal(err)
			}
			_, part, ok := strings.Cut(string(text), c.from)
			part, _, ends := strings.Cut(part, c.to)
			if !ok || !ends {
				t.Fatalf("%s has no part from %q to %q", c.file, c.from, c.to)
			}
			etc := filepath.Join(t.TempDir(), "dmonitor")
			if c.packaged {
				for _, dir := range []string{"hosts.d", "alert.d", "plugins", "revoked.d"} {
					if err := os.MkdirAll(filepath.Join(etc, dir), 0o755); err != nil {
						t.Fatal(err)
					}
				}
			}
			script := strings.Join(append(commandsIn(part), "dmonitor validate"), "\n")
			sh := exec.CommandContext(t.Context(), "sh", "-ex")
			sh.Stdin = strings.NewReader(strings.ReplaceAll(script, "/etc/dmonitor", etc))
			sh.Env = append(os.Environ(), "DMONITOR_CONFIG="+etc, "DMONITOR_DATA="+t.TempDir(), "DMONITOR_CLIENT_LISTEN=127.0.0.1:1")
			out, err := sh.CombinedOutput()
			if err != nil || !strings.Contains(script, "dmonitor add ") || !strings.Contains(string(out), "on 1 host, 1 recipient") {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

// commandsIn returns the lines that set up the configuration folder.
func commandsIn(text string) (commands []string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if printed, ok := strings.CutPrefix(line, `echo "`); ok {
			line = strings.TrimSpace(strings.TrimSuffix(printed, `"`))
		}
		for _, first := range []string{"mkdir ", "touch ", "printf ", "dmonitor add ", "dmonitor keygen ", "dmonitor validate"} {
			if strings.HasPrefix(line, first) {
				commands = append(commands, line)
			}
		}
	}
	return commands
}
