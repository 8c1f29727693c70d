//go:build cluster

package cluster

import (
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// teamStage starts three nodes. Only the first has files, of every kind. It returns them as filesIn does.
func teamStage(t *testing.T) (*rig.Stage, *rig.Post, map[string]string) {
	t.Helper()
	s, post := rig.SetStage(t, 3, interval), rig.NewPost(t, 1)
	for file, text := range map[string]string{
		"hosts.d/127.0.0.1/_host": "note: in the cellar\r\n", "hosts.d/127.0.0.1/_maintenance": "# none is planned\n2020-12-24 22:00 to 23:00\n",
		"groups.d/web/hosts": "127.0.0.1\nspare.invalid\n", "groups.d/web/_host": "\xef\xbb\xbfnote: ask Zoë\n",
		"alert.d/rota/ops": "", "alert.d/webhook/chat": "url: http://127.0.0.1:9/{{secret.chat}}\nhosts: [nothing.invalid]\n",
		"oncall.d/ops": "weekly from 2026-01-05 09:00 UTC ann@example.com\n", "secrets.d/chat": "geheim\n",
		"people.d/ann": "role: operator\nlogin: ann@example.com\n", "revoked.d/operator.bob": "",
		"login.yaml": "issuer: https://127.0.0.1:9\nclient_id: dmonitor\nclient_secret: geheim\n", "cluster.yaml": "smtp_url: " + post.URL(0) + "\n",
		"status.d/shop/page": "components:\n  Shop: 127.0.0.1/tcp\n", "status.d/shop/logo.png": "\x89PNG\r\n\x1a\n\x00\xff",
		"editors.yaml": "# nothing is allowed\n",
	} {
		path := filepath.Join(s.Nodes[0].Etc(), file)
		rig.Write(t, path, text)
		if err := os.Chmod(path, 0o640); err != nil {
			t.Fatal(err)
		}
	}
	for _, n := range s.Nodes {
		n.Set("DMONITOR_SMTP_URL", "") // So cluster.yaml counts.
		n.Start()
	}
	had := filesIn(t, s.Nodes[0])
	rig.Until(t, "another node has the files", func() bool {
		out, _ := s.Nodes[1].Run("config", "log")
		return strings.Contains(out, fmt.Sprintf("%d added", len(had)))
	})
	return s, post, had
}

// filesIn returns the mode, time and content of each file in a node's folder, without the key.
func filesIn(t *testing.T, n *rig.Node) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := fs.WalkDir(os.DirFS(n.Etc()), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || path == "cluster.key" {
			return err
		}
		info, _ := d.Info()
		data, err := os.ReadFile(filepath.Join(n.Etc(), path))
		all[path] = fmt.Sprintf("%v %v %q", info.Mode(), info.ModTime().UTC(), data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// destroy kills a node, and leaves what a new machine gets: the key and nodes.txt.
func destroy(t *testing.T, n *rig.Node) {
	t.Helper()
	n.Kill()
	entries, _ := os.ReadDir(n.Etc())
	gone := []string{n.Data()}
	for _, e := range entries {
		if e.Name() != "cluster.key" && e.Name() != "nodes.txt" {
			gone = append(gone, filepath.Join(n.Etc(), e.Name()))
		}
	}
	for _, path := range gone {
		if err := os.RemoveAll(path); err != nil {
			t.Fatal(err)
		}
	}
}

func wantFiles(t *testing.T, n *rig.Node, want map[string]string) {
	t.Helper()
	if got := filesIn(t, n); !maps.Equal(got, want) {
		t.Errorf("restored:\n%q\nwant:\n%q", got, want)
	}
}

func lettersTo(post *rig.Post, to, subject string) []rig.Letter {
	return slices.DeleteFunc(post.Letters(), func(l rig.Letter) bool {
		return !strings.HasPrefix(l.To[0], to) || !strings.Contains(l.Subject, subject)
	})
}

// answerTo returns what a person with a token gets at an address; nothing unless the code is 200.
func answerTo(t *testing.T, url, token string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+token)
	reply, err := (&http.Client{Timeout: rig.Patience}).Do(r)
	if err != nil {
		return ""
	}
	defer reply.Body.Close()
	if body, _ := io.ReadAll(reply.Body); reply.StatusCode == http.StatusOK {
		return string(body)
	}
	return ""
}

// The only node with files is replaced. Nothing stops, and the operators are notified once. The files come back as they were, although the
// cluster key has been changed meanwhile.
func TestTheNodeWithTheFilesIsReplaced(t *testing.T) {
	t.Parallel()
	s, post, had := teamStage(t)
	lost, other := s.Nodes[0], s.Nodes[1]
	token := strings.TrimSpace(run(t, other, "creds", "token", "ann"))
	destroy(t, lost)
	lost.Start()
	old := "node-1.old"
	rig.Until(t, "the operators are notified", func() bool { return len(lettersTo(post, "ops@", old)) > 0 })
	if text := lettersTo(post, "ops@", old)[0].Text; !strings.Contains(text, "config restore "+old) || !strings.Contains(text, "config drop "+old) {
		t.Errorf("the mail lacks a command:\n%s", text)
	}

	rig.Write(t, filepath.Join(lost.Etc(), "people.d/eve"), "")
	rig.Until(t, "the new file counts", func() bool { _, code := other.Run("login", "eve"); return code == 0 })
	s.Host.Down()
	rig.Until(t, "whoever is on call gets the outage", func() bool { return len(lettersTo(post, "ann@", "DOWN tcp")) > 0 })
	for path, want := range map[string]string{"/status/shop/": "Shop", "/api/v1/oncall": "ann@example.com", "/api/nodes": old} {
		rig.Until(t, path+" has "+want, func() bool {
			return strings.Contains(answerTo(t, "http://"+lost.Addr+":8080"+path, token), want)
		})
	}

	next := key.New() + "\n"
	for _, text := range []string{rig.Key() + "\n" + next, next + rig.Key() + "\n", next} {
		ring, _ := key.Parse("", []byte(text))
		for _, n := range s.Nodes {
			n.WriteKey(text)
		}
		for _, n := range s.Nodes {
			rig.Until(t, n.Addr+" has the key", func() bool {
				return strings.Contains(n.Log(), "it is "+strings.Join(ring.IDs(), "; also accepted: ")+`"`)
			})
		}
		rig.Until(t, "nothing needs another key", func() bool {
			out, _ := other.Run("status")
			return strings.Contains(out, "3 of 3 nodes up") && !strings.Contains(out, "KEY")
		})
	}

	if err := os.RemoveAll(filepath.Join(lost.Etc(), "people.d")); err != nil {
		t.Fatal(err)
	}
	run(t, lost, "config", "restore", old, "--to", lost.Etc())
	wantFiles(t, lost, had)
	rig.Until(t, "the old source disappears", func() bool {
		list, code := other.Run("config", "list", "--all")
		status, _ := other.Run("status")
		return code == 0 && !strings.Contains(list+status, old)
	})
	if n, down := len(lettersTo(post, "ops@", old)), len(lettersTo(post, "ann@", "tcp")); n != 1 || down != 1 {
		t.Errorf("%d mails about the source and %d about the outage, want one each", n, down)
	}
}

// All nodes are destroyed. A backup and the cluster key bring the files back before any node runs.
func TestTheFilesComeBackFromABackup(t *testing.T) {
	t.Parallel()
	s, post, had := teamStage(t)
	file := filepath.Join(t.TempDir(), "dmonitor.backup")
	run(t, s.Nodes[2], "backup", "-o", file)
	for _, n := range s.Nodes {
		destroy(t, n)
	}
	first := s.Nodes[0]
	run(t, first, "config", "restore", "node-1", "--from", file, "--to", first.Etc())
	wantFiles(t, first, had)

	run(t, s.Nodes[1], "restore", file)
	for _, n := range s.Nodes {
		n.Start()
	}
	s.Host.Down()
	rig.Until(t, "whoever is on call gets the outage", func() bool { return len(lettersTo(post, "ann@", "DOWN tcp")) > 0 })
	if out := run(t, first, "config", "log"); strings.Contains(out, ".old") || strings.Count(out, " on node-1") != 1 {
		t.Errorf("want the one version from before:\n%s", out)
	}
}
