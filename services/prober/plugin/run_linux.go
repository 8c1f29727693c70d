package plugin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/internal/base/child"
)

// fastPath reports whether the kernel has process descriptors that can be polled (Linux 5.3, or a sandbox that has them).
func fastPath() bool {
	fd, err := unix.PidfdOpen(os.Getpid(), 0)
	if err != nil {
		return false
	}
	return unix.Close(fd) == nil
}

// runFast starts a plugin with vfork and waits for it in poll, on one thread from start to end. Compared with os/exec it
// saves the goroutines, the network poller and two of three wake-ups. The thread is locked because Pdeathsig refers to the
// thread that started the plugin, not to the process: the plugin would die if the runtime ended that thread. The lock keeps
// the thread until the plugin is gone. It blocks in poll anyway, so that costs nothing more.
func (r *Runner) runFast(ctx context.Context, c command, buf *buffers) (outcome, error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	p, err := r.start(ctx, c)
	if errors.Is(err, errNoPidfd) {
		return outcome{}, err
	}
	if err != nil {
		return notRun(child.StartError(c.path, err)), nil
	}
	p.out.buf, p.err.buf = buf.out[:0], buf.err[:0]
	unhook := context.AfterFunc(ctx, p.stop)
	began := time.Now()
	p.seen = observer{watcher: Watcher(ctx), began: began}
	ended := p.await(began.Add(c.timeout))
	o := outcome{ended: time.Now()}
	if o.ended.Sub(began) > firstLook {
		p.seen.read(p.pid)
	}
	if !ended {
		o.TimedOut = c.timeout
	}
	ws, gone := p.finish(ended)
	unhook()
	o.setEnd(ws, &p.usage)
	o.usage = p.seen.complete(o.usage, o.ended.Sub(began))
	o.Crowded = p.crowded
	o.stopped = p.isStopped()
	o.Stdout, o.Stderr, o.Cut, o.Limits = p.out.buf, p.err.buf, p.out.cut, r.limiter.Limits()
	if !gone {
		r.abandon(p)
	}
	return o, nil
}

// process is a plugin that was started.
type process struct {
	pid      int
	fd       int // its descriptor: readable when it has ended
	out, err pipe
	limiter  limiter
	started  child.Started
	crowded  bool           // see Seen
	usage    syscall.Rusage // when it was reaped
	seen     observer

	mu      sync.Mutex
	reaped  bool // its process id may belong to another process now
	stopped bool // the context ended
}

// start starts a plugin with two pipes. It returns errNoPidfd if the kernel has no descriptor for it.
func (r *Runner) start(ctx context.Context, c command) (*process, error) {
	var out, err [2]int
	if e := syscall.Pipe2(out[:], syscall.O_CLOEXEC); e != nil {
		return nil, fmt.Errorf("make a pipe: %w", e)
	}
	defer syscall.Close(out[1])
	if e := syscall.Pipe2(err[:], syscall.O_CLOEXEC); e != nil {
		syscall.Close(out[0])
		return nil, fmt.Errorf("make a pipe: %w", e)
	}
	defer syscall.Close(err[1])
	p := &process{fd: -1, out: pipe{fd: out[0]}, err: pipe{fd: err[0]}, limiter: r.limiter}
	attr := &syscall.ProcAttr{
		Dir: "/", Env: c.env, Files: []uintptr{r.stdin.Fd(), uintptr(out[1]), uintptr(err[1])},
		Sys: &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL, PidFD: &p.fd},
	}
	var e error
	p.started, e = child.Start(ctx, func() (e error) {
		p.pid, e = syscall.ForkExec(c.path, c.argv, attr)
		return e
	})
	if e == nil && p.fd < 0 {
		p.kill()
		p.reap()
		e = errNoPidfd
	}
	if e != nil {
		p.out.close()
		p.err.close()
		return nil, e
	}
	r.limiter.Apply(p.pid) // its process id is still its own, because it isn't reaped
	return p, nil
}

// await reads the plugin's output until the plugin has ended. It returns false if the deadline came first, or if the context
// has ended and the plugin still exists a moment later. At first it waits for the end alone: most plugins write a line and end,
// and so cost one wake-up instead of three.
func (p *process) await(deadline time.Time) bool {
	now := time.Now()
	early := now.Add(firstLook)
	if early.After(deadline) {
		early = deadline
	}
	if p.ended(now, early) {
		return true
	}
	for {
		set := [3]unix.PollFd{p.out.wanted(), p.err.wanted(), {Fd: int32(p.fd), Events: unix.POLLIN}}
		stopped := p.isStopped()
		if now = time.Now(); !now.Before(p.seen.next) {
			p.seen.look(p.pid, now)
		}
		n := poll(set[:], min(time.Until(deadline), time.Until(p.seen.next)))
		p.out.read(set[0].Revents)
		p.err.read(set[1].Revents)
		switch {
		case set[2].Revents != 0:
			return true
		case n == 0 && (stopped || !time.Now().Before(deadline)):
			return false
		case n > 0 && !time.Now().Before(deadline): // a flood of output must not delay the end
			return p.ended(deadline, deadline)
		}
	}
}

// ended waits only for the plugin's end.
func (p *process) ended(now, until time.Time) bool {
	set := [1]unix.PollFd{{Fd: int32(p.fd), Events: unix.POLLIN}}
	for {
		if poll(set[:], until.Sub(now)) > 0 {
			return true
		}
		if now = time.Now(); !now.Before(until) {
			return false
		}
	}
}

// finish reads the remaining output, kills what is left of the group and reaps the plugin. It returns false if the plugin
// was killed but still exists.
func (p *process) finish(ended bool) (syscall.WaitStatus, bool) {
	if ended {
		p.drain(time.Now().Add(outputGrace))
		p.crowded = isCrowded(p.out.buf, p.err.buf) && p.limiter.Crowded()
	} else {
		p.crowded = p.limiter.Crowded()
		p.kill()
		now := time.Now()
		if ended = p.ended(now, now.Add(child.KillTimeout)); ended {
			p.seen.read(p.pid) // A wait counts only when it is over.
			p.drain(now)
		}
	}
	p.out.close()
	p.err.close()
	if !ended {
		return 0, false
	}
	p.kill() // before reaping: until then no other process group can get the same id
	return p.reap(), true
}

// drain reads until all writers are gone, or until the time is over and no output is waiting.
func (p *process) drain(until time.Time) {
	for rounds := 0; p.out.open() || p.err.open(); rounds++ {
		set := [2]unix.PollFd{p.out.wanted(), p.err.wanted()}
		wait := time.Duration(0)
		if rounds > 0 { // usually the plugin has closed both
			wait = time.Until(until)
		}
		n := poll(set[:], wait)
		p.out.read(set[0].Revents)
		p.err.read(set[1].Revents)
		if late := !time.Now().Before(until); late && (n == 0 || rounds > 64) || p.isStopped() {
			return
		}
	}
}

// abandon leaves a plugin that SIGKILL can't end to a goroutine, which reaps it when it is gone.
func (r *Runner) abandon(p *process) {
	r.stuck.Add(1)
	go func() {
		defer r.stuck.Add(-1)
		for !p.ended(time.Now(), time.Now().Add(time.Hour)) {
		}
		p.kill()
		p.reap()
	}()
}

// stop kills the plugin because the context has ended.
func (p *process) stop() {
	p.mu.Lock()
	p.stopped = true
	p.mu.Unlock()
	p.kill()
}

func (p *process) isStopped() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stopped
}

// kill kills the group, unless another group may have its id now.
func (p *process) kill() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.reaped {
		_ = child.KillGroup(p.pid)
	}
}

// reap reaps the dead plugin, and kills what it has left behind.
func (p *process) reap() syscall.WaitStatus {
	defer p.started.End(p.pid)
	p.mu.Lock()
	defer p.mu.Unlock()
	var ws syscall.WaitStatus
	for {
		if _, err := syscall.Wait4(p.pid, &ws, 0, &p.usage); !errors.Is(err, syscall.EINTR) {
			break
		}
	}
	p.reaped = true
	if p.fd >= 0 {
		syscall.Close(p.fd)
	}
	return ws
}
