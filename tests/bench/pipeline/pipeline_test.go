// Package pipeline measures what monitoring costs, from the schedule to the arbiters: dmonitor beside other programs that check
// the same servers at the same rate, the highest rate of one node, and its memory.
//
// One iteration is one round, in which all take turns. What counts is the median of the rounds. The processor time of a program
// is that of all its processes, user and system, also of those that have ended. Nobody's is that of the servers being checked.
package pipeline

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/bench/floor"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// rate is the checks per second of every contender: what the slowest can do on two cores.
var rate = 240.0

const allKinds = "http,https,tcp,ping,dns," + program

var kindNames = flag.String("kinds", allKinds, "the kinds of checks to measure; http must be the first")

const interval = 4 * time.Second

// Names of contenders that the figures refer to.
const (
	ours      = "dmonitor"
	plainLoop = "plain Go loop"
	nagios4   = "Nagios 4, C plugins"
	cLoop     = "loop in C"
)

func TestMain(m *testing.M) { rig.Main(m) }

// BenchmarkPipeline measures everything. With -short it only shows that all of it works: with fewer kinds and checks, for a shorter
// time.
func BenchmarkPipeline(b *testing.B) {
	names, window, steps := strings.Split(*kindNames, ","), 5*time.Second, 6
	if testing.Short() {
		names, window, steps, rate, checks = []string{"http", program}, 2*time.Second, 1, 24, 400
	}
	isUnknown := func(name string) bool { return !slices.Contains(strings.Split(allKinds, ","), name) }
	if names[0] != "http" || slices.ContainsFunc(names, isUnknown) {
		b.Fatalf("-kinds %s: want some of %s, with http first", *kindNames, allKinds)
	}
	all := kinds(startTargets(b), names...)
	loop := floor.Build(b, "../floor/plain")
	f := figures{costs: costs{}}
	nodes := startCluster(b, rig.Binary(b))
	contenders := f.contenders(b, nodes, all, loop)
	rounds := 0
	for b.Loop() {
		rounds++
		for _, k := range all {
			for _, c := range contenders {
				if c.can(k) {
					f.add(b, c, k, window)
				}
			}
		}
	}
	nodes.stop()
	f.capacity = measureCapacity(b, all[0], loop, window, steps)
	f.print(rounds, all, contenders)
}

// add measures a contender once more.
func (f *figures) add(b *testing.B, c contender, k kind, window time.Duration) {
	b.Helper()
	got, ok := c.measure(b, k, window)
	if !ok {
		f.missing = append(f.missing, fmt.Sprintf("%s, %s, in one round: it ran no check", c.name, k.name))
	}
	key := [2]string{c.name, k.name}
	f.costs[key] = append(f.costs[key], got)
}

// contenders starts all that can be had here.
func (f *figures) contenders(b *testing.B, nodes cluster, all []kind, loop string) []contender {
	b.Helper()
	own := floor.Build(b, "github.com/dmonitor/dmonitor/plugins/cmd/dmonitor-plugins")
	contenders := []contender{
		nodes.contender(ours, isAny, asIncluded),
		nodes.contender("dmonitor, plugins as executables", isRequest, func(k kind) ([]string, string) { return k.ours, own }),
		plain(b, loop), loopInC(b),
	}
	if tree, why := unpackNagios(); why != "" {
		f.missing = append(f.missing, nagios4+": "+why)
	} else {
		contenders = append(contenders, nagios(b, tree, all), nodes.contender("dmonitor, C plugins", isRequest, func(k kind) ([]string, string) {
			name := strings.TrimPrefix(k.nagios[0], "check_") // check_tcp refuses to run under another name.
			return append([]string{name}, k.nagios[1:]...), nagiosPlugin(tree, k.nagios[0])
		}))
	}
	if path, why := installBlackbox(b); why != "" {
		f.missing = append(f.missing, "blackbox_exporter: "+why)
	} else {
		contenders = append(contenders, blackbox(b, path, all))
	}
	f.missing = append(f.missing, "Gatus: the module proxy doesn't have it")
	return contenders
}

// loopInC is the floor of running executables.
func loopInC(b *testing.B) contender {
	b.Helper()
	loop, plugin := floor.Loop(b), floor.Plugin(b, b.TempDir()+"/ok")
	return contender{name: cLoop, can: isProgram, once: func(b *testing.B, window time.Duration) cost {
		b.Helper()
		cpu, wall := floor.Run(b, loop, plugin, 1, int(rate*window.Seconds()))
		return cost{cpu, 1 / wall.Seconds()}
	}}
}

func asIncluded(k kind) (plugin []string, own string) { return k.ours, "" }

func isProgram(k kind) bool { return k.name == program }
func isRequest(k kind) bool { return k.name != program }
func isAny(kind) bool       { return true }
