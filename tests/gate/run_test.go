package gate

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// TestRun: both scripts run every stage even if another one failed, and fail if any stage failed. At the end they repeat why,
// and list what could not be checked. The stages are stubs here.
func TestRun(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		script, make string
		code         int
		want         []string
	}{
		"all fine": {
			".ci/run", "echo ran $1", 0,
			[]string{"ran test\n", "ran test-cluster\n", "ran demo --once\n", "all N stages are fine"},
		},
		"the tests fail": {
			".ci/run", "echo ran $1; [ $1 != test ] || echo $* | grep -q RACE=1", 1,
			[]string{"ran lint\n", "ran test-upgrade\n", "FAIL (exit code 1)   test ", "fine                 lint ", "1 of N stages failed"},
		},
		"the last one fails": {
			".ci/long", "echo ran $1; [ $1 != test-storm ]", 1,
			[]string{"FAIL (exit code 1)   storm ", "1 of N stages failed"},
		},
		"the idle lane fails": {
			".ci/long", "echo ran $1; [ $1 != cross ]", 1,
			[]string{"FAIL (exit code 1)   cross ", "fine                 sim ", "1 of N stages failed"},
		},
		"real nodes fail": {
			".ci/run", "[ $1 != test-cluster ] || echo $* | grep -q exec=", 1,
			[]string{"FAIL (exit code 1)   cluster ", "fine                 demo ", "1 of N stages failed"},
		},
		"a stage runs out of time": {
			".ci/run", "echo ran $1; [ $1 != lint ] || exit 124", 1,
			[]string{"FAIL (out of time)   lint ", "1 of N stages failed"},
		},
		"the end says why": {
			".ci/run", `[ $1 != test ] || echo $* | grep -q RACE=1 || { printf -- '--- FAIL: TestA (0.1s)\n    a_test.go:7: want 1\n        {"level":"info"}\nok  b\nFAIL\tx\t1s\n'; exit 2; }`, 1,
			[]string{"\ntest: --- FAIL: TestA (0.1s)\ntest:     a_test.go:7: want 1\ntest: FAIL\tx\t1s\n1 of N stages failed"},
		},
		"it says why of a test that talks, too": {
			".ci/long", `[ "$*" != test-mta ] || { printf -- '=== RUN   TestA\n    a_test.go:7: well\n    a_test.go:8: want 1\n=== CONT  TestB\n    b_test.go:7: well\n` +
				`=== NAME  TestA\n    a_test.go:9: log of node-1:\n        {"level":"info"}\n    node.go:9: a was at the end: 0; its log:\n` +
				`--- FAIL: TestA (0.1s)\n=== NAME  TestB\n    b_test.go:8: well\n--- PASS: TestB (0.1s)\n'; exit 2; }`, 1,
			[]string{"\nmta:     a_test.go:7: well\nmta:     a_test.go:8: want 1\nmta: --- FAIL: TestA (0.1s)\n1 of N stages failed"},
		},
		"it has the input that a fuzz target failed with": {
			".ci/long", `[ "$1 $2" != "fuzz FUZZTIME=5000x" ] || { printf 'failing input a/1:\ngo test fuzz v1\nstring("x")\n--- FuzzB\nran\n'; exit 2; }`, 1,
			[]string{"\nfuzz: failing input a/1:\nfuzz: go test fuzz v1\nfuzz: string(\"x\")\n1 of N stages failed"},
		},
		"it names the test that hangs": {
			".ci/run", `[ $1 != test ] || { printf 'panic: test timed out\n\trunning tests:\n\t\tTestA (12m)\n\ngoroutine 1\n'; exit 2; }`, 1,
			[]string{"\ntest: panic: test timed out\ntest: \trunning tests:\ntest: \t\tTestA (12m)\n"},
		},
		"something can't be checked": {
			".ci/long", `[ $1 != vuln ] || echo "NOT CHECKED: known vulnerabilities"`, 0,
			[]string{"=== summary", "NOT CHECKED: known vulnerabilities\nall N stages are fine"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, out := newClone(t, c.make).sh(c.script)
			if code != c.code {
				t.Errorf("exit code %d, want %d; it printed:\n%s", code, c.code, out)
			}
			n := strconv.Itoa(len(begun(out)))
			for _, want := range c.want {
				want = strings.ReplaceAll(want, " N ", " "+n+" ")
				if !strings.Contains(out, want) {
					t.Errorf("does not say %q; it printed:\n%s", want, out)
				}
			}
		})
	}
}

// TestRunSharesCache: what .cache contains serves the next clone, too, but never two gates at the same time.
func TestRunSharesCache(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	kept := filepath.Join(dir, "kept")
	run := filepath.Join(dir, "clone", ".ci", "run")
	executable(t, run, "#!/bin/bash\ncd "+dir+"/clone\n"+read(t, filepath.Join(tree, ".ci/stages.sh"))+"begin ci 1\n")
	for _, c := range []struct {
		name, before string
		shared       bool
	}{
		{"a new clone", "", true},
		{"the same clone again", "", true},
		{"while another gate runs", "exec 7>" + kept + "/lock; flock 7; ", false},
		{"with a folder of its own", "", false},
	} {
		code, out := execute(t, dir, []string{"GATE_CACHE=" + dir + "/kept"}, "bash", "-c", c.before+run)
		to, _ := os.Readlink(filepath.Join(dir, "clone", ".cache"))
		_, err := os.Stat(filepath.Join(dir, "clone", ".cache", "ci"))
		if code != 0 || err != nil || (to == kept) != c.shared {
			t.Errorf("%s: exit code %d, %v, .cache leads to %q; it printed:\n%s", c.name, code, err, to, out)
		}
	}
}
