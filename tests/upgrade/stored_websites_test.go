//go:build upgrade

package upgrade

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// storedWebsites: what format 10 began to store. Those are a single node's own key, the groups of stored checks, which hosts were in a
// group, and a backup in which the tokens of checks are encrypted.
func storedWebsites(t *testing.T, commit string) {
	const often = "plugin: tcp\nargs: [-H, 127.0.0.1, -p, \"9\"]\ninterval: 3s\nrecipients: none\n"
	old := programOf(t, commit)
	n := rig.NewNodes(t, 1, map[string]string{
		"editors.yaml":        "networks: [127.0.0.1]\n",
		"people.d/admin":      "role: admin\n",
		rig.KeyFile:           "",
		"groups.d/shop/hosts": "stays\nleaves\n",
		"hosts.d/stays/port":  often,
		"hosts.d/leaves/port": often,
		"hosts.d/api/web":     "url: http://127.0.0.1:9/?token=geheim\ninterval: 24h\nrecipients: none\n",
	})[0]
	must(t, os.Remove(filepath.Join(n.Etc(), "nodes.txt")))
	n.Use(old)
	n.Start()
	token := prints(t, n, "creds token admin")
	prints(t, n, "checks @shop", "leaves/port")
	add := exec.CommandContext(t.Context(), old, "add", "-", "--no-domains", "--group", "acme")
	add.Env, add.Stdin = n.Environ(), strings.NewReader("http://127.0.0.1:9/\n")
	if out, err := add.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	prints(t, n, "checks @acme", "127.0.0.1/web")

	report := "report @shop --json --month " + thisMonth()
	tenSeconds := regexp.MustCompile(`"down_ms": \d{5}`)
	rig.Until(t, "the host has been in the group for long enough to count", func() bool {
		return tenSeconds.MatchString(prints(t, n, "report leaves --json --month "+thisMonth()))
	})
	write(t, n, "groups.d/shop/hosts", "stays\n", 0o644)
	rig.Until(t, "the host has left the group", func() bool { return !strings.Contains(prints(t, n, "checks @shop"), "leaves") })
	prints(t, n, report, "stays", "leaves")
	backup := filepath.Join(t.TempDir(), "dmonitor.backup")
	prints(t, n, "backup -o "+backup)

	hasAll := func() {
		t.Helper()
		n.Start()
		rig.Until(t, "the token of the node's own key works", func() bool { return call(t, n, token, "GET /checks", "")/100 == 2 })
		prints(t, n, "checks @acme", "127.0.0.1/web")
		prints(t, n, report, "stays", "leaves")
		n.Stop()
	}
	n.Stop()
	n.Use("")
	hasAll()

	n.Set("DMONITOR_KEY_FILE", filepath.Join(n.Data(), "own.key"))
	n.Set("DMONITOR_DATA", t.TempDir())
	if out, errs, code := n.RunAll("restore", backup); code != 0 {
		t.Fatal(out, errs)
	}
	hasAll()
}
