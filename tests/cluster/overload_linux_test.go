//go:build cluster

package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// heavyPlugin computes until the kernel has counted 0.2 s for it, so it costs the same on every machine.
const heavyPlugin = `#!/bin/sh
while read -r _ _ _ _ _ _ _ _ _ _ _ _ _ user system _ </proc/$$/stat && [ $((user + system)) -lt 20 ]; do :; done
echo OK
`

// Two nodes share one core, and each has checks that would need four. Some of those get results, none has an outage, status names their
// plugin, and people are notified of another check's outage. It takes a core, so it doesn't run beside other tests.
func TestOverloadHarmsOnlyItsCause(t *testing.T) {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	core := strings.FieldsFunc(child.Field(status, "Cpus_allowed_list:"), func(r rune) bool { return r == ',' || r == '-' })[0]
	program := func(path, text string) string {
		rig.Write(t, path, text)
		if err := os.Chmod(path, 0o755); err != nil {
			t.Fatal(err)
		}
		return path
	}
	pinned := program(filepath.Join(t.TempDir(), "dmonitor"), fmt.Sprintf("#!/bin/sh\nexec taskset -c %s %q \"$@\"\n", core, rig.Binary(t)))
	s := rig.SetStage(t, 2, 5*time.Second, "DMONITOR_GRACE=30s") // The hint comes with BLIND, which otherwise waits five minutes.
	for i := range 200 {
		rig.Write(t, filepath.Join(s.Nodes[0].Etc(), fmt.Sprintf("hosts.d/h%d.test/heavy", i)), "interval: 10s\ntimeout: 3s\n")
	}
	for _, n := range s.Nodes {
		program(filepath.Join(n.Etc(), "plugins/check_heavy"), heavyPlugin)
		n.Use(pinned)
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	outages := rig.Subscribe(t, s.Nodes[0].Addr+":4222", events.AllOutages)
	heavy := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.*.heavy.>")
	rig.Until(t, "heavy checks that are OK", func() bool {
		ok := 0
		for _, e := range heavy.Events() {
			ok += strings.Count(string(e.Data), `"status":"ok"`)
		}
		return ok >= 10
	})
	rig.Until(t, "status names the plugin", func() bool {
		out, _ := s.Nodes[0].Run("status")
		return strings.Contains(out, "the OVERLOAD lines") && strings.Contains(out, "short of CPU because of check_heavy: 200 checks would need")
	})
	s.Host.Down()
	rig.Until(t, "a mail about the real outage", func() bool {
		for _, m := range s.Inbox.Mails() {
			if strings.Contains(m.Subject, "DOWN tcp") {
				return true
			}
		}
		return false
	})
	for _, e := range outages.Events() {
		if strings.Contains(e.Subject, ".heavy.") {
			t.Errorf("a false outage: %s", e.Data)
		}
	}
}
