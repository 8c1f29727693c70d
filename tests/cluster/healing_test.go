//go:build cluster

package cluster

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// mailsThat counts the mails about the stage's check whose subject begins with a word.
func mailsThat(s *rig.Stage, word string) (n int) {
	for _, m := range s.Inbox.Mails() {
		if strings.HasPrefix(m.Subject, word+" tcp") {
			n++
		}
	}
	return n
}

func awaitMails(t *testing.T, s *rig.Stage, word string, n int) {
	t.Helper()
	rig.Until(t, "a mail "+word, func() bool { return mailsThat(s, word) >= n })
}

func awaitStatus(t *testing.T, n *rig.Node, part string) {
	t.Helper()
	rig.Until(t, "status says "+part, func() bool {
		out, _ := n.Run("status")
		return strings.Contains(out, part)
	})
}

// A node that decides alone becomes one of three. People are notified of an outage while it waits for the others, not again when
// the cluster has formed, and of its end.
func TestOutageWhileGrowing(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 3, interval, "DMONITOR_AGREE=1")
	first := s.Nodes[0]
	listed := filepath.Join(first.Etc(), "nodes.txt")
	three, err := os.ReadFile(listed)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(listed); err != nil {
		t.Fatal(err)
	}
	first.Start()
	rig.WaitClients(t, s.Nodes[:1])
	s.WaitResults(t, rig.Subscribe(t, first.Addr+":4222", "dmonitor.results.>"), 1)
	rig.Write(t, listed, string(three))
	rig.Until(t, "it waits for the others", func() bool { return strings.Contains(first.Log(), "waiting for the bus") })
	s.Host.Down()
	awaitMails(t, s, "DOWN", 1)

	s.Nodes[1].Start()
	s.Nodes[2].Start()
	rig.Until(t, "the outage is committed", func() bool { return strings.Contains(first.Log(), "outage opened: ") })
	s.Up(t)
	awaitMails(t, s, "UP", 1)
	if n := mailsThat(s, "DOWN"); n != 1 {
		t.Errorf("%d mails about the outage, want one", n)
	}
}

// The third node is set back to an old copy of its disk, and goes on with the second one, which was off. The first one returns
// with a history that the others don't have. It says so, and a command repairs it.
func TestOldCopyOfADisk(t *testing.T) {
	t.Parallel()
	s := rig.NewStage(t, 3, interval)
	first, second, third := s.Nodes[0], s.Nodes[1], s.Nodes[2]
	rig.WaitClients(t, s.Nodes)
	awaitStatus(t, first, "dmonitor itself: OK")
	if _, code := first.Run("nodes", "repair", "node-1"); code == 0 {
		t.Fatal("a node with an intact history was repaired")
	}
	third.Stop()
	snapshot := filepath.Join(t.TempDir(), "snapshot")
	if err := os.CopyFS(snapshot, os.DirFS(third.Data())); err != nil {
		t.Fatal(err)
	}
	third.Start()
	awaitStatus(t, third, "dmonitor itself: OK")
	second.Stop()
	for i := 1; i <= 2; i++ {
		s.Host.Down()
		awaitMails(t, s, "DOWN", i)
		s.Up(t)
		awaitMails(t, s, "UP", i)
	}
	first.Stop()
	third.Stop()
	if err := os.RemoveAll(third.Data()); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(snapshot, third.Data()); err != nil {
		t.Fatal(err)
	}
	second.Start()
	third.Start()
	s.Host.Down()
	awaitMails(t, s, "DOWN", 3)

	first.Start()
	awaitStatus(t, second, "dmonitor nodes repair node-1")
	var advice string
	rig.Until(t, "the repair begins", func() bool {
		out, code := second.Run("nodes", "repair", "node-1")
		advice = out
		return code == 0
	})
	if !strings.Contains(advice, "until dmonitor status counts all replicas") { // /readyz doesn't wait for them.
		t.Errorf("the command doesn't say for how long the others must run: %s", advice)
	}
	rig.Until(t, "the old copy is set aside", func() bool { return strings.Contains(first.Log(), "bus-cluster.diverged-") })
	rig.Until(t, "the repaired node is ready", func() bool {
		r, err := http.Get("http://" + first.Addr + ":8080/readyz") //nolint:noctx // It answers within 5 s.
		return err == nil && r.Body.Close() == nil && r.StatusCode == http.StatusOK
	})
	awaitStatus(t, second, "replicas: 3 of 3")
	awaitStatus(t, first, "dmonitor itself: OK")
	third.Stop()
	s.Up(t)
	awaitMails(t, s, "UP", 3)
}
