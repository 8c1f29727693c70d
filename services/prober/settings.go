package prober

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"syscall"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/store/watch"
	"github.com/dmonitor/dmonitor/services/prober/admit"
	"github.com/dmonitor/dmonitor/services/prober/uplink"
)

// Part returns the prober as a part of a process, set up by its environment.
func Part(p *proc.Process) (proc.Part, error) { return part(p, nil) }

// PartBesideArbiter is Part for a process that has an arbiter, too.
func PartBesideArbiter(p *proc.Process) (proc.Part, error) { return part(p, &p.Arbiter) }

func part(p *proc.Process, arbiter *proc.Pulse) (proc.Part, error) {
	if p.Env.PluginSocket == "" {
		warnIfRoot(p.Log)
	}
	limits := Limits(&p.Env, child.MachineMemory())
	config := &merged{process: p}
	s, err := New(Options{
		Bus: p.Bus, Node: p.Env.Node, Site: p.Env.Site, Version: proc.Version(), Log: p.Log,
		PluginDirs: child.Dirs(p.Env.Config, p.Env.Plugins...), Concurrency: p.Env.Concurrency,
		Limits: &limits, Socket: p.Env.PluginSocket, Problems: p.Problems, HasBacklog: p.Problems.HasBacklog,
		Metrics: p.Metrics, SiteProof: siteProof(p), Arbiter: arbiter,
		Secrets: config.secret, Beats: p.Beats, Editors: editorsIn(p.Env.Config), Traces: p.Env.Traces != "off",
	})
	if err != nil {
		return proc.Part{}, err
	}
	s.uplink = uplink.New(uplink.Options{
		Network: uplink.System{Ping: s.ping}, Parents: config.parentsOf, Data: p.Env.Data, Problems: p.Problems, Log: p.Log,
	})
	p.Offline = s.uplink.IsOffline
	run := func(ctx context.Context) error {
		var following sync.WaitGroup
		defer following.Wait()
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		following.Go(func() { config.follow(ctx) })
		following.Go(func() { watch.OwnFile(ctx, p.Env.BusCreds, p.Clock.Now, p.Log) })
		return s.Run(ctx)
	}
	return proc.Part{Name: "prober", Run: run, Alive: s.Alive}, nil
}

// CheckSettings returns an error for a setting with which a prober would not start.
func CheckSettings(e *proc.Env) error {
	if e.Concurrency > maxConcurrency {
		return fmt.Errorf("%sCONCURRENCY: %d: want 1 to %d", proc.Prefix, e.Concurrency, maxConcurrency)
	}
	return nil
}

// Limits returns the limits of plugins that the environment sets, on a machine with this many bytes of memory.
func Limits(e *proc.Env, memory uint64) child.Limits {
	return e.Limits(defaultLimits(e.Concurrency, memory))
}

// defaultLimits returns the limits for a prober that runs so many jobs at once (0: DefaultConcurrency).
func defaultLimits(concurrency int, memory uint64) child.Limits {
	if concurrency == 0 {
		concurrency = DefaultConcurrency
	}
	return child.DefaultLimits(memory, concurrency+reserve(concurrency))
}

// limitsOfQueue returns the limits of a prober that may use so many cores, bytes and open files. Plugins get half of the memory. Only a
// concurrency that somebody has set limits the included plugins.
func limitsOfQueue(concurrency int, cores float64, memory, files uint64) admit.Limits {
	slots := cmp.Or(concurrency, DefaultConcurrency)
	l := admit.Limits{
		Slots: slots, Reserve: reserve(slots), Cores: cores,
		Memory: memory / 2, Programs: admit.ProgramsFor(memory / 2), Room: maxWaiting << 10,
	}
	if runs, short := admit.RunsFor(l.Memory, files); concurrency == 0 || runs < l.Slots {
		l.Runs, l.RunsShort = runs, short
	}
	return l
}

// openFiles returns how many files this process may open, and with it the worker; 0 if that is unknown.
func openFiles() uint64 {
	var limit syscall.Rlimit
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) // After an error it is 0.
	return limit.Cur
}

// reserve returns how many plugins may run in addition, to confirm suspicions.
func reserve(concurrency int) int { return max(1, concurrency/4) }
