//go:build cluster

package cluster

import (
	"bytes"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The third node has only the key and nodes.txt. It sends mail through the server in the first node's cluster.yaml, and calls its webhook,
// with secrets that the second node has. That goes on after the key has changed, and when it starts alone.
func TestNewNodeNeedsNoSettings(t *testing.T) {
	t.Parallel()
	if rig.Key() == "" {
		t.Skip("the nodes have no key in this run")
	}
	first, second := (&smtptest.Inbox{User: "me", Password: "p@ss one"}).Serve(t), (&smtptest.Inbox{User: "me", Password: "password-two"}).Serve(t)
	var path atomic.Value
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		path.Store(r.URL.Path)
	}))
	t.Cleanup(hook.Close)
	nodes := rig.NewNodes(t, 3, map[string]string{
		"alert.d/ops@example.com": "", "alert.d/bob@example.com": "", "alert.d/webhook/ops": "url: " + hook.URL + "/{{secret.hook}}\n",
		"cluster.yaml": "smtp_url: smtp://me@" + first.Addr + "\nsmtp_password: '{{secret.smtp}}'\nmail_from: shared@example.com\nurl: https://monitor.example.com\n",
	})
	private := func(n *rig.Node, name, text string) {
		t.Helper()
		hidden := filepath.Join(n.Etc(), filepath.Dir(name), ".new")
		rig.Write(t, hidden, text)
		if os.Chmod(hidden, 0o600) != nil || os.Rename(hidden, filepath.Join(n.Etc(), name)) != nil {
			t.Fatal("can't write " + name)
		}
	}
	private(nodes[1], "secrets.d/smtp", "p@ss one\n")
	private(nodes[1], "secrets.d/hook", "planted-path\n")
	for _, n := range nodes {
		n.Start()
	}
	bare := nodes[2]
	notifies := func(recipient string) {
		t.Helper()
		rig.Until(t, "the new node notifies "+recipient, func() bool {
			_, code := bare.Run("notify", "--test", recipient, "--from", "node-3")
			return code == 0
		})
	}
	notifies("ops@example.com")
	if got := first.Wait(t, 1)[0]; got.From != "shared@example.com" {
		t.Errorf("the sender is %s", got.From)
	}
	for _, name := range []string{"monitor.example.com", "other.example.com", "localhost"} {
		if code, _ := rig.Get("http://"+bare.Addr+":8080/", name); code != http.StatusSeeOther {
			t.Errorf("as %s, the page answers %d, and doesn't ask for a login", name, code)
		}
	}
	if out, _ := bare.Run("add", "db.example.com", "backup", "--expect", "every 1d"); !strings.Contains(out, "https://monitor.example.com/ping/") {
		t.Errorf("a job reports to\n%s", out)
	}

	private(nodes[0], "cluster.yaml", "smtp_url: smtp://me:password-two@"+second.Addr+"\nurl: https://moved.example.com\n")
	rig.Until(t, "the new node logs in at the other server", func() bool { return second.Auths() >= len(nodes) })
	old, young := rig.Key(), key.New()
	for _, keys := range []string{old + "\n" + young, young + "\n" + old, young} {
		rig.Until(t, "nothing needs the old key", func() bool {
			out, _ := bare.Run("status")
			return strings.Contains(out, "3 of 3") && !strings.Contains(out, "KEY")
		})
		for _, n := range nodes {
			times := strings.Count(n.Log(), "the cluster key has changed")
			n.WriteKey(keys + "\n")
			rig.Until(t, "the node has another key", func() bool { return strings.Count(n.Log(), "the cluster key has changed") > times })
		}
	}
	notifies("bob@example.com")
	notifies("webhook/ops")
	if len(second.All()) != 1 || path.Load() != "/planted-path" {
		t.Errorf("%d mails, and the webhook got %v", len(second.All()), path.Load())
	}

	for _, n := range nodes {
		n.Kill()
	}
	logins := second.Auths()
	bare.Start()
	rig.Until(t, "alone, it uses the server that it remembers, and knows who may log in", func() bool {
		code, _ := bare.Get("/login")
		return second.Auths() > logins && code == http.StatusOK
	})
	if page := bare.LogIn(bare.Token()).Post("/do/device", nil); !strings.Contains(page, "https://moved.example.com/login?") {
		t.Errorf("alone, it makes a link without the name that it remembers:\n%s", page)
	}
	for _, n := range nodes {
		for _, text := range []string{"p@ss one", "password-two", "planted-path"} {
			if strings.Contains(n.Log(), text) {
				t.Errorf("the log of %s has %q", n.Addr, text)
			}
		}
	}
}

func (d *deadMansSwitch) count(path string) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.beats[strings.TrimPrefix(path, "/")]
}

// heartbeat_url comes from git. Every node follows its edits, a replaced one too, and nothing shows or stores the address in the clear.
func TestHeartbeatURL(t *testing.T) {
	t.Parallel()
	if rig.Key() == "" {
		t.Skip("the nodes have no key in this run")
	}
	outside := newDeadMansSwitch(t)
	nodes := rig.NewNodes(t, 3, nil)
	nodes[1].Set("DMONITOR_HEARTBEAT_URL", outside.URL+"/own")
	for _, n := range nodes {
		n.Start()
	}
	var shown strings.Builder
	run := func(args ...string) (string, int) {
		stdout, stderr, code := nodes[0].RunAll(args...)
		shown.WriteString(stdout + stderr)
		return stdout + stderr, code
	}
	shows := func(text string, args ...string) {
		t.Helper()
		rig.Until(t, "dmonitor "+args[0]+" says "+text, func() bool {
			out, _ := run(args...)
			return strings.Contains(out, text)
		})
	}
	git := t.TempDir()
	apply := func(value string) {
		t.Helper()
		rig.Write(t, filepath.Join(git, "cluster.yaml"), "mail_from: a@example.com\nheartbeat_url: "+value+"\n")
		rig.Until(t, "the folder is applied", func() bool {
			_, code := run("apply", git, "--yes") // At first the secret is missing.
			return code == 0
		})
	}
	awaitBeats := func(path string, n int) {
		t.Helper()
		rig.Until(t, "heartbeats to "+path, func() bool { return outside.count(path) >= n })
	}
	logs := func(n *rig.Node, text string, times int) {
		t.Helper()
		rig.Until(t, n.Addr+" logs "+text, func() bool { return strings.Count(n.Log(), text) >= times })
	}

	t.Log("A secret by name: missing, bad, and then right.")
	apply(`"{{secret.heartbeat}}"`)
	shows("the secret heartbeat is missing, so no outgoing heartbeat is sent", "status")
	secret := func(text string) {
		t.Helper()
		hidden := filepath.Join(nodes[0].Etc(), "secrets.d", ".new")
		rig.Write(t, hidden, text)
		if os.Chmod(hidden, 0o600) != nil || os.Rename(hidden, filepath.Join(filepath.Dir(hidden), "heartbeat")) != nil {
			t.Fatal("can't write the secret")
		}
	}
	secret("planted-id\n")
	shows("heartbeat_url in cluster.yaml can't be used: this is no address", "status")
	shows("heartbeat_url, with its secrets: this is no address", "apply", git, "--dry-run")
	secret(outside.URL + "/planted-first\n")
	awaitBeats("/planted-first", 2)
	awaitBeats("/own", 1)

	t.Log("An address in the file itself.")
	apply(outside.URL + "/planted-second")
	awaitBeats("/planted-second", 2)
	shows("heartbeat_url", "audit")
	run("config", "list", "--json")
	run("validate", git)

	t.Log("A replaced node has it from the cluster.")
	const sending, unready = "sending a heartbeat to", "not sending heartbeats to"
	last := nodes[2]
	last.Kill()
	if err := os.RemoveAll(last.Data()); err != nil {
		t.Fatal(err)
	}
	before := strings.Count(last.Log(), sending)
	last.Start()
	logs(last, sending, before+1)

	t.Log("Alone after a restart, a node remembers the address, and sends nothing, because it isn't ready.")
	for _, n := range nodes {
		n.Kill()
	}
	before, beats := strings.Count(nodes[0].Log(), unready), outside.count("/planted-second")
	nodes[0].Start()
	logs(nodes[0], unready, before+1)
	if outside.count("/planted-second") != beats {
		t.Error("a node without a majority has sent a heartbeat")
	}
	nodes[1].Start()
	awaitBeats("/planted-second", beats+1)

	for _, n := range nodes {
		shown.WriteString(n.Log())
		wantNowhereIn(t, n.Data(), "planted-")
	}
	if strings.Contains(shown.String(), "planted-") {
		t.Errorf("an address is shown:\n%s", shown.String())
	}
}

func wantNowhereIn(t *testing.T, dir, text string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, _ error) error {
		data, _ := os.ReadFile(filepath.Join(dir, name)) // Folders and sockets have no content, and a running node removes files.
		if bytes.Contains(data, []byte(text)) {
			t.Errorf("%s has %q in the clear", name, text)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
