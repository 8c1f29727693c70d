package plugin

import (
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
)

const (
	// againWithin is how long after its start a run is repeated if the worker failed. Later, it would end after the round that
	// it may belong to, so its result is unknown.
	againWithin = 4 * time.Second
	// maxPause is how long a worker may stand still during a run that ends as FAIL; see stoodStill.
	maxPause = time.Second
	// minPause is a pause that explains no FAIL.
	minPause = 100 * time.Millisecond
	// maxStandIns is how many included plugins run as programs at once while no worker is ready. They have no slots that would limit them.
	maxStandIns = 8
	// askEvery is how often the others ask for a worker meanwhile.
	askEvery = 50 * time.Millisecond
)

// resident runs the included plugins in a worker. All other plugins, and a few of these while no worker is ready, run as programs.
type resident struct {
	workers  workers
	standIns chan struct{} // has an entry for each included plugin that runs as a program in place of the worker
}

// runCommand runs a command in the worker, or else as a program. It sets started to when the attempt that counts began.
func (r *Runner) runCommand(ctx context.Context, c *command, file knownFile, started *time.Time) outcome {
	giveUp := started.Add(againWithin)
	for {
		o, done := r.resident.run(ctx, c, file)
		if done {
			return o
		}
		*started = time.Now()
		switch {
		case o.NotRun == nil:
			return r.runProgram(ctx, c)
		case errors.Is(o.NotRun, frames.ErrUnfit): // No worker will ever take it, so the check's next runs get slots.
			return r.runIncluded(ctx, c)
		case started.After(giveUp):
			return notRun(errNoStandIn)
		case errors.Is(o.NotRun, errPaused): // The worker is well again. A program would take the CPU time whose lack has made it pause.
			continue
		}
		select {
		case r.resident.standIns <- struct{}{}:
			*started = time.Now()
			o = r.runIncluded(ctx, c)
			<-r.resident.standIns
			o.usage.CPU = 0 // Otherwise the check's next run would wait for a slot.
			return o
		case <-time.After(askEvery):
			*started = time.Now()
		}
	}
}

var (
	errNoStandIn = errors.New("the process that runs the included plugins isn't ready, so there is no result")
	errPaused    = &worker.FaultError{Why: "stood still"}
)

// runIncluded runs an included plugin as a program.
func (r *Runner) runIncluded(ctx context.Context, c *command) outcome {
	o := r.runProgram(ctx, c)
	if o.TimedOut >= leastTimeout {
		o.Seen = Seen{NotRun: errStarved}
	}
	return o
}

// WorkerState returns how often the process that runs the included plugins was started, and how often it failed.
func (r *Runner) WorkerState() worker.State {
	if r.resident == nil {
		return worker.State{}
	}
	return r.resident.workers.State()
}

// run runs a command in a worker. It returns false if the command must run again, or as a program. For an included plugin, NotRun is the reason.
func (r *resident) run(ctx context.Context, c *command, file knownFile) (o outcome, ok bool) {
	if r == nil || ctx.Err() != nil {
		return outcome{}, false
	}
	switch {
	case file.program == "":
		return outcome{}, false
	case hasZone(c.argv):
		return notRun(frames.ErrUnfit), false
	}
	defer unobserved(ctx)()
	started := time.Now()
	w := r.workers.of(file.program)
	w.meter.began(started)
	reply, late, err := w.Run(ctx, worker.Program{Path: c.path, ID: file.id}, frames.Call{Timeout: c.timeout, Argv: c.argv, Env: c.env})
	o.ended = time.Now()
	o.usage.Worker = w.meter.ended(o.ended, late || reply.Exit == 2)
	if err == nil && (late || reply.Exit == 2) && stoodStill(reply.Pause, o.ended.Sub(started), c.timeout) {
		err = fmt.Errorf("%w for %v", errPaused, reply.Pause.Round(time.Millisecond))
	}
	var fault *worker.FaultError
	switch {
	case err == nil && late:
		o.TimedOut = c.timeout
	case err == nil:
		o.Exit, o.Stdout, o.Cut = reply.Exit, reply.Output[:min(len(reply.Output), maxStdout)], len(reply.Output) > maxStdout
	case errors.As(err, &fault) && o.ended.Sub(started) >= againWithin:
		o.NotRun = fmt.Errorf("%w, so there is no result", err)
	case errors.As(err, &fault), errors.Is(err, worker.ErrNone):
		return notRun(err), false
	default: // the context has ended
		o.NotRun, o.stopped = err, true
	}
	return o, true
}

// stoodStill reports whether a worker's pause may be the reason for a FAIL: it was longer than maxPause, than a quarter of the
// timeout, or than half of the run. The last one is for checks that fail if the response takes some tenths of a second.
func stoodStill(pause, elapsed, timeout time.Duration) bool {
	return pause > min(maxPause, timeout/4, max(elapsed/2, minPause))
}

// isBuiltByUs reports whether a program says that it was built from dmonitor's source. Anybody can name a script dmonitor.
func isBuiltByUs(path string) bool {
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return false
	}
	within, ok := strings.CutPrefix(info.Path, "github.com/dmonitor/dmonitor/")
	return ok && (within == "cmd/dmonitor" || within == "plugins/cmd/dmonitor-plugins")
}

// hasZone reports whether an argument may be an IPv6 address with a zone, such as fe80::1%eth0. Package net remembers the
// number of an interface for a minute.
func hasZone(argv []string) bool {
	for _, arg := range argv[1:] {
		before, _, ok := strings.Cut(arg, "%")
		if !ok {
			continue
		}
		start := len(strings.TrimRight(before, "0123456789abcdefABCDEF:"))
		if _, err := netip.ParseAddr(before[start:]); err == nil {
			return true
		}
	}
	return false
}
