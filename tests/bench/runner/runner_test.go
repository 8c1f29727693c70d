// Package runner measures what running a plugin costs: the prober's way, a bare loop in C that does nothing else, and
// os/exec in its simplest use.
//
// All contenders take turns within each round, because the machine's speed changes. The result is the median of the rounds'
// ratios. One iteration is one round. The processor time is user and system time, of the contender and of its plugins.
package runner

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/tests/bench/floor"
)

// goal is the processor time that the prober may take with the static plugin, four at once, as a multiple of the C loop's.
// ForkExec alone took 1.7.
const goal = 1.8

// timeout is the contenders' limit for a plugin; none reaches it.
const timeout = time.Minute

// plugins are the programs to run, and how often in one measurement: enough for a few hundred milliseconds each.
var plugins = []struct {
	name string
	runs int
}{{"static", 240}, {"shell", 160}, {"go", 96}}

var widths = []int{1, 4, 16}

// cost is the result of one measurement, per run.
type cost struct{ cpu, wall time.Duration }

// contender runs a plugin so many times, with so many at once.
type contender struct {
	name string
	run  func(b *testing.B, path string, width, runs int) cost
}

func BenchmarkRunner(b *testing.B) {
	dir := b.TempDir()
	build(b, dir)
	contenders := []contender{
		{"C loop", cLoop(floor.Loop(b))},
		{"os/exec", goLoop(osExec)},
		{"no limits", goLoop(prober(b, dir, child.Limits{}))},
		{"prober", goLoop(prober(b, dir, child.DefaultLimits(0, 0)))},
	}
	costs := table{}
	for b.Loop() {
		for _, p := range plugins {
			if testing.Short() { // only to see that all of it works
				p.runs /= 10
			}
			for _, width := range widths {
				for _, c := range contenders {
					k := key{c.name, p.name, width}
					costs[k] = append(costs[k], c.run(b, filepath.Join(dir, plugin.Prefix+p.name), width, p.runs))
				}
			}
		}
	}
	costs.print(contenders)
	b.ReportMetric(costs.ratio(key{"prober", "static", 4}), "x-C-loop-CPU")
}

// key is one cell of the table.
type key struct {
	contender, plugin string
	width             int
}

// table has the measurements of all rounds.
type table map[key][]cost

// print writes the table to standard output; a benchmark's own log would be cut.
func (t table) print(contenders []contender) {
	fmt.Printf("\n%d cores, %d rounds, medians; CPU of one run as a multiple of the C loop's\n\n",
		runtime.NumCPU(), len(t[key{"C loop", "static", 4}]))
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprint(w, "plugin\tin flight\tC loop\tos/exec\tno limits\tprober\t")
	for _, c := range contenders {
		fmt.Fprintf(w, "%s\t", c.name)
	}
	fmt.Fprintln(w)
	for _, p := range plugins {
		for _, width := range widths {
			fmt.Fprintf(w, "%s\t%d\t%v\t", p.name, width, t.median(key{"C loop", p.name, width}, cpuOf).Round(time.Microsecond))
			for _, c := range contenders[1:] {
				fmt.Fprintf(w, "×%.2f\t", t.ratio(key{c.name, p.name, width}))
			}
			for _, c := range contenders {
				fmt.Fprintf(w, "%.0f/s\t", 1/t.median(key{c.name, p.name, width}, wallOf).Seconds())
			}
			fmt.Fprintln(w)
		}
	}
	w.Flush()
	reached, verdict := t.ratio(key{"prober", "static", 4}), "reached"
	if reached > goal {
		verdict = "NOT REACHED"
	}
	fmt.Printf("\ngoal: CPU ×%.1f at most, prober, static plugin, 4 in flight: ×%.2f, %s\n\n", goal, reached, verdict)
}

// build compiles the plugins.
func build(b *testing.B, dir string) {
	b.Helper()
	at := func(name string) string { return filepath.Join(dir, name) }
	floor.Plugin(b, at(plugin.Prefix+"static"))
	if out, err := exec.Command("go", "build", "-o", at(plugin.Prefix+"go"), "testdata/ok.go").CombinedOutput(); err != nil {
		b.Fatalf("go build: %v\n%s", err, out)
	}
	if err := os.WriteFile(at(plugin.Prefix+"shell"), []byte("#!/bin/sh\necho OK\n"), 0o755); err != nil {
		b.Fatal(err)
	}
}

// cLoop is the least that is possible. The program measures itself.
func cLoop(loop string) func(*testing.B, string, int, int) cost {
	return func(b *testing.B, path string, width, runs int) cost {
		b.Helper()
		cpu, wall := floor.Run(b, loop, path, width, runs)
		return cost{cpu, wall}
	}
}

// goLoop measures a way of running plugins in this process. It starts with a few runs that aren't measured, so that threads
// and buffers exist, as in a prober that has run for a while.
func goLoop(once func(path string) bool) func(*testing.B, string, int, int) cost {
	many := func(path string, width, runs int) (good int64) {
		var left, ok atomic.Int64
		left.Store(int64(runs))
		var wg sync.WaitGroup
		for range width {
			wg.Go(func() {
				for left.Add(-1) >= 0 {
					if once(path) {
						ok.Add(1)
					}
				}
			})
		}
		wg.Wait()
		return ok.Load()
	}
	return func(b *testing.B, path string, width, runs int) cost {
		b.Helper()
		many(path, width, 2*width)
		before, start := cpuTime(b), time.Now()
		good := many(path, width, runs)
		c := per(runs, cpuTime(b)-before, time.Since(start))
		if good != int64(runs) {
			b.Fatalf("%s: %d of %d answers are good", path, good, runs)
		}
		return c
	}
}

// prober finds, runs and judges a plugin as package plugin does; with limits or without, to measure their cost.
func prober(b *testing.B, dir string, limits child.Limits) func(string) bool {
	b.Helper()
	r, err := plugin.NewRunner(plugin.Options{Dirs: []string{dir}, Node: "bench", Limits: limits})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = r.Close() })
	return func(path string) bool {
		return r.Run(context.Background(), events.Run{
			Host: "127.0.0.1", Test: "bench",
			Plugin:  strings.TrimPrefix(filepath.Base(path), plugin.Prefix),
			Timeout: events.Millis(timeout),
		}).Status == events.OK
	}
}

// osExec uses only the standard library: a process group, both outputs, a timeout.
func osExec(path string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, path, "127.0.0.1")
	cmd.Env = []string{"PATH=/usr/bin:/bin", "LANG=C.UTF-8"}
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd.Run() == nil && stdout.String() == "OK\n"
}

// cpuTime returns the processor time of this process and of its children that have ended.
func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var sum time.Duration
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		if err := syscall.Getrusage(who, &u); err != nil {
			b.Fatal(err)
		}
		sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return sum
}

func per(runs int, cpu, wall time.Duration) cost {
	return cost{cpu / time.Duration(runs), wall / time.Duration(runs)}
}

func cpuOf(c cost) time.Duration  { return c.cpu }
func wallOf(c cost) time.Duration { return c.wall }

func (t table) median(k key, of func(cost) time.Duration) time.Duration {
	var all []time.Duration
	for _, c := range t[k] {
		all = append(all, of(c))
	}
	return floor.Median(all)
}

// ratio compares a contender's processor time with the C loop's, round by round.
func (t table) ratio(k key) float64 {
	least := t[key{"C loop", k.plugin, k.width}]
	var all []float64
	for i, c := range t[k] {
		all = append(all, c.cpu.Seconds()/least[i].cpu.Seconds())
	}
	return floor.Median(all)
}
