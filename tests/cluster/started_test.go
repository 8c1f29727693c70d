//go:build cluster

package cluster

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// The commands of "Getting started" run on three nodes, and print what the page shows. Servers on loopback stand in for the shop, the mail
// server and ntfy. The test does the work of apt, scp and systemctl itself; tests/deb has the real package.
func TestGettingStarted(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 3, 0)
	var rung atomic.Int64
	outside := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			rung.Add(1)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"status":"UP","id":"a1","event":"message"}`)
	}))
	t.Cleanup(outside.Close)
	nodes := map[string]*rig.Node{"tokyo": s.Nodes[0], "fra": s.Nodes[1], "nyc": s.Nodes[2]}
	names := []string{
		"https://shop.example.com", outside.URL, "shop.example.com", "127.0.0.1", "https://ntfy.sh", outside.URL, "mail.example.com", s.Inbox.SMTPAddr(),
		"chgrp dmonitor", "chgrp " + strconv.Itoa(os.Getgid()), "-g dmonitor", "-g " + strconv.Itoa(os.Getgid()), "scp -p", "cp -p",
	}
	for name, n := range nodes {
		n.Set("DMONITOR_NODE", name)
		n.Set("DMONITOR_SMTP_URL", "") // cluster.yaml has both.
		n.Set("DMONITOR_MAIL_FROM", "")
		names = append(names, name+".example.com:/etc/dmonitor", n.Etc(), name+".example.com", n.Addr)
	}
	key := "KEY"
	// The steps by hand stand in for "dmonitor setup", whose output on the page tests/setup compares.
	for _, c := range slices.Concat(rig.Session(t, "../../docs/operations/install.md"), rig.Session(t, "../../docs/getting-started.md")) {
		for name, n := range nodes {
			if c.On != name && c.On != "all" && (c.On != "db" || name != "tokyo") {
				continue
			}
			here := strings.NewReplacer(slices.Concat(names, []string{
				"/etc/dmonitor", n.Etc(), "/KEY/", "/" + key + "/",
			})...)
			if m := regexp.MustCompile(`/ping/(\w+)/`).FindStringSubmatch(enter(t, n, c, here)); m != nil {
				key = m[1]
			}
		}
	}
	awaitMail(t, s, "DOWN backup on db.example.com")
	awaitMail(t, s, "UP backup on db.example.com")
	if rung.Load() < 3 {
		t.Errorf("the phone got %d messages, want a test from each node", rung.Load())
	}
}

// enter runs a command on a node, and returns its output. A command that changes no file is repeated until the cluster has caught up.
func enter(t *testing.T, n *rig.Node, c rig.Typed, here *strings.Replacer) (output string) {
	t.Helper()
	if strings.HasPrefix(c.Command, "apt ") || strings.HasPrefix(c.Command, "systemctl ") {
		standIn(t, n, c.Command)
		return ""
	}
	var shown []string
	for _, line := range c.Shown {
		shown = append(shown, strings.ReplaceAll(here.Replace(line), "/KEY/", "/…/"))
	}
	repeatable := regexp.MustCompile(`^(curl|dmonitor (status|try|whom|notify)) ?`).MatchString(c.Command)
	defer func() { t.Logf("%s# %s\n%s", c.On, c.Command, output) }()
	rig.Until(t, c.Command+" prints what the page shows", func() bool {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", here.Replace(c.Command))
		cmd.Env = append(n.Environ(), "PATH="+filepath.Dir(rig.Binary(t))+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		output = string(out)
		isShown := rig.Shows(shown, output) && (len(shown) > 0 || output == "")
		ok := isShown && (err == nil || strings.Contains(strings.Join(shown, ""), "DOWN"))
		if !ok && !repeatable {
			t.Fatalf("%s: %v; the page shows\n%s", c.Command, err, strings.Join(shown, ""))
		}
		return ok
	})
	return output
}

// standIn does what apt or systemctl would do.
func standIn(t *testing.T, n *rig.Node, command string) {
	t.Helper()
	if command == "systemctl restart dmonitor" {
		n.Start()
		return
	}
	if err := os.RemoveAll(n.Etc()); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{"hosts.d", "alert.d", "secrets.d"} {
		if err := os.MkdirAll(filepath.Join(n.Etc(), dir), 0o750); err != nil {
			t.Fatal(err)
		}
	}
}
