//go:build install

package install

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const module = "github.com/dmonitor/dmonitor"

// TestGoInstall installs the latest commit as a user does, and runs the demo with the installed program.
func TestGoInstall(t *testing.T) {
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	commit := strings.TrimSpace(run(t, root, nil, "git", "rev-parse", "HEAD"))
	// A clone: the checkout itself may be a worktree, or shallow, or belong to somebody else.
	clone := filepath.Join(t.TempDir(), "dmonitor.git")
	run(t, root, nil, "git", "-c", "safe.directory=*", "clone", "--quiet", "--bare", "--no-local", root, clone)
	run(t, clone, nil, "git", "update-ref", "refs/heads/installed", commit)

	bin := t.TempDir()
	env := append(os.Environ(),
		"GOBIN="+bin, "GOWORK=off", "GOFLAGS=-trimpath -gcflags=all=-dwarf=false", "CGO_ENABLED=0", "GOPRIVATE="+module,
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://"+clone+".insteadOf", "GIT_CONFIG_VALUE_0=https://"+module)
	run(t, t.TempDir(), env, "go", "install", module+"/cmd/dmonitor@"+commit)

	dmonitor := filepath.Join(bin, "dmonitor")
	if version := run(t, bin, nil, dmonitor, "--version"); !strings.Contains(version, commit[:7]) {
		t.Errorf("--version prints %q, want commit %s", version, commit[:7])
	}
	output := run(t, bin, nil, dmonitor, "demo", "--once")
	if !strings.Contains(output, "DOWN") {
		t.Errorf("the demo does not show an outage:\n%s", output)
	}
}

// run returns a program's output, and fails the test with it if the program fails.
func run(t *testing.T, dir string, env []string, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = dir, env, time.Minute
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}
