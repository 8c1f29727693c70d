package plugin

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
)

// workerProcess is the process of a worker.
type workerProcess struct {
	cmd    *exec.Cmd
	errors stderrTail
	ended  chan struct{}

	mu   sync.Mutex
	gone bool
}

// workerTuning makes Go's runtime cheap for a process that mostly waits: with one processor it doesn't look for work on others.
var workerTuning = []string{"GOMAXPROCS=1", "GOTRACEBACK=none"}

// startWorker starts a program as a worker. It has the environment, the folder and the limits of a plugin, but may have as many
// files and as much memory as this process, because it runs thousands of plugins. The prober limits their number.
func (r *Runner) startWorker(m *meter, program string, requests, replies *os.File) (worker.Process, error) {
	if file, err := filepath.EvalSymlinks(program); err == nil {
		program = file // the system's name for the process is that of its file
	}
	p := &workerProcess{ended: make(chan struct{})}
	limits := r.limiter.Limits()
	limits.Files, limits.Processes, limits.Memory = 0, 0, 0
	started := make(chan error, 1)
	go func() { // the signal at the end of the parent refers to this thread
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		mark, err := child.Start(context.Background(), func() error {
			p.cmd = &exec.Cmd{
				Path: program, Args: []string{frames.Program}, Dir: "/",
				Env:   slices.Concat(r.env, workerTuning),
				Stdin: requests, Stdout: replies, Stderr: &p.errors,
				SysProcAttr: child.Attributes(), WaitDelay: outputGrace,
			}
			return p.cmd.Start()
		})
		if err == nil {
			setOOMScore(strconv.Itoa(p.cmd.Process.Pid), scoreOfWorker)
			child.NewLimiter(limits).Apply(p.cmd.Process.Pid)
			m.follow(os.DirFS("/proc/"+strconv.Itoa(p.cmd.Process.Pid)+"/task"), time.Now())
		}
		started <- err
		if err != nil {
			return
		}
		_ = p.cmd.Wait() // ProcessState has the result
		p.mu.Lock()
		p.gone = true
		p.mu.Unlock()
		mark.End(p.cmd.Process.Pid)
		close(p.ended)
	}()
	if err := <-started; err != nil {
		return nil, child.StartError(program, err)
	}
	return p, nil
}

// Kill implements worker.Process.
func (p *workerProcess) Kill() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.gone {
		_ = child.KillGroup(p.cmd.Process.Pid)
	}
}

// Wait implements worker.Process.
func (p *workerProcess) Wait() (how string, killed bool) {
	<-p.ended
	how = "ended (" + p.cmd.ProcessState.String() + ")"
	if text := p.errors.String(); text != "" {
		how += ": " + text
	}
	return how, !p.cmd.ProcessState.Exited()
}

// Memory implements worker.Process.
func (p *workerProcess) Memory() uint64 { return privateMemory(strconv.Itoa(p.cmd.Process.Pid)) }

// privateMemory returns the bytes that a process has for itself; 0 if that is unknown.
func privateMemory(pid string) uint64 {
	text, err := os.ReadFile("/proc/" + pid + "/statm")
	words := bytes.Fields(text)
	if err != nil || len(words) < 3 {
		return 0
	}
	resident, _ := strconv.ParseUint(string(words[1]), 10, 64)
	shared, _ := strconv.ParseUint(string(words[2]), 10, 64)
	return (resident - min(shared, resident)) * uint64(os.Getpagesize())
}

// stderrTail stores the end of what a worker writes to standard error: why it crashed.
type stderrTail struct {
	mu   sync.Mutex
	text []byte
}

// Write implements io.Writer.
func (l *stderrTail) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text = append(l.text, p...)
	if more := len(l.text) - maxStderr; more > 0 {
		l.text = append(l.text[:0], l.text[more:]...)
	}
	return len(p), nil
}

// String returns the text in one line.
func (l *stderrTail) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return oneLine(string(bytes.TrimSpace(l.text)))
}
