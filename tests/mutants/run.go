package main

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// outcome is how one run of the tests has ended.
type outcome struct {
	failed  bool
	test    string        // the first one that failed; empty after a crash, or if the time was over
	used    time.Duration // processor time
	output  string
	reached []string // the ids of the breaks whose statements have run
}

// limited runs a program, if it exists, with $0 seconds of processor time and 4 GB of memory.
const limited = `[ -e "$1" ] || exit 0; ulimit -t "$0"; ulimit -v 4000000; exec "$@"`

// run runs the tests that a flag selects with the break that has an id, until the first one fails.
func (p *program) run(ctx context.Context, id, selection string) (outcome, error) {
	temporary, err := os.MkdirTemp("", "") // Tests that are killed don't remove their files.
	if err != nil {
		return outcome{}, err
	}
	defer os.RemoveAll(temporary)
	untilFailure, stop := context.WithCancel(ctx)
	defer stop()

	args := []string{"-c", limited, strconv.Itoa(int(p.limit.Seconds())), p.path(), "-test.failfast"}
	args = append(args, "-test.parallel="+strconv.Itoa(p.parallel()), selection)
	if p.usesClock { // Other tests have only the limit above. At idle priority they may stand still for minutes, which is no caught break.
		args = append(args, "-test.timeout=10m")
	}
	tests := exec.CommandContext(untilFailure, "sh", slices.Concat(args, p.flags)...)
	tests.Dir = p.dir
	// A property test that fails would search for the smallest input, and store it in the tree.
	tests.Env = append(os.Environ(), "RAPID_SEED=1", "RAPID_SHRINKTIME=1ms", "RAPID_NOFAILFILE=true")
	notes := filepath.Join(temporary, "reached")
	tests.Env = append(tests.Env, "MUTANT="+id, "MUTANTS_REACHED="+notes, "TMPDIR="+temporary)
	w := &watcher{stop: stop}
	tests.Stdout = w
	if p.usesClock {
		tests.WaitDelay = time.Second // A plugin may outlive the tests.
	}
	err = tests.Run()
	state := tests.ProcessState
	if state == nil {
		return outcome{}, err
	}
	reached, _ := os.ReadFile(notes) // It is missing if nothing was reached.
	return outcome{
		failed: !state.Success(), test: w.failed, used: state.UserTime() + state.SystemTime(),
		output: w.output.String(), reached: strings.Fields(string(reached)),
	}, ctx.Err()
}

// watcher reads the output of tests, and stops them at the first failure. With -failfast alone, all parallel tests would still run.
type watcher struct {
	stop   func()
	failed string
	output bytes.Buffer
}

var failure = regexp.MustCompile(`(?m)^--- FAIL: (\w+) `)

func (w *watcher) Write(text []byte) (int, error) {
	if match := failure.FindSubmatch(text); match != nil && w.failed == "" {
		w.failed = string(match[1])
		w.stop()
	}
	return w.output.Write(text)
}
