package gate

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestPhasesDoNotOverlap: only stages that mostly wait run beside another one, and only after their programs are linked. The idle lane
// doesn't count here.
func TestPhasesDoNotOverlap(t *testing.T) {
	t.Parallel()
	waiting := strings.Fields("cluster upgrade demo netns elections browser plugins mta acme alertmanager metrics years")
	for _, line := range []string{".ci/run", ".ci/long"} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			// Each stage takes a moment, so that one that runs in the background overlaps the next.
			out := newClone(t, "sleep 0.1").must(line, 0)
			var running []string
			linked := false
			for _, event := range matches(`^=== (\S+ begins|\S+: fine)`, out) {
				if name, ended := strings.CutSuffix(event, ": fine"); ended {
					running = slices.DeleteFunc(running, func(n string) bool { return n == name })
					linked = linked || name == "programs"
					continue
				}
				name := strings.TrimSuffix(event, " begins")
				if line == ".ci/long" && slices.Contains(idleStages, name) {
					continue
				}
				if slices.Contains(waiting, name) && !linked {
					t.Errorf("%s begins before its programs are linked", name)
				}
				running = append(running, name)
				if len(running) > 1 && slices.ContainsFunc(running, func(n string) bool { return !slices.Contains(waiting, n) }) {
					t.Errorf("%q run at the same time", running)
				}
			}
			if !linked || len(running) > 0 {
				t.Errorf("the programs were linked: %t; never ended: %q", linked, running)
			}
		})
	}
}

// TestNoTestIsInNeitherRun: each target that tests or checks something is in one of the runs, with all of its tests.
func TestNoTestIsInNeitherRun(t *testing.T) {
	t.Parallel()
	c := newClone(t, `echo "ran $*"`)
	calls := matches(`^ran (.*)`, c.must(".ci/run && .ci/long && .ci/long --install", 0))
	calls = slices.DeleteFunc(calls, regexp.MustCompile(`-run |-skip |-exec=|PACKAGES=|TARGETS=|FUZZTIME=none`).MatchString)
	// The target chaos is a test of test-cluster with more rounds, test-deb and test-release build the manual, the packages and the release, and
	// compare measures for a page. So do the benchmarks, whose figures would mean nothing in a run, and a release has the soak in full length.
	// "make alone" compiles all of these.
	noTests := strings.Fields("help demo up down pictures compare bench bench-far bench-noise soak deb tarball release docs man chaos fmt clean")
	targets := slices.DeleteFunc(matches(`^([a-z-]+):.*## `, read(t, filepath.Join(tree, "Makefile"))), func(n string) bool {
		return slices.Contains(noTests, n)
	})
	if len(targets) < 20 {
		t.Fatalf("the Makefile has only %q", targets)
	}
	for _, want := range append(targets, "test-race", "test-elections RACE=1", "demo --once") {
		if !slices.ContainsFunc(calls, func(call string) bool { return strings.HasPrefix(call+" ", want+" ") }) {
			t.Errorf("neither .ci/run nor .ci/long runs all of %q", want)
		}
	}
}

// TestNamedTestsExist: "go test -run" passes if no test has the name. So a renamed test would silently leave the gate.
func TestNamedTestsExist(t *testing.T) {
	t.Parallel()
	all := testsByFolder(t)
	calls := matches(`^ran test-(.*-run .*)`, newClone(t, `echo "ran $*"`).must(".ci/run", 0))
	if len(calls) < 2 {
		t.Fatalf("the gate names tests only in %q", calls)
	}
	for _, call := range calls {
		folder := "tests/" + strings.Fields(call)[0]
		for _, name := range matches(`\b(Test[A-Z]\w+)`, call) {
			if !slices.Contains(all[folder], name) {
				t.Errorf("the gate names %s, which is not in %s", name, folder)
			}
		}
	}
}

// TestLargeTestsExist is the same for the tests that "make test-large" names.
func TestLargeTestsExist(t *testing.T) {
	t.Parallel()
	all := testsByFolder(t)
	_, recipe, _ := strings.Cut(read(t, filepath.Join(tree, "Makefile")), "\ntest-large:")
	recipe, _, _ = strings.Cut(recipe, "\n\n")
	calls := matches(`\./(\S+ -run '\^\w+)`, recipe)
	if len(calls) == 0 {
		t.Fatal("the target names no test")
	}
	for _, call := range calls {
		folder, name, _ := strings.Cut(call, " -run '^")
		if !slices.Contains(all[folder], name) {
			t.Errorf("the target names %s, which is not in %s", name, folder)
		}
	}
}

// TestLinkOnce: the linker runs once for each build ID. A failure is not stored, and other tools always run.
func TestLinkOnce(t *testing.T) {
	t.Parallel()
	dir, stored := t.TempDir(), t.TempDir()
	for _, tool := range []string{"link", "compile"} {
		program(t, dir, tool, `echo ran; echo "$4" >"$2"; [ "$4" != broken ]`)
	}
	for _, c := range []struct {
		tool, id, source, want string
		runs                   bool
		code                   int
	}{
		{"link", "a/b", "broken", "broken", true, 1},
		{"link", "a/b", "first", "first", true, 0},
		{"link", "a/b", "again", "first", false, 0},
		{"link", "a/c", "other", "other", true, 0},
		{"compile", "a/b", "package", "package", true, 0},
	} {
		result := filepath.Join(dir, "result")
		code, out := script(t, dir, []string{"GATE_LINKED=" + stored}, "link-once", filepath.Join(dir, c.tool), "-o", result, "-buildid="+c.id, c.source)
		if got := read(t, result); code != c.code || (out == "ran\n") != c.runs || got != c.want+"\n" {
			t.Errorf("%+v: exit code %d, the result is %q; it printed:\n%s", c, code, got, out)
		}
		if err := os.Remove(result); err != nil {
			t.Fatal(err)
		}
	}
}
