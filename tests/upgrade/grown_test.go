//go:build upgrade

package upgrade

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// anywhere is a check that a remote prober may run, too.
const anywhere = "plugin: tcp\nargs: [-H, 127.0.0.1, -p, \"9\"]\ninterval: 24h\nrecipients: none\n"

// startContainer starts a single node of a program as the image does.
func startContainer(t *testing.T, binary string, files map[string]string) *rig.Node {
	t.Helper()
	files["editors.yaml"] = "networks: [127.0.0.1]"
	n := rig.NewNodes(t, 1, files, "DMONITOR_GRACE=3s")[0]
	must(t, os.Remove(filepath.Join(n.Etc(), "nodes.txt")))
	n.Command = "run --init"
	n.Use(binary)
	n.Start()
	return n
}

// startProber starts the remote prober "far" of a program.
func startProber(t *testing.T, binary string, n *rig.Node) *rig.Node {
	t.Helper()
	creds, _ := rig.Mint(t, rig.Key(), events.CredentialProber, "far")
	prober := rig.NewRemote(t, "nats://"+n.Addr+":4222", creds)
	prober.Use(binary)
	prober.Start()
	return prober
}

// wantSetting waits until "dmonitor checks" shows these values of a key, by check.
func wantSetting(t *testing.T, n *rig.Node, key string, all map[string]string) {
	t.Helper()
	for check, value := range all {
		rig.Until(t, check+" has "+key+" "+value, func() bool {
			out, _ := n.Run("checks", check)
			return regexp.MustCompile(`(?m)^` + key + ` +` + value + `\s`).MatchString(out)
		})
	}
}

// A container of 1.2 has stored its checks with agree 1, and then got a remote prober. Nobody saves them again, and the prober counts
// although it is down during the upgrade.
func TestGrownContainer(t *testing.T) {
	t.Parallel()
	const job = "expect: every 1h\n"
	old := programOf(t, format8)
	n := startContainer(t, old, map[string]string{"hosts.d/file/port": anywhere, "hosts.d/file/job": job})
	wantSetting(t, n, "agree", map[string]string{"file/port": "1"})

	repo := t.TempDir()
	token, _ := n.Run("creds", "token", "admin")
	for test, text := range map[string]string{"port": anywhere, "job": job, "own": anywhere + "agree: 1\n"} {
		rig.Write(t, filepath.Join(repo, "hosts.d/git", test), text)
		rig.Until(t, "the check is saved", func() bool {
			return call(t, n, strings.TrimSpace(token), "PUT /checks/page/"+test, text) == http.StatusCreated
		})
	}
	if out, errs, code := n.RunAll("apply", repo); code != 0 {
		t.Fatal(out, errs)
	}
	prober := startProber(t, old, n)
	wantSetting(t, n, "agree", map[string]string{"file/port": "2", "file/job": "2", "page/port": "1", "git/port": "1"})
	prober.Kill()
	says(t, n, "status", "node far is down")
	n.Stop()

	n.Use("")
	n.Start()
	wantSetting(t, n, "agree", map[string]string{"file/job": "1", "page/job": "1", "git/job": "1"})
	wantSetting(t, n, "agree", map[string]string{"file/port": "2", "page/port": "2", "git/port": "2", "page/own": "1", "git/own": "1"})
	if out, errs, code := n.RunAll("nodes", "forget", "far"); code != 0 {
		t.Fatal(out, errs)
	}
	wantSetting(t, n, "agree", map[string]string{"file/port": "1", "page/port": "1", "git/port": "1"})
}
