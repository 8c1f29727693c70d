//go:build cluster

package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A host is removed while it is down, and one of the people who were notified leaves the team on the same day. The outage
// ends a minute later, and that person is notified of it. When the host is added again, and is up, nobody is notified.
func TestRemovedWhileDown(t *testing.T) {
	t.Parallel()
	s := rig.NewStage(t, 3, interval)
	rig.WaitClients(t, s.Nodes)
	outages := rig.Subscribe(t, s.Nodes[1].Addr+":4222", "dmonitor.outages.>")
	results := rig.Subscribe(t, s.Nodes[2].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, 3)
	s.Host.Down()
	rig.Until(t, "a mail", func() bool { return len(s.Inbox.Mails()) >= 1 })

	host, ops := filepath.Join(s.Nodes[0].Etc(), "hosts.d", "127.0.0.1"), filepath.Join(s.Nodes[0].Etc(), "alert.d", "ops@example.com")
	file, err := os.ReadFile(filepath.Join(host, "tcp"))
	if err != nil {
		t.Fatal(err)
	}
	removed := time.Now()
	if err := os.RemoveAll(host); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(ops); err != nil {
		t.Fatal(err)
	}
	time.Sleep(round.RemovedAfter / 2)
	if n := len(outages.Events()); n != 1 {
		t.Errorf("%d events half a minute after the removal, want only that it was opened", n)
	}
	rig.Until(t, "the end of the outage", func() bool { return len(outages.Events()) >= 2 })
	if d := time.Since(removed); d < round.RemovedAfter {
		t.Errorf("over %v after the removal, want %v at least", d, round.RemovedAfter)
	}
	rig.Until(t, "a second mail", func() bool { return len(s.Inbox.Mails()) >= 2 })
	if e := outages.Events()[1]; e.Subject != "dmonitor.outages.removed.tcp.127.0.0.1" {
		t.Errorf("the outage ended with %s", e.Subject)
	}
	if m := s.Inbox.Mails(); !strings.HasPrefix(m[1].Subject, "REMOVED tcp on 127.0.0.1") || m[1].InReplyTo != m[0].MessageID {
		t.Errorf("the second mail: %q in reply to %s, want REMOVED and a thread", m[1].Subject, m[1].InReplyTo)
	}
	if out, code := s.Nodes[2].Run("outages"); code != 0 || !strings.Contains(out, "removed") {
		t.Errorf("outages: exit code %d\n%s", code, out)
	}
	rig.Until(t, "the replay knows that no round ended it", func() bool {
		out, code := s.Nodes[1].Run("replay")
		return code == 0 && strings.Contains(out, "1 outage ended because the check was removed") && !strings.Contains(out, "without a stored round")
	})

	s.Up(t)
	rig.Write(t, ops, "")
	rig.Write(t, filepath.Join(host, "tcp"), string(file))
	s.WaitResults(t, results, 3)
	s.Settle(t, results, 3)
	if n, m := len(outages.Events()), len(s.Inbox.Mails()); n != 2 || m != 2 {
		t.Errorf("%d events and %d mails after the check was added again, want 2 and 2", n, m)
	}
}
