//go:build upgrade

package upgrade

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// One node of three is upgraded. With credentials that the last release has made, a reader gets the stored events from any node. That
// release's commands work on the upgraded one.
func TestAReaderDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 3, time.Second)
	released := rig.ReleasedBinary(t, lastRelease)
	var urls []string
	for i, n := range s.Nodes {
		if i < 2 {
			n.Use(released)
		}
		n.Start()
		urls = append(urls, "nats://"+n.Addr+":4222")
	}
	rig.WaitClients(t, s.Nodes)
	s.Host.Down()
	await := func(n *rig.Node, line, want string) {
		t.Helper()
		rig.Until(t, line+" says "+want, func() bool {
			out, errs, _ := n.RunAll(strings.Fields(line)...)
			return strings.Contains(out+errs, want)
		})
	}
	upgraded := s.Nodes[2]
	upgraded.Use(released) // for commands only
	await(upgraded, "outages --json", `"opened"`)
	await(upgraded, "silence db.example.com --for 1h --because moving", "db.example.com")
	await(upgraded, "status", "moving")

	creds := filepath.Join(t.TempDir(), "tickets.creds")
	await(s.Nodes[0], "creds reader tickets -o "+creds, "wrote")
	tool := rig.NewRemote(t, strings.Join(urls, ","), creds)
	for range 4 { // It begins with any of the nodes.
		if out, code := tool.Run("outages", "--json"); code != 0 || !strings.Contains(out, `"opened"`) {
			t.Errorf("exit code %d:\n%s", code, out)
		}
	}
	for _, n := range s.Nodes {
		if strings.Contains(n.Log(), "Unknown account") {
			t.Errorf("%s complains about another node's account", n.Name)
		}
	}
}
