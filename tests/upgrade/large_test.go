//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// merged matches the line of the log with the number of checks in force.
var merged = regexp.MustCompile(`"checks":(\d+).*using the merged configuration`)

// While a host is down, the configuration of a node of today grows beyond one message. The nodes of the last release read it, and its edits.
func TestLargeConfigurationNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	const name, hosts = "live.example", 700
	s := newStageOf(t, rig.ReleasedBinary(t, lastRelease), 3, "DMONITOR_GRACE=1h", name)
	s.replace(0, "")
	s.down(name, 1)

	open := httptest.NewServer(nil) // for their first runs
	t.Cleanup(open.Close)
	note := fmt.Sprintf("interval: 24h\nnote: %s\nargs: [%q]\n", strings.Repeat("x", events.MaxNote), open.Listener.Addr())
	for i := range hosts {
		rig.Write(t, filepath.Join(s.nodes[0].Etc(), "hosts.d", fmt.Sprintf("large%d.example", i), "tcp"), note)
	}
	allHave := func(checks int) {
		for _, n := range s.nodes {
			rig.Until(t, fmt.Sprintf("%s has %d checks", n.Addr, checks), func() bool {
				used := merged.FindAllStringSubmatch(n.Log(), -1)
				return len(used) > 0 && used[len(used)-1][1] == strconv.Itoa(checks)
			})
		}
	}
	allHave(hosts + 1)
	s.up(name, 1)
	s.wantMails(name, map[events.Event]int{events.Opened: 1, events.Closed: 1})
	must(t, os.RemoveAll(filepath.Join(s.nodes[0].Etc(), "hosts.d", name)))
	allHave(hosts)
}
