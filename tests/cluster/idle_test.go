//go:build cluster

package cluster

import (
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Three nodes run a check, and nothing happens. Then they write no file for longer than a lease or a pull for notices lasts, except that
// they are alive. Nevertheless people are notified of the outage that comes afterwards.
func TestIdleNodesWriteNothing(t *testing.T) {
	t.Parallel()
	const (
		quietBeats = 12  // of a node's presence, which comes each second
		mostBeats  = 600 // Each stall of the machine rightly causes writes, and spoils an attempt.
	)
	s := rig.NewStage(t, 3, interval)
	rig.WaitClients(t, s.Nodes)
	beats := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.presence.node-1")
	rig.Until(t, "all nodes are ready", func() bool { return allReady(s.Nodes) })

	changed, writes := map[string]time.Time{}, map[string]int{}
	for n, quiet := 0, 0; quiet < quietBeats; n++ {
		if n == mostBeats {
			t.Fatalf("the nodes go on writing; how often each file has changed: %v", writes)
		}
		seen := beats.Count()
		rig.Until(t, "the next presence", func() bool { return beats.Count() > seen })
		quiet++
		for name, at := range changeTimes(s.Nodes) {
			if before, known := changed[name]; !at.Equal(before) {
				changed[name], quiet = at, 0
				if known {
					writes[name]++
				}
			}
		}
	}

	s.Host.Down()
	rig.Until(t, "people are notified", func() bool { return mailsAbout(s, "DOWN ") > 0 })
}

// changeTimes returns when each file in the data folders was last written, except for those that show that a node and its disk are alive.
func changeTimes(nodes []*rig.Node) map[string]time.Time {
	all := map[string]time.Time{}
	for _, n := range nodes {
		_ = filepath.Walk(n.Data(), func(name string, f fs.FileInfo, err error) error { // Files may vanish meanwhile.
			if err == nil && !f.IsDir() && f.Name() != "alive" && !strings.HasPrefix(f.Name(), "write-check") {
				all[name] = f.ModTime()
			}
			return nil
		})
	}
	return all
}
