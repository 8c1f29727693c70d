//go:build plugins

package plugins

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// built builds dmonitor-plugins once and returns the binary's path.
var built = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "dmonitor-plugins-bin-")
	if err != nil {
		return "", err
	}
	binary := filepath.Join(dir, "dmonitor-plugins")
	return binary, testkit.Build(binary, "../../plugins", "./cmd/dmonitor-plugins")
})

func TestMain(m *testing.M) {
	code := m.Run()
	rig.RemoveBinary()
	if binary, err := built(); err == nil {
		os.RemoveAll(filepath.Dir(binary))
	}
	os.Exit(code)
}

// check runs a plugin as a node does, with an empty environment, and returns its exit code and its output. It checks that
// the two agree. Without -t in args the plugin has a minute, because machines are shared.
func check(t *testing.T, name string, args ...string) (int, string) {
	t.Helper()
	exit, out, _ := checkWith(t, nil, name, args...)
	return exit, out
}

// checkWith is check with further variables. It also returns the evidence about the phases, if a variable asks for it.
func checkWith(t *testing.T, env []string, name string, args ...string) (int, string, []byte) {
	t.Helper()
	return checkUnder(t, nil, env, name, args...)
}

// checkUnder is checkWith for a plugin that another command starts. That command gets the plugin's command as its last arguments.
func checkUnder(t *testing.T, starter, env []string, name string, args ...string) (int, string, []byte) {
	t.Helper()
	binary, err := built()
	if err != nil {
		t.Fatal(err)
	}
	words := slices.Concat(starter, []string{binary, name}, args)
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Env = append([]string{"PATH=/usr/bin:/bin", "LANG=C.UTF-8", "DMONITOR_TIMEOUT=60"}, env...)
	out, err := cmd.Output()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	evidence, out := frames.CutEvidence(out)
	evidence, _ = frames.CutAdvice(evidence)
	code, line := cmd.ProcessState.ExitCode(), string(out)
	if line == "" || strings.HasPrefix(line, "OK\n") || strings.HasPrefix(line, "FAIL ") != (code == 2) {
		t.Errorf("%s %v: exit code %d and output %q don't agree", name, args, code, line)
	}
	return code, line, evidence
}

// row is one call of a plugin and the expected result.
type row struct {
	rule string
	args []string
	exit int    // 0 ok, 1 warning, 2 fail, 3 unknown
	want string // is in the output
}

// checks runs all the calls.
func checks(t *testing.T, name string, rows []row) {
	t.Helper()
	for _, r := range rows {
		t.Run(r.rule, func(t *testing.T) {
			exit, out := check(t, name, r.args...)
			t.Logf("%s %s: %s", name, strings.Join(r.args, " "), strings.TrimSpace(out))
			if exit != r.exit || !strings.Contains(out, r.want) {
				t.Errorf("exit code %d, output %q\nwant %d and %q", exit, out, r.exit, r.want)
			}
		})
	}
}
