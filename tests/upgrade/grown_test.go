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

// A container of 1.2 has stored its checks with agree 1, and then got a remote prober. Nobody saves them again, and the prober counts
// although it is down during the upgrade.
func TestGrownContainer(t *testing.T) {
	t.Parallel()
	const job = "expect: every 1h\n"
	const anywhere = "plugin: tcp\nargs: [-H, 127.0.0.1, -p, \"9\"]\ninterval: 24h\nrecipients: none\n"
	old := rig.ReleasedBinary(t, format8)
	n := rig.NewNodes(t, 1, map[string]string{"hosts.d/file/port": anywhere, "hosts.d/file/job": job, "editors.yaml": "networks: [127.0.0.1]"},
		"DMONITOR_GRACE=3s")[0]
	must(t, os.Remove(filepath.Join(n.Etc(), "nodes.txt")))
	n.Command = "run --init"
	n.Use(old)
	n.Start()
	wantAgree := func(all map[string]string) {
		t.Helper()
		for check, agree := range all {
			rig.Until(t, check+" has agree "+agree, func() bool {
				out, _ := n.Run("checks", check)
				return regexp.MustCompile(`(?m)^agree +` + agree + ` `).MatchString(out)
			})
		}
	}
	wantAgree(map[string]string{"file/port": "1"})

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
	creds, _ := rig.Mint(t, rig.Key(), events.CredentialProber, "far")
	prober := rig.NewRemote(t, "nats://"+n.Addr+":4222", creds)
	prober.Use(old)
	prober.Start()
	wantAgree(map[string]string{"file/port": "2", "file/job": "2", "page/port": "1", "git/port": "1"})
	prober.Kill()
	rig.Until(t, "the prober is reported as gone", func() bool {
		out, _ := n.Run("status")
		return strings.Contains(out, "node far is down")
	})
	n.Stop()

	n.Use("")
	n.Start()
	wantAgree(map[string]string{"file/job": "1", "page/job": "1", "git/job": "1"})
	wantAgree(map[string]string{"file/port": "2", "page/port": "2", "git/port": "2", "page/own": "1", "git/own": "1"})
	if out, errs, code := n.RunAll("nodes", "forget", "far"); code != 0 {
		t.Fatal(out, errs)
	}
	wantAgree(map[string]string{"file/port": "1", "page/port": "1", "git/port": "1"})
}
