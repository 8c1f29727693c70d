package plugin

import (
	"context"
	"os/exec"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
)

// runPortable runs a command with os/exec. It costs a goroutine and a wake-up per pipe more than runFast. And it learns only
// after the plugin was reaped that the plugin has ended: before the group is killed, the kernel could in theory give the
// group's id to another one.
func (r *Runner) runPortable(ctx context.Context, c command, buf *buffers) outcome {
	limit, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	stdout, stderr := headBuffer{buf: buf.out[:0]}, headBuffer{buf: buf.err[:0]}
	outputs, err := child.NewOutputs(&stdout, &stderr)
	if err != nil {
		return notRun(child.StartError(c.path, err))
	}
	var killed, crowded atomic.Bool
	var cmd *exec.Cmd
	started, err := child.Start(limit, func() error {
		cmd = exec.CommandContext(limit, c.path)
		cmd.Args, cmd.Env, cmd.Dir = c.argv, c.env, "/"
		cmd.Stdin, cmd.Stdout, cmd.Stderr = r.stdin, outputs.Stdout, outputs.Stderr
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		cmd.Cancel = func() error {
			killed.Store(true)
			crowded.Store(r.limiter.Crowded())
			return child.KillGroup(cmd.Process.Pid)
		}
		return cmd.Start()
	})
	if err != nil {
		outputs.Finish(0)
		return notRun(child.StartError(c.path, err))
	}
	setOOMScore(strconv.Itoa(cmd.Process.Pid), scoreOfPlugins)
	r.limiter.Apply(cmd.Process.Pid)
	defer unobserved(ctx)()
	_ = cmd.Wait() // ProcessState has the result; a broken pipe or a late grandchild doesn't matter
	outputs.Finish(outputGrace)
	ended := time.Now()
	if isCrowded(stdout.buf, stderr.buf) && r.limiter.Crowded() {
		crowded.Store(true)
	}
	_ = child.KillGroup(cmd.Process.Pid) // what is left of the group
	started.End(cmd.Process.Pid)
	o := outcome{
		ended:  ended,
		Stdout: stdout.buf, Stderr: stderr.buf, Cut: stdout.cut, Limits: r.limiter.Limits(), Crowded: crowded.Load(),
	}
	if ws, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok {
		usage, _ := cmd.ProcessState.SysUsage().(*syscall.Rusage)
		o.setEnd(ws, usage)
	}
	switch {
	case killed.Load() && ctx.Err() != nil:
		o.stopped = true
	case killed.Load():
		o.TimedOut = c.timeout
	}
	return o
}

// muchMemory is the least memory that setEnd examines, in KiB: few plugins use so much, and all others save a system call.
const muchMemory = 32 << 10

// setEnd stores how a process ended, and what it used. On Linux a process starts with the memory of the one that
// started it, so less than the maximum of this process proves nothing.
func (o *outcome) setEnd(ws syscall.WaitStatus, usage *syscall.Rusage) {
	var own syscall.Rusage
	if usage != nil && usage.Maxrss > muchMemory && syscall.Getrusage(syscall.RUSAGE_SELF, &own) == nil && usage.Maxrss > own.Maxrss {
		o.Resident = uint64(usage.Maxrss) << 10 // in KiB, by getrusage(2) of Linux
	}
	if usage != nil {
		o.usage = Usage{CPU: max(time.Duration(usage.Utime.Nano()+usage.Stime.Nano()), 1), Memory: o.Resident}
	}
	if ws.Signaled() {
		o.Signal = ws.Signal()
		return
	}
	o.Exit = ws.ExitStatus()
}

// headBuffer stores the first bytes written to it, as many as fit, and discards the rest.
type headBuffer struct {
	buf []byte
	cut bool
}

func (k *headBuffer) Write(p []byte) (int, error) {
	room := cap(k.buf) - len(k.buf)
	if len(p) > room {
		k.cut = true
	}
	k.buf = append(k.buf, p[:min(room, len(p))]...)
	return len(p), nil
}
