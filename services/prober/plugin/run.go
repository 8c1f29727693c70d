package plugin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
)

const (
	// outputGrace is how long output may still arrive after the plugin itself has ended: bash ends before the last command
	// of its ">(tee …)" has written.
	outputGrace = 500 * time.Millisecond
	// MaxStuck is how many killed plugins may be stuck in the kernel before no more plugins are started.
	MaxStuck = 32

	// defaultPath is PATH where the prober has none.
	defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
)

// Options of a Runner.
type Options struct {
	Dirs []string // the plugin folders in the order of the search; relative ones are made absolute
	Node string   // DMONITOR_NODE for the plugins
	// Limits of every plugin; none if zero. Plugins never write core dumps.
	Limits child.Limits
	// Resident makes a resident process run the included plugins. It is worth it for a process that runs many.
	Resident bool
	// Slots is how many programs the caller means to run at once; 0: any number.
	Slots int
}

// Runner runs plugins. It is safe for concurrent use; each program needs one operating system thread.
type Runner struct {
	Finder
	node    string
	env     []string // the variables that all plugins get
	proxies proxies
	stdin   *os.File // /dev/null
	limiter limiter
	stuck   atomic.Int64
	slots   int64
	running atomic.Int64 // programs
	// portable makes Run use os/exec. It is set if the kernel has no process descriptors.
	portable atomic.Bool
	programs programs
	listing  listing
	kills    oomKills
	resident *resident // nil without Options.Resident
	buffers  sync.Pool
}

// limiter is the part of a child.Limiter that a Runner uses.
type limiter interface {
	Limits() child.Limits
	Apply(pid int)
	Crowded() bool
}

// Answer is the result of one run.
type Answer struct {
	Verdict
	Path    string        // the file that was run; empty if none was found
	Started time.Time     // by this node's clock
	Elapsed time.Duration // until the plugin ended or was given up
	// Stopped is set if the context ended before the plugin did: the plugin was killed, and the verdict is invalid.
	Stopped bool
	Usage   Usage
}

// NewRunner returns a Runner. The caller closes it when no Run is in progress.
func NewRunner(o Options) (*Runner, error) {
	stdin, err := os.Open(os.DevNull)
	if err != nil {
		return nil, fmt.Errorf("open standard input for plugins: %w", err)
	}
	r := &Runner{node: o.Node, slots: int64(o.Slots), stdin: stdin, proxies: newProxies(), limiter: child.NewLimiter(o.Limits)}
	// With this language, numbers have a point, and messages are in English.
	r.env = append([]string{"PATH=" + cmp.Or(os.Getenv("PATH"), defaultPath), "LANG=C.UTF-8"}, child.Authorities()...)
	for _, dir := range o.Dirs { // plugins run in the root folder, where relative paths are wrong
		abs, err := filepath.Abs(dir)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("plugin folder %s: %w", dir, err), stdin.Close())
		}
		r.Dirs = append(r.Dirs, abs)
	}
	r.buffers.New = func() any { return new(buffers) }
	r.kills.count = countOOMKills()
	r.portable.Store(!fastPath())
	if o.Resident {
		r.resident = &resident{workers: workers{start: r.startWorker}, standIns: make(chan struct{}, maxStandIns)}
	}
	return r, nil
}

// Close releases the Runner's resources.
func (r *Runner) Close() error {
	if r.resident != nil {
		r.resident.workers.Close()
	}
	return r.stdin.Close()
}

// Stuck returns how many killed plugins still exist.
func (r *Runner) Stuck() int { return int(r.stuck.Load()) }

// Run runs a plugin once and judges it. It returns when the plugin has ended, at the latest some seconds after its timeout,
// or soon after ctx has ended. It never fails: if a plugin can't run, the result is unknown. The plugin finds the secrets
// in its environment, and they are masked in the answer.
func (r *Runner) Run(ctx context.Context, run events.Run, secrets ...Secret) Answer {
	started := time.Now()
	path, err := r.find(run.Plugin)
	if err != nil {
		o := notRun(err)
		return Answer{Started: started, Elapsed: o.ended.Sub(started), Verdict: Judge(o.Seen)}
	}
	return r.runFile(ctx, started, path, run, secrets...)
}

// runFile runs a file as the plugin.
func (r *Runner) runFile(ctx context.Context, started time.Time, path string, run events.Run, secrets ...Secret) Answer {
	a := Answer{Started: started}
	var o outcome
	file := r.programs.at(path)
	if r.Stuck() >= MaxStuck {
		o = notRun(fmt.Errorf("%d killed plugins are stuck in the kernel; not starting more", r.Stuck()))
	} else {
		a.Path = path
		c := r.command(path, run)
		c.env = append(c.env, r.proxies.variablesFor(run)...)
		for _, s := range secrets {
			c.env = append(c.env, events.SecretVariable(s.Name)+"="+s.Value.Reveal())
		}
		if file.program != "" { // A script must not pass it on to an included plugin that it calls.
			c.env = append(c.env, frames.EvidenceVariable+"=1", frames.AddressVariable+"="+run.Address)
		}
		o = r.runCommand(ctx, &c, file, &a.Started)
	}
	o.Plugin = run.Plugin
	o.ChildKilled = shows(o.Stderr, signsOfKill) && r.kills.lately(countOOMKills(), o.ended)
	a.Elapsed, a.Stopped, a.Usage = o.ended.Sub(a.Started), o.stopped, o.usage
	var evidence []byte
	if file.program != "" {
		evidence, o.Stdout = frames.CutEvidence(o.Stdout)
	}
	secrets = append(sent(run, file.program != ""), secrets...)
	a.Verdict = judgeMasked(o.Seen, secrets)
	evidence, a.Retry = CutAdvice(evidence)
	evidence, a.Repeatable = frames.CutRepeatable(evidence)
	a.Probe = readProbe(evidence, secrets)
	a.Output += r.proxies.hint(run, a.Probe)
	a.Reply = readReply(evidence, run, secrets)
	return a
}

// command is one run, ready for the kernel.
type command struct {
	path    string
	argv    []string
	env     []string
	timeout time.Duration
}

func (r *Runner) command(path string, run events.Run) command {
	argv := make([]string, 0, 2+len(run.Args))
	argv = append(argv, path)
	if events.IsReserved(run.Plugin) || run.Plugin == frames.Trace { // It has no link, so only this tells the program which plugin to be.
		argv[0] = Prefix + run.Plugin
	}
	if len(run.Args) == 0 {
		argv = append(argv, run.Host)
	}
	timeout := run.Timeout.Duration()
	return command{
		path: path,
		argv: append(argv, run.Args...),
		env: slices.Concat(r.env, []string{
			"DMONITOR_HOST=" + run.Host, "DMONITOR_TEST=" + run.Test, "DMONITOR_NODE=" + r.node,
			"DMONITOR_TIMEOUT=" + strconv.FormatFloat(timeout.Seconds(), 'f', -1, 64), // in seconds, as most tools expect
		}),
		timeout: timeout,
	}
}

// outcome is how a run ended, and when.
type outcome struct {
	Seen
	ended   time.Time // when the plugin ended, not when the last of its output was read
	stopped bool      // the context ended first
	usage   Usage
}

// leastTimeout is the shortest timeout for which errStarved is true: starting a plugin may take longer than a shorter one leaves.
const leastTimeout = time.Second

// errStarved is the reason for no result if an included plugin had to be killed. They all end a little before their timeout, whatever the
// host does, unless this node has no time for them.
var errStarved = errors.New("the plugin got too little CPU time to finish before its timeout, so there is no result")

func notRun(err error) outcome { return outcome{NotRun: err, ended: time.Now()} }

// spareSlots are for programs that need none: stand-ins for the worker, and self-tests.
const spareSlots = 2 * maxStandIns

var errNoSlot = errors.New("too many plugins run as programs, so there is no result")

// runProgram runs a command as a program. Only programs get buffers, because thousands of runs may wait in the worker.
func (r *Runner) runProgram(ctx context.Context, c *command) outcome {
	running := r.running.Add(1)
	defer r.running.Add(-1)
	if r.slots > 0 && running > r.slots+spareSlots { // The caller took it for an included plugin, which people have just replaced.
		o := notRun(errNoSlot)
		o.usage.CPU = 1 // So the check's next run waits for a slot.
		return o
	}
	buf, _ := r.buffers.Get().(*buffers)
	defer r.buffers.Put(buf)
	o := r.run(ctx, *c, buf)
	o.Stdout = bytes.Clone(o.Stdout)
	o.Stderr = bytes.Clone(o.Stderr)
	return o
}

// run runs a command in the fastest way that this machine supports.
func (r *Runner) run(ctx context.Context, c command, buf *buffers) outcome {
	if err := ctx.Err(); err != nil {
		o := notRun(err)
		o.stopped = true
		return o
	}
	if !r.portable.Load() {
		o, err := r.runFast(ctx, c, buf)
		if !errors.Is(err, errNoPidfd) {
			return o
		}
		r.portable.Store(true)
	}
	return r.runPortable(ctx, c, buf)
}

// errNoPidfd means that the kernel started a process without a descriptor for it.
var errNoPidfd = errors.New("no process descriptors on this machine")

// buffers store the output of one run.
type buffers struct {
	out [maxStdout]byte
	err [maxStderr]byte
}
