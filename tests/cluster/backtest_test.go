//go:build cluster

package cluster

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Three nodes store two real outages. A backtest of for spares both, by the command and by the API, also after a node has died. It notifies
// nobody. Without a majority it fails.
func TestSince(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 3, interval, "DMONITOR_GRACE=1h")
	last, page := s.Nodes[2], testkit.FreeAddr(t)
	last.Set("DMONITOR_HTTP_LISTEN", page)
	rig.Write(t, filepath.Join(last.Etc(), "people.d/ci"), "role: admin\n")
	for _, n := range s.Nodes {
		n.WriteKey(apiKey())
		n.Start()
	}
	prints := func(text string, args ...string) {
		t.Helper()
		rig.Until(t, args[0]+" prints "+text, rarely(func() bool { out, _ := last.Run(args...); return strings.Contains(out, text) }))
	}
	prints("1 OK", "status")
	for i := range 2 {
		s.Host.Down()
		rig.Until(t, "the mail about the outage", func() bool { return len(s.Inbox.Mails()) == 2*i+1 })
		s.Up(t)
		rig.Until(t, "the mail about its end", func() bool { return len(s.Inbox.Mails()) == 2*i+2 })
	}
	// A backtest ends now, and its one mailer sends a mail a second. Three real mailers may have been quicker with the second DOWN.
	time.Sleep(2 * time.Second)
	want := func(code int, pattern string, args ...string) {
		t.Helper()
		out, complaint, got := last.RunAll(args...)
		t.Logf("%s\n%s%s", strings.Join(args, " "), out, complaint)
		if got != code || !regexp.MustCompile(pattern).MatchString(out+complaint) {
			t.Fatalf("exit code %d, want %d and %s", got, code, pattern)
		}
	}
	want(0, `\(2 outages, 0 alerts\):\n  no difference\n$`, "validate", "--since", "30d")

	const check = "hosts.d/127.0.0.1/tcp"
	text, err := os.ReadFile(filepath.Join(s.Nodes[0].Etc(), check))
	must(t, err)
	repo, tokenFile := t.TempDir(), filepath.Join(t.TempDir(), "token")
	rig.Write(t, filepath.Join(repo, check), string(text)+"for: 30m\n")
	token, _ := last.Run("creds", "token", "ci")
	rig.Write(t, tokenFile, token)
	onNode := []string{"apply", repo, "--dry-run", "--since", "30d"}
	byAPI := []string{"apply", repo, "--dry-run", "--since", "30d", "--url", "http://" + page, "--token-file", tokenFile}
	const spared = `\n  2 outages notify nobody, because they were shorter than 30 min.* \(hosts.d/127.0.0.1/tcp:4\)\n`
	want(0, spared, onNode...)
	want(0, spared, byAPI...)

	s.Nodes[0].Kill()
	awaitElections(t, last, "node-1")
	want(0, spared, byAPI...)
	if out, _ := last.Run("audit", "--kind", "source"); strings.Count(out, "tried files for") != 4 || len(s.Inbox.Mails()) != 4 {
		t.Errorf("%d mails, and the audit has\n%s", len(s.Inbox.Mails()), out)
	}

	s.Nodes[1].Kill()
	want(3, `^dmonitor: the files could not be tried on the past: `, "validate", "--since", "30d")
	want(3, `^dmonitor: .* 503 `, byAPI...)
}
