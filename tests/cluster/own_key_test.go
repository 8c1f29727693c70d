//go:build cluster

package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// awaitSaying repeats a command until it prints a text.
func awaitSaying(t *testing.T, n *rig.Node, text string, command ...string) {
	t.Helper()
	rig.Until(t, n.Name+" to say "+text, func() bool {
		out, _, _ := n.RunAll(command...)
		return strings.Contains(out, text)
	})
}

// awaitFirstVersion waits until a node can decrypt the first files that another one has stored.
func awaitFirstVersion(t *testing.T, reader, source *rig.Node) {
	t.Helper()
	rig.Until(t, reader.Name+" to read the first files of "+source.Name, func() bool {
		_, _, code := reader.RunAll("config", "restore", source.Name, "--version", "1", "--to", t.TempDir())
		return code == 0
	})
}

// Three machines get the package, which starts each alone. Then they get nodes.txt and one key.
func TestNodesWithOwnKeysFormACluster(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 3, interval)
	used := s.Nodes[0]
	list, err := os.ReadFile(filepath.Join(used.Etc(), "nodes.txt"))
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range s.Nodes {
		n.WriteKey("")
		rig.Write(t, filepath.Join(n.Etc(), "nodes.txt"), "localhost\n")
		n.Start()
	}
	awaitFirstVersion(t, used, used)

	for _, n := range s.Nodes {
		rig.WaitClients(t, []*rig.Node{n})
		rig.Write(t, filepath.Join(n.Etc(), "nodes.txt"), string(list))
	}
	awaitSaying(t, used, "goes on alone: it has no cluster key", "status")

	shared := key.New()
	for _, n := range s.Nodes {
		n.WriteKey(shared)
	}
	for _, n := range s.Nodes {
		awaitSaying(t, n, "3 of 3 nodes up", "status")
		awaitFirstVersion(t, n, used)
	}
}

// A node whose own key is lost goes on checking and notifying, and says what it can't read.
func TestLostOwnKey(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 1, interval, "DMONITOR_AGREE=1")
	n := s.Nodes[0]
	n.WriteKey("")
	n.Start()
	awaitFirstVersion(t, n, n)
	path := filepath.Join(n.Data(), key.OwnFile)
	awaitSaying(t, n, "A restore needs the key in "+path, "backup", "-o", filepath.Join(t.TempDir(), "backup"))
	n.Stop()
	lost, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	rig.Write(t, path, "")

	n.Start()
	awaitSaying(t, n, "has lost its key", "status")
	s.Host.Down()
	rig.Until(t, "the mail", func() bool { return len(s.Inbox.Mails()) > 0 })

	n.WriteKey(string(lost))
	awaitFirstVersion(t, n, n)
	rig.Until(t, "the problem to end", func() bool {
		out, _, code := n.RunAll("status")
		return code < 2 && !strings.Contains(out, "lost its key")
	})
}
