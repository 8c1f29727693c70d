package beater

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Exit codes, as shells have them.
const (
	exitCantRun  = 126
	exitNotFound = 127
	exitSignal   = 128 // plus the signal's number
)

// Job is a command with its streams.
type Job struct {
	Command        []string
	Env            []string
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Private        bool // its output is not reported
}

// Run runs a job, reports its start and its end, and returns its exit code. The error says what else went wrong.
func (r *Reporter) Run(ctx context.Context, j Job) (exit int, err error) {
	signals, stop := Signals()
	defer stop()
	run, started := newRunID(), make(chan struct{})
	go func() {
		defer close(started)
		// A lost start does no harm, because the end has the run time.
		_, _ = r.tryEach(context.WithoutCancel(ctx), request{suffix: "/start", query: url.Values{"rid": {run}}})
	}()
	var last tail
	exit, took, err := j.run(signals, &last)
	if err != nil {
		last.add([]byte("\n" + err.Error() + "\n"))
	}
	<-started // A start that arrived after its end would look like a job that hangs.
	return exit, errors.Join(err, r.deliver(ctx, ended("/"+strconv.Itoa(exit), run, took, "text/plain; charset=utf-8", last.lines())))
}

// run runs the job to its end. The error is about what the job can't say itself.
func (j Job) run(signals <-chan os.Signal, last *tail) (exit int, took time.Duration, err error) {
	out := j.outputs(last)
	began := time.Now()
	cmd, err := j.start(j.Command, out)
	if errors.Is(err, syscall.ENOEXEC) { // a script without "#!", which cron's shell would run
		cmd, err = j.start(append([]string{"/bin/sh", cmd.Path}, j.Command[1:]...), out)
	}
	if err != nil {
		_ = out.finish() // There was no output.
		if errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist) {
			return exitNotFound, 0, fmt.Errorf("can't run %s: not found", j.Command[0])
		}
		return exitCantRun, 0, fmt.Errorf("can't run %s: %w", j.Command[0], cmp.Or(errors.Unwrap(err), err))
	}
	wait(cmd, signals)
	took, exit, err = time.Since(began), cmd.ProcessState.ExitCode(), out.finish()
	if status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		exit = exitSignal + int(status.Signal())
		last.add(fmt.Appendf(nil, "\nended by the signal %s\n", unix.SignalName(status.Signal())))
	}
	if err != nil { // A dump that didn't fit on the disk is no success.
		return max(exit, 1), took, fmt.Errorf("pass on the output of %s: %w", j.Command[0], err)
	}
	return exit, took, nil
}

// start starts the job in this process's group, so that it can use the terminal.
func (j Job) start(argv []string, out *outputs) (*exec.Cmd, error) {
	cmd := exec.Command(argv[0], argv[1:]...) //nolint:gosec,noctx // It is the user's own command, and only a signal may end it.
	if errors.Is(cmd.Err, exec.ErrDot) {
		cmd.Err = nil // PATH says so, and a shell would do it.
	}
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = j.Env, j.Stdin, out.stdout, out.stderr
	return cmd, cmd.Start()
}

// wait passes on signals until the job has ended.
func wait(cmd *exec.Cmd, signals <-chan os.Signal) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = cmd.Wait() // ProcessState has the result.
	}()
	for {
		select {
		case <-done:
			return
		case s := <-signals:
			// The terminal has sent Ctrl-C to the job already, and many programs give up their clean-up at a second one.
			if typed := (s == syscall.SIGINT || s == syscall.SIGQUIT) && inForeground(); !typed && s != syscall.SIGPIPE {
				_ = cmd.Process.Signal(s) // It fails only if the job has just ended.
			}
		}
	}
}

// inForeground reports whether this process gets the signals of a terminal's keys.
func inForeground() bool {
	tty, err := os.Open("/dev/tty")
	if err != nil {
		return false
	}
	defer tty.Close()
	group, err := unix.IoctlGetInt(int(tty.Fd()), unix.TIOCGPGRP)
	return err == nil && group == syscall.Getpgrp()
}

// newRunID returns a random UUID, which pairs a start with its end.
func newRunID() string {
	var b [16]byte
	_, _ = rand.Read(b[:]) // It never fails.
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
