package gate

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// clone has the real scripts of both runs, and stand-ins for everything that they start.
type clone struct {
	t   *testing.T
	dir string
}

// newClone returns a clone whose make runs the given shell commands.
func newClone(t *testing.T, commands string) clone {
	t.Helper()
	c := clone{t, t.TempDir()}
	for _, name := range []string{"run", "long", "stages.sh", "programs", "compile"} {
		executable(t, filepath.Join(c.dir, ".ci", name), read(t, filepath.Join(tree, ".ci", name)))
	}
	program(t, c.dir, ".ci/need", "exit 0")
	program(t, c.dir, ".ci/retry", `exec "$@"`)
	program(t, c.dir, ".ci/in-memory", `exec "$@"`)
	program(t, c.dir, "bin/chrt", `shift 2; exec "$@"`) // At idle priority, a stage would wait for all other tests.
	program(t, c.dir, "bin/docker", "exit 0")
	program(t, c.dir, "bin/dmonitor", `echo "ran $*"`)
	program(t, c.dir, "bin/go", "echo stub")
	c.setMake(commands)
	return c
}

func (c clone) setMake(commands string) {
	c.t.Helper()
	program(c.t, c.dir, "bin/make", commands)
}

// sh runs a command line in the clone, and returns its exit code and its output.
func (c clone) sh(line string) (int, string) {
	c.t.Helper()
	return execute(c.t, c.dir, []string{"PATH=" + c.dir + "/bin:" + os.Getenv("PATH"), "GATE_CACHE=" + c.dir + "/kept", "SEED="}, "bash", "-c", line)
}

// must runs a command line, and returns its output. The test ends unless it has this exit code and prints all of want.
func (c clone) must(line string, code int, want ...string) string {
	c.t.Helper()
	got, out := c.sh(line)
	if got != code || slices.ContainsFunc(want, func(w string) bool { return !strings.Contains(out, w) }) {
		c.t.Fatalf("%s: exit code %d, want %d and %q; it printed:\n%s", line, got, code, want, out)
	}
	return out
}

// matches returns the first group of every match of a pattern, in which ^ and $ match at each line.
func matches(pattern, text string) (found []string) {
	for _, m := range regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	return found
}

// begun returns the stages that a run has begun, in their order.
func begun(out string) []string { return matches(`^=== (\S+) begins`, out) }

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
