package pipeline

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/bench/floor"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// nodes is how many nodes the cluster has: each runs every check, and each has an arbiter that receives all results.
const nodes = 3

// cluster is dmonitor with three nodes. What they check, and with which plugins, changes while they run.
type cluster struct{ nodes []*rig.Node }

func startCluster(b *testing.B, binary string) cluster {
	b.Helper()
	// One check always stays: a configuration without any might be a mistake.
	files := map[string]string{"hosts.d/always.example.com/program": "interval: 1h\n"}
	c := cluster{rig.NewNodes(b, nodes, files, "DMONITOR_PLUGINS="+trivial(b))}
	for _, n := range c.nodes {
		n.Use(binary)
		n.Start()
	}
	rig.WaitClients(b, c.nodes)
	return c
}

func (c cluster) stop() {
	for _, n := range c.nodes {
		n.Stop()
	}
}

// trivial makes a folder with a plugin that costs next to nothing.
func trivial(b *testing.B) string {
	b.Helper()
	dir := b.TempDir()
	floor.Plugin(b, filepath.Join(dir, "check_"+program))
	return dir
}

// contender returns the cluster as a contender. command returns the plugin and its arguments; own is the executable, if it
// isn't the included one.
func (c cluster) contender(name string, can func(kind) bool, command func(kind) (plugin []string, own string)) contender {
	return contender{
		name: name, can: can,
		pid: func() (pids []int) {
			for _, n := range c.nodes {
				pids = append(pids, n.PID())
			}
			return pids
		},
		count: func(b *testing.B, _ kind) (ok int64) {
			for _, n := range c.nodes {
				ok += results(b, n, events.OK)
			}
			return ok
		},
		start: func(b *testing.B, k kind) func() {
			plugin, own := command(k)
			if own != "" {
				c.install(b, plugin[0], own)
			}
			return c.check(b, k.name, plugin)
		},
	}
}

// install puts an executable into the folder for an admin's own plugins, which come before the included ones.
func (c cluster) install(b *testing.B, name, path string) {
	b.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		b.Fatal(err)
	}
	for _, n := range c.nodes {
		to := filepath.Join(n.Etc(), "plugins/check_"+name)
		rig.Write(b, to, string(text))
		if err := os.Chmod(to, 0o755); err != nil {
			b.Fatal(err)
		}
	}
}

// check adds checks, and returns a function that removes them, and the executables that were installed.
func (c cluster) check(b *testing.B, test string, plugin []string) (stop func()) {
	b.Helper()
	args, err := json.Marshal(plugin[1:])
	if err != nil {
		b.Fatal(err)
	}
	return c.checkFile(b, test, fmt.Sprintf("plugin: %s\nargs: %s\n", plugin[0], args))
}

// checkFile does the same for the text of a check's file.
func (c cluster) checkFile(b *testing.B, test, text string) (stop func()) {
	b.Helper()
	hosts := filepath.Join(c.nodes[0].Etc(), "hosts.d")
	text += fmt.Sprintf("interval: %v\ntimeout: %[1]v\n", interval)
	for i := range int(rate * interval.Seconds() / nodes) {
		rig.Write(b, filepath.Join(hosts, fmt.Sprintf("host-%03d.example.com", i), test), text)
	}
	return func() {
		b.Helper()
		remove(b, filepath.Join(hosts, "host-*"))
		for _, n := range c.nodes {
			remove(b, filepath.Join(n.Etc(), "plugins/check_*"))
		}
	}
}

func remove(b *testing.B, pattern string) {
	b.Helper()
	found, err := filepath.Glob(pattern)
	if err != nil {
		b.Fatal(err)
	}
	for _, path := range found {
		if err := os.RemoveAll(path); err != nil {
			b.Fatal(err)
		}
	}
}

// results returns how many results of a status a node has published.
func results(b *testing.B, n *rig.Node, s events.Status) int64 {
	b.Helper()
	return metric(b, n, fmt.Sprintf("dmonitor_results_total{status=%q}", s))
}

// metric reads one of a node's metrics, as Prometheus does.
func metric(b *testing.B, n *rig.Node, name string) (value int64) {
	b.Helper()
	var v float64
	rig.Until(b, name+" of "+n.Addr, func() bool { // a node that has just started has no metrics yet
		_, text := n.Get("/metrics")
		_, rest, found := strings.Cut(text, "\n"+name+" ")
		_, scan := fmt.Sscan(rest, &v)
		return found && scan == nil
	})
	return int64(v)
}
