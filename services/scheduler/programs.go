package scheduler

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/base/proxy"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	programsEvery   = time.Minute
	programTimeout  = 30 * time.Second
	programsAtOnce  = 4
	catalogWait     = 10 * time.Second       // how long the first run waits for the merged configuration
	programGrace    = 500 * time.Millisecond // how long output may still arrive after a program has ended
	maxProgramError = 4 << 10                // bytes of its error output that are kept
	programPath     = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
)

// HostPrograms runs the programs that list the hosts of groups. It is a confdir.Programs, and safe for concurrent use.
type HostPrograms struct {
	dir     string
	limiter *child.Limiter
	timeout time.Duration
	changed chan struct{} // receives when an output differs from the one before
	missed  chan struct{} // receives when somebody wants the output of a program that hasn't run

	node    string
	catalog *atomic.Pointer[events.Catalog] // the merged configuration; it points to nil until that is known

	mu      sync.Mutex
	results map[string]programResult
	listed  map[string]map[string]time.Time // by file and host: when the group last had it
}

// programResult is the result of the latest run of a program.
type programResult struct {
	output []byte
	err    error
	at     time.Time // since when the program has given this answer; see store
}

// NewHostPrograms makes HostPrograms for a configuration folder. They run when RunAll is called.
func NewHostPrograms(dir string, limits child.Limits) *HostPrograms {
	if abs, err := filepath.Abs(dir); err == nil { // Programs run in the root folder, where relative paths are wrong.
		dir = abs
	}
	return &HostPrograms{
		dir: dir, limiter: child.NewLimiter(limits), timeout: programTimeout, changed: make(chan struct{}, 1), missed: make(chan struct{}, 1),
		results: map[string]programResult{}, listed: map[string]map[string]time.Time{}, catalog: new(atomic.Pointer[events.Catalog]),
	}
}

// HostList returns the latest result of a program; false if there is none yet.
func (p *HostPrograms) HostList(file string) ([]byte, bool, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	r, ok := p.results[file]
	if !ok {
		signal(p.missed)
	}
	return r.output, ok, r.err
}

// signal sends to a channel with room for one, unless something waits there.
func signal(ch chan struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}

// follow runs all programs now, every minute, and soon after one is new, until ctx ends.
func (p *HostPrograms) follow(ctx context.Context) error {
	// A program that doesn't get the last list takes each host for new, and may leave it out.
	for end := time.Now().Add(catalogWait); p.catalog.Load() == nil && time.Now().Before(end); {
		if !sleep.For(ctx, catalogWait/100) {
			return ctx.Err()
		}
	}
	tick := proc.NewTicker(programsEvery)
	defer tick.Stop()
	for {
		p.RunAll(ctx)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		case <-p.missed:
		}
	}
}

// RunAll runs each program once, a few at the same time.
func (p *HostPrograms) RunAll(ctx context.Context) {
	files := confdir.HostPrograms(os.DirFS(p.dir))
	p.forget(files)
	var all sync.WaitGroup
	room := make(chan struct{}, programsAtOnce)
	for _, file := range files {
		room <- struct{}{}
		all.Go(func() {
			defer func() { <-room }()
			r := p.run(ctx, file)
			if ctx.Err() == nil {
				p.store(file, r)
			}
		})
	}
	all.Wait()
}

// forget drops the results of programs that no longer exist.
func (p *HostPrograms) forget(present []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.listed, func(file string, _ map[string]time.Time) bool { return !slices.Contains(present, file) })
	for file := range p.results {
		if !slices.Contains(present, file) {
			delete(p.results, file)
		}
	}
}

// run runs a program, and returns when it and all that it has started are gone.
func (p *HostPrograms) run(ctx context.Context, file string) programResult {
	program := filepath.Join(p.dir, filepath.FromSlash(file))
	if err := child.Executable(program); err != nil {
		return programResult{err: errors.New(strings.Replace(err.Error(), program, "it", 1))} // The file's name is shown anyway.
	}
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	runtime.LockOSThread() // See child.Attributes.
	defer runtime.UnlockOSThread()
	output, complaint := firstBytes{most: confdir.MaxHostList + 1}, firstBytes{most: maxProgramError}
	outputs, err := child.NewOutputs(&output, &complaint)
	if err != nil {
		return programResult{err: child.StartError(program, err)}
	}
	var cmd *exec.Cmd
	started, err := child.Start(ctx, func() error {
		cmd = exec.CommandContext(ctx, program)
		cmd.Env, cmd.Dir, cmd.SysProcAttr = programEnvironment(file), "/", child.Attributes()
		cmd.Stdout, cmd.Stderr = outputs.Stdout, outputs.Stderr
		cmd.Stdin, cmd.WaitDelay = p.lastList(file, time.Now()), programGrace // A program need not read its input.
		cmd.Cancel = func() error { return child.KillGroup(cmd.Process.Pid) }
		return cmd.Start()
	})
	if err != nil {
		outputs.Finish(0)
		return programResult{err: child.StartError(program, err)}
	}
	p.limiter.Apply(cmd.Process.Pid)
	_ = cmd.Wait() // The state has the result.
	complete := outputs.Finish(programGrace)
	_ = child.KillGroup(cmd.Process.Pid)
	started.End(cmd.Process.Pid)
	said := ""
	if text := bytes.TrimSpace(complaint.text); len(text) > 0 {
		said = ": " + events.CleanText(proxy.Hide(string(text[bytes.LastIndexByte(text, '\n')+1:])), events.MaxReason)
	}
	switch state := cmd.ProcessState; {
	case errors.Is(ctx.Err(), context.DeadlineExceeded) && !state.Success():
		return programResult{err: fmt.Errorf("the program did not end within %v%s", p.timeout, said)}
	case !state.Success():
		return programResult{err: fmt.Errorf("the program failed (%v)%s", state, said)}
	case !complete: // What is missing may be half a list, and half of a host's name.
		return programResult{err: errors.New("the program ended before a process that it had started, which might have printed more; let it wait for that one")}
	}
	return programResult{output: output.text}
}

// programEnvironment returns all variables of a program. Those of dmonitor may have secrets.
func programEnvironment(file string) []string {
	env := append(child.Authorities(), "LANG=C.UTF-8", "DMONITOR_GROUP="+groupOf(file))
	env = append(env, proxy.Variables()...)
	for name, value := range map[string]string{"PATH": programPath, "HOME": "/"} {
		if own := os.Getenv(name); own != "" {
			value = own
		}
		env = append(env, name+"="+value)
	}
	slices.Sort(env)
	return env
}

// firstBytes stores the first bytes written to it, and discards the rest.
type firstBytes struct {
	text []byte
	most int
}

func (f *firstBytes) Write(p []byte) (int, error) {
	f.text = append(f.text, p[:min(len(p), f.most-len(f.text))]...)
	return len(p), nil
}
