package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"
)

// verdict is what became of a mutant.
type verdict int

const (
	invalid  verdict = iota // it doesn't compile
	caught                  // a test failed, or ran far too long
	survived                // all tests of its package passed
)

// bench runs the tests of a package with one break. The source files are never changed: the compiler gets an overlay.
type bench struct {
	scratch string
	// limits has the processor time that the tests of each package may use. A break may cause an endless loop, and a busy machine
	// mustn't look like one.
	limits map[string]time.Duration
}

func (b *bench) try(ctx context.Context, m mutant) (verdict, error) {
	limit, err := b.limitOf(ctx, m.dir())
	if err != nil {
		return invalid, err
	}
	overlay, err := b.overlay(m)
	if err != nil {
		return invalid, err
	}
	if _, err := b.compile(ctx, m.dir(), "-overlay="+overlay); err != nil {
		return invalid, unlessExit(ctx, err)
	}
	if _, err := b.run(ctx, m.dir(), limit); err != nil {
		return caught, unlessExit(ctx, err)
	}
	return survived, nil
}

// unlessExit returns nil if a program ran, and only ended with an error.
func unlessExit(ctx context.Context, err error) error {
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		return ctx.Err()
	}
	return err
}

// limitOf runs the tests of a package without a break, once. If they failed anyway, every break would count as caught.
func (b *bench) limitOf(ctx context.Context, dir string) (time.Duration, error) {
	if limit, known := b.limits[dir]; known {
		return limit, nil
	}
	if output, err := b.compile(ctx, dir); err != nil {
		return 0, fmt.Errorf("compile the tests of %s: %w\n%s", dir, err, output)
	}
	used, err := b.run(ctx, dir, time.Hour)
	if err != nil {
		return 0, fmt.Errorf("the tests of %s fail without a break: %w", dir, err)
	}
	b.limits[dir] = 3*time.Second + 5*used
	return b.limits[dir], nil
}

// overlay stores the broken file, and returns the name of the file that points the compiler to it.
func (b *bench) overlay(m mutant) (string, error) {
	source, err := os.ReadFile(m.file)
	if err != nil {
		return "", err
	}
	broken, overlay := filepath.Join(b.scratch, "broken.go"), filepath.Join(b.scratch, "overlay.json")
	replace, err := json.Marshal(map[string]map[string]string{"Replace": {m.file: broken}})
	if err != nil {
		return "", err
	}
	return overlay, errors.Join(os.WriteFile(broken, []byte(m.applyTo(string(source))), 0o600), os.WriteFile(overlay, replace, 0o600))
}

func (b *bench) program() string { return filepath.Join(b.scratch, "tests") }

// compile builds the tests of a package. For a package without tests, it leaves no program.
func (b *bench) compile(ctx context.Context, dir string, flags ...string) (output []byte, _ error) {
	if err := os.RemoveAll(b.program()); err != nil {
		return nil, err
	}
	args := append([]string{"test", "-c", "-vet=off", "-ldflags=-s -w", "-o", b.program()}, flags...)
	return exec.CommandContext(ctx, "go", append(args, "./"+dir)...).CombinedOutput()
}

// limited runs the program $2, if there is one, with $1 seconds of processor time and 4 GB of memory.
const limited = `[ -e "$2" ] || exit 0; ulimit -t "$1"; ulimit -v 4000000; exec "$2" -test.failfast -test.timeout=5m`

// run runs the compiled tests, and returns the processor time that they used.
func (b *bench) run(ctx context.Context, dir string, limit time.Duration) (time.Duration, error) {
	tests := exec.CommandContext(ctx, "sh", "-c", limited, "sh", strconv.Itoa(int(limit.Seconds())), b.program())
	tests.Dir = dir
	// A property test that fails would search for the smallest input, and store it in the tree.
	tests.Env = append(os.Environ(), "RAPID_SEED=1", "RAPID_SHRINKTIME=1ms", "RAPID_NOFAILFILE=true")
	if err := tests.Run(); err != nil {
		return 0, err
	}
	return tests.ProcessState.UserTime() + tests.ProcessState.SystemTime(), nil
}
