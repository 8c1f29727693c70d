//go:build upgrade

package upgrade

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// says runs a command until it prints all these texts, whatever its exit code is.
func says(t *testing.T, n *rig.Node, command string, texts ...string) {
	t.Helper()
	rig.Until(t, n.Addr+": dmonitor "+command+" says "+strings.Join(texts, ", "), func() bool {
		out, errs, _ := n.RunAll(strings.Fields(command)...)
		for _, text := range texts {
			if !strings.Contains(out+errs, text) {
				return false
			}
		}
		return true
	})
}

// loseFiles removes a stopped node's data, checks and recipients.
func loseFiles(t *testing.T, n *rig.Node) {
	t.Helper()
	for _, path := range []string{n.Data(), filepath.Join(n.Etc(), "hosts.d"), filepath.Join(n.Etc(), "alert.d")} {
		must(t, os.RemoveAll(path))
	}
}

// The only node with files dies before it is upgraded, and an empty machine takes its name. Its configuration stays in force, also on the
// node that is still old, and today's program gets its files back.
func TestFilesOfANodeThatDiedBeforeTheUpgrade(t *testing.T) {
	t.Parallel()
	s, old, today := mixed(t, "www")
	const file = "hosts.d/www/tcp"
	was, err := os.ReadFile(filepath.Join(old.Etc(), file))
	must(t, err)
	prints(t, today, "config log", "added "+file)
	old.Kill()
	loseFiles(t, old)
	old.Use("")
	old.Start()
	if is := restored(t, today, "node-1.old", file); is != string(was) {
		t.Errorf("%s is %q, want %q", file, is, was)
	}
	prints(t, s.nodes[2], "checks", "www/tcp", "node-1.old")
	s.down("www", 1)
}

// restored returns a file as "config restore" writes it. The source may be followed by flags.
func restored(t *testing.T, n *rig.Node, source, file string) string {
	t.Helper()
	to := t.TempDir()
	prints(t, n, "config restore "+source+" --to "+to)
	text, err := os.ReadFile(filepath.Join(to, file))
	must(t, err)
	return string(text)
}

// The same with a node of format 3, which stored only what its files mean. That stays in force, and "config restore" says why it has no files.
func TestConfigurationOfANodeThatDiedBeforeTheUpgrade(t *testing.T) {
	t.Parallel()
	s, old, today := mixedWith(t, format3, "www")
	old.Kill()
	says(t, today, "config restore node-1 --to "+t.TempDir(), "node-1 has no stored files: dmonitor 0.3 or older published it")
	loseFiles(t, old)
	old.Use("")
	old.Start()
	says(t, today, "config restore node-1.old --to "+t.TempDir(), "node-1.old has no stored files: dmonitor 0.3 or older published it")
	prints(t, s.nodes[2], "checks", "www/tcp", "node-1-old-")
	s.hosts["www"].Down()
	s.awaitMails("www", events.Opened, 1)
}

// A node that is upgraded keeps its source: a file that is removed meanwhile is removed.
func TestAnUpgradedNodeKeepsItsSource(t *testing.T) {
	t.Parallel()
	eachFormatSince(t, format3, keepsItsSource) // The data folders of format 3 have no identity yet.
}

func keepsItsSource(t *testing.T, commit string) {
	s, old, today := mixedWith(t, commit, "www", "gone")
	old.Stop()
	must(t, os.RemoveAll(filepath.Join(old.Etc(), "hosts.d/gone")))
	old.Use("")
	old.Start()
	change := "removed hosts.d/gone/tcp"
	if commit == format3 { // It stored no files, so this is the first version.
		change = "added hosts.d/www/tcp"
	}
	if out := prints(t, today, "config log", change); strings.Contains(out, ".old") {
		t.Errorf("config log:\n%s", out)
	}
	if out := prints(t, s.nodes[2], "checks", "www/tcp"); strings.Contains(out, "gone") {
		t.Errorf("checks:\n%s", out)
	}
}

// Somebody skips a release, and upgrades one node at a time. That is an urgent problem until the last older node is upgraded or stopped.
func TestAnOlderNodeIsAProblem(t *testing.T) {
	t.Parallel()
	c := quick(t, format9)
	c.keyed = true
	s := c.start(t, "www")
	today := s.nodes[1]
	today.Set("DMONITOR_GRACE", "5s")
	s.replace(1, "")
	mailed := func(subject string) func() bool {
		return func() bool {
			return slices.ContainsFunc(s.post.Letters(), func(l rig.Letter) bool { return l.Header.Get("Subject") == subject })
		}
	}
	const tooOld = " runs a release before 1.4"
	rig.Until(t, "the operator is notified", mailed("UPGRADE: a node is too old (dmonitor)"))
	says(t, today, "status", "node-1"+tooOld, "upgrade node-1", "node-3"+tooOld)
	if out, _ := today.Run("status"); strings.Count(out, tooOld) != 2 || strings.Contains(out, "which works") {
		t.Errorf("want one line for each older node, and none that contradicts them:\n%s", out)
	}
	ready := func() bool { code, _ := rig.Get("http://"+today.Addr+":8080/readyz", ""); return code == http.StatusOK }
	rig.Until(t, "/readyz reports the older nodes", func() bool { return !ready() })

	s.replace(0, "")
	s.nodes[2].Stop()
	rig.Until(t, "the problem ends", ready)
	rig.Until(t, "status no longer has it", func() bool {
		out, _ := today.Run("status")
		return strings.Contains(out, "node-3") && !strings.Contains(out, tooOld)
	})
	rig.Until(t, "the operator hears of the end", mailed("UPGRADE: no running node is too old any more (dmonitor)"))
}
