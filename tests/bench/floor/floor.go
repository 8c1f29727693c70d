// Package floor has the programs that the benchmarks compare dmonitor with: the least that running a plugin costs (a loop in
// C), and the least that a request costs (a loop in Go, in the folder plain).
package floor

import (
	"cmp"
	"embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

//go:embed testdata/loop.c testdata/ok.c
var sources embed.FS

// Loop compiles the loop in C and returns its path.
func Loop(t testing.TB) string { return compile(t, filepath.Join(t.TempDir(), "loop"), "loop.c") }

// Plugin compiles the smallest plugin to this path.
func Plugin(t testing.TB, path string) string { return compile(t, path, "ok.c", "-static") }

func compile(t testing.TB, path, source string, flags ...string) string {
	t.Helper()
	text, err := sources.ReadFile("testdata/" + source)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("cc", append(flags, "-O2", "-x", "c", "-o", path, "-")...)
	cmd.Stdin = strings.NewReader(string(text))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("compile %s: %v\n%s", source, err, out)
	}
	return path
}

// Run has the loop in C run a plugin so many times, width at once. It returns the processor time and the time of one run.
func Run(t testing.TB, loop, plugin string, width, runs int) (cpu, wall time.Duration) {
	t.Helper()
	out, err := exec.Command(loop, strconv.Itoa(width), strconv.Itoa(runs), plugin).Output()
	if err != nil {
		t.Fatalf("C loop: %v", err)
	}
	var good int
	var cpuSeconds, wallSeconds float64
	if _, err := fmt.Sscan(string(out), &good, &cpuSeconds, &wallSeconds); err != nil || good != runs {
		t.Fatalf("C loop: %q: %d of %d answers are good (%v)", out, good, runs, err)
	}
	each := func(seconds float64) time.Duration {
		return time.Duration(seconds / float64(runs) * float64(time.Second))
	}
	return each(cpuSeconds), each(wallSeconds)
}

// Median returns the middle one of some measurements.
func Median[T cmp.Ordered](all []T) T {
	sorted := slices.Sorted(slices.Values(all))
	return sorted[len(sorted)/2]
}

// Start starts a program that ends when stop is called, when the benchmark ends, or when this process does, however that ends.
func Start(b *testing.B, path string, args ...string) (pid int, stop func()) {
	b.Helper()
	const keeper = `"$@" </dev/null & cat >/dev/null; kill $! 2>/dev/null; wait`
	cmd := exec.Command("sh", append([]string{"-c", keeper, "sh", path}, args...)...)
	cmd.Stderr = os.Stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		b.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	ended := false
	stop = func() {
		if !ended {
			ended = true
			stdin.Close()
			_ = cmd.Wait() // it was killed
		}
	}
	b.Cleanup(stop)
	return cmd.Process.Pid, stop
}

// Build builds a Go program and returns its path.
func Build(b *testing.B, pkg string) string {
	b.Helper()
	out := b.TempDir() + "/program"
	if err := testkit.Build(out, ".", pkg); err != nil {
		b.Fatal(err)
	}
	return out
}
