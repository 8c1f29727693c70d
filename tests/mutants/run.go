package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// outcome is how one run of the tests has ended.
type outcome struct {
	failed bool
	test   string        // the first one that failed; empty after a crash, or if the time was over
	used   time.Duration // processor time
	output string
}

// catches reports whether a test fails with a break, or runs far too long.
func (p *program) catches(ctx context.Context, m mutant) (bool, error) {
	run := func(id string, flags ...string) (outcome, error) { return p.run(ctx, id, flags...) }
	if p.usesClock {
		return failsOnlyWith(m.id, run)
	}
	o, err := run(m.id)
	return o.failed, err
}

// failsOnlyWith reports whether a break makes a test fail that may also fail on a busy machine. So that test is run twice more: it must
// fail with the break, and pass without it. Otherwise it is left out, and the other tests decide.
func failsOnlyWith(id string, run func(id string, flags ...string) (outcome, error)) (bool, error) {
	const attempts = 4
	unreliable := "^$"
	for range attempts {
		skip := "-test.skip=" + unreliable
		first, err := run(id, skip)
		if err != nil || !first.failed {
			return false, err
		}
		same := skip
		if first.test != "" {
			same = "-test.run=^" + first.test + "$"
		}
		with, errWith := run(id, same)
		without, errWithout := run("", same)
		if err := errors.Join(errWith, errWithout); err != nil {
			return false, err
		}
		if with.failed && !without.failed {
			return true, nil
		}
		fmt.Printf("not counted for %s: the failure of %q may have another cause\n", id, first.test)
		unreliable += "|^" + first.test + "$"
	}
	return false, fmt.Errorf("try %s: the tests fail at random", id)
}

// limited runs a program, if it exists, with $0 seconds of processor time and 4 GB of memory.
const limited = `[ -e "$1" ] || exit 0; ulimit -t "$0"; ulimit -v 4000000; exec "$@"`

// run runs the tests with the break that has an id, until the first one fails.
func (p *program) run(ctx context.Context, id string, flags ...string) (outcome, error) {
	temporary, err := os.MkdirTemp("", "") // Tests that are killed don't remove their files.
	if err != nil {
		return outcome{}, err
	}
	defer os.RemoveAll(temporary)
	untilFailure, stop := context.WithCancel(ctx)
	defer stop()

	args := []string{"-c", limited, strconv.Itoa(int(p.limit.Seconds())), p.path(), "-test.failfast", "-test.timeout=10m"}
	if p.usesClock {
		args = append(args, "-test.parallel=12")
	}
	tests := exec.CommandContext(untilFailure, "sh", slices.Concat(args, flags, p.flags)...)
	tests.Dir = p.dir
	// A property test that fails would search for the smallest input, and store it in the tree.
	tests.Env = append(os.Environ(), "MUTANT="+id, "TMPDIR="+temporary, "RAPID_SEED=1", "RAPID_SHRINKTIME=1ms", "RAPID_NOFAILFILE=true")
	w := &watcher{stop: stop}
	tests.Stdout = w
	tests.WaitDelay = time.Second // A plugin may outlive the tests.
	err = tests.Run()
	state := tests.ProcessState
	if state == nil {
		return outcome{}, err
	}
	return outcome{failed: !state.Success(), test: w.failed, used: state.UserTime() + state.SystemTime(), output: w.output.String()}, ctx.Err()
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
