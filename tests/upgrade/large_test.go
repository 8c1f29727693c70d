//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// While a host is down, the configuration grows beyond one message. The nodes of the last release must not take its checks for removed,
// and they still vote about them.
func TestLargeConfigurationNextToTheRelease(t *testing.T) {
	t.Parallel()
	const name, hosts = "live.example", 700
	s := newStageOf(t, releasedBinary(t, format2), 3, "DMONITOR_GRACE=1h", name)
	s.replace(0, "")
	s.down(name, 1)

	open := httptest.NewServer(nil) // for their first runs
	t.Cleanup(open.Close)
	note := fmt.Sprintf("interval: 24h\nnote: %s\nargs: [%q]\n", strings.Repeat("x", events.MaxNote), open.Listener.Addr())
	for i := range hosts {
		rig.Write(t, filepath.Join(s.nodes[0].Etc(), "hosts.d", fmt.Sprintf("large%d.example", i), "tcp"), note)
	}
	rig.Until(t, "the large configuration is in force", func() bool {
		return strings.Contains(s.nodes[0].Log(), fmt.Sprintf(`"checks":%d`, hosts+1))
	})
	grown := time.Now()
	// An arbiter proposes after a minute that a check was removed.
	rig.Until(t, "old nodes would have taken the check for removed", func() bool { return time.Since(grown) > 90*time.Second })
	s.up(name, 1)
	s.wantMails(name, map[events.Event]int{events.Opened: 1, events.Closed: 1})
	for i, n := range s.nodes { // Old ones log it every ten seconds at most.
		if lines, most := strings.Count(n.Log(), "KV.CONFIG"), int(time.Since(grown)/(10*time.Second))+2; lines > most {
			t.Errorf("node %d logged %d lines about the configuration, want %d at most", i+1, lines, most)
		}
	}

	// After the upgrade, everybody has all checks.
	for _, n := range s.nodes[1:] {
		n.Stop()
		n.Use("")
		n.Start()
	}
	s.ready(0)
	for _, n := range s.nodes {
		rig.Until(t, n.Addr+" has the large configuration", func() bool { return strings.Contains(n.Log(), fmt.Sprintf(`"checks":%d`, hosts+1)) })
	}
	if err := os.RemoveAll(filepath.Join(s.nodes[0].Etc(), "hosts.d", name)); err != nil {
		t.Fatal(err)
	}
	rig.Until(t, "an edit is in force", func() bool { return strings.Contains(s.nodes[2].Log(), fmt.Sprintf(`"checks":%d`, hosts)) })
}
