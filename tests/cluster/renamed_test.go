//go:build cluster

package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// The container of the node with the configuration is created anew: it has the same volumes and another name. Meanwhile
// somebody has left the team, and a host was added. The present files count on all nodes, and no node reports the old name
// as missing.
func TestRecreatedUnderAnotherName(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 3, interval, "DMONITOR_GRACE=15s")
	rig.Write(t, filepath.Join(s.Nodes[0].Etc(), "alert.d", "left@example.com"), "")
	for _, n := range s.Nodes {
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[2].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, 3)

	n := s.Nodes[0]
	n.Kill()
	if err := os.Remove(filepath.Join(n.Etc(), "alert.d", "left@example.com")); err != nil {
		t.Fatal(err)
	}
	n.Set("DMONITOR_NODE", "b81e44c0a2f9")
	n.Start()
	rig.WaitClients(t, s.Nodes)
	rig.Until(t, "the configuration of the old name is dropped", func() bool {
		return strings.Contains(n.Log(), "dropped the configuration of that name")
	})
	s.WaitResults(t, results, 3)
	s.Host.Down()
	rig.Until(t, "a mail", func() bool { return len(s.Inbox.Mails()) >= 1 })
	for range 15 { // Twice as long as it takes to report a missing node.
		s.WaitResults(t, results, 3)
	}
	mails := s.Inbox.Mails()
	if len(mails) != 1 || !strings.HasPrefix(mails[0].Subject, "DOWN tcp on 127.0.0.1") || strings.Join(mails[0].To, " ") != "ops@example.com" {
		t.Errorf("mails: %+v, want one that it is down, to ops", mails)
	}
	if out, _ := s.Nodes[1].Run("status"); strings.Contains(out, "node-1") {
		t.Errorf("the old name is still known:\n%s", out)
	}
}

// TestRecreatedAlone: a single node comes back under another name. It never schedules a host that was removed from the files,
// not even in the seconds in which the log still has the old name's configuration.
func TestRecreatedAlone(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 1, interval, "DMONITOR_AGREE=1")
	n := s.Nodes[0]
	scrapped := filepath.Join(n.Etc(), "hosts.d", "127.0.0.9")
	// The check is up. If an outage opened before the kill, its diagnosis would run the check once more.
	healthy, err := os.ReadFile(filepath.Join(n.Etc(), "hosts.d", "127.0.0.1", "tcp"))
	must(t, err)
	rig.Write(t, filepath.Join(scrapped, "tcp"), string(healthy))
	n.Start()
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, n.Addr+":4222", "dmonitor.results.*.tcp.127.0.0.9")
	rig.Until(t, "the host that will go is checked", func() bool { return results.Count() > 0 })

	n.Kill()
	if err := os.RemoveAll(scrapped); err != nil {
		t.Fatal(err)
	}
	n.Set("DMONITOR_NODE", "b81e44c0a2f9")
	n.Start()
	rig.WaitClients(t, s.Nodes)
	results = rig.Subscribe(t, n.Addr+":4222", "dmonitor.results.>")
	rig.Until(t, "the host that stays is checked", func() bool { return results.Count() >= 3 })
	for _, m := range results.Events() {
		if strings.HasSuffix(m.Subject, "127.0.0.9") {
			t.Fatalf("%s: the host is in no file any more", m.Subject)
		}
	}
}
