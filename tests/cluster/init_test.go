//go:build cluster

package cluster

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// initNode is a node that has begun alone, with run --init. It has a check without agree, and one that asks for a single node.
type initNode struct {
	*rig.Node
	t *testing.T
}

const (
	cronJob = "expect: every 1h\n"
	rare    = "plugin: tcp\nargs: [-H, 127.0.0.1, -p, \"8080\"]\nrecipients: none\ninterval: 24h\n" // A remote prober may run it.
)

func startWithInit(t *testing.T, node *rig.Node) initNode {
	t.Helper()
	n := initNode{node, t}
	n.remove(rig.KeyFile)
	n.remove("nodes.txt")
	rig.Write(t, filepath.Join(n.Etc(), "hosts.d/db/usual"), cronJob)
	rig.Write(t, filepath.Join(n.Etc(), "hosts.d/db/asked"), cronJob+"agree: 1\n")
	n.Command = "run --init"
	n.Start()
	rig.Until(t, "there is a login link", func() bool { return strings.Contains(n.Log(), "/login?link=") })
	n.awaitAgree("db/usual", "1")
	return n
}

func (n initNode) remove(file string) {
	n.t.Helper()
	if err := os.Remove(filepath.Join(n.Etc(), file)); err != nil {
		n.t.Fatal(err)
	}
}

func (n initNode) read(file string) string {
	n.t.Helper()
	text, err := os.ReadFile(filepath.Join(n.Etc(), file))
	if err != nil {
		n.t.Fatal(err)
	}
	return string(text)
}

func (n initNode) await(pattern string, args ...string) {
	n.t.Helper()
	var out string
	defer func() {
		if n.t.Failed() {
			n.t.Log(out)
		}
	}()
	rig.Until(n.t, args[0]+" shows "+pattern, func() bool {
		out, _ = n.Run(args...)
		return regexp.MustCompile(pattern).MatchString(out)
	})
}

func (n initNode) awaitAgree(check, agree string) {
	n.t.Helper()
	n.await(`(?m)^\s*agree\W+`+agree, "checks", check)
}

// save stores a check as the web page does.
func (n initNode) save(check, text string) {
	n.t.Helper()
	token, _ := n.Run("creds", "token", "admin")
	r, _ := http.NewRequestWithContext(n.t.Context(), http.MethodPut, "http://"+n.Addr+":8080/api/v1/checks/"+check, strings.NewReader(text))
	r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(token))
	r.Close = true
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		n.t.Fatal(err)
	}
	defer answer.Body.Close()
	if body, _ := io.ReadAll(answer.Body); answer.StatusCode >= http.StatusMultipleChoices {
		n.t.Fatalf("save %s: %s: %s", check, answer.Status, body)
	}
}

// startWithoutMajority starts the node while the others are away, and wants that it needs a second vote. No command works then.
func (n initNode) startWithoutMajority() {
	n.t.Helper()
	const blind = "blind: 1 of 2 needed nodes"
	before := strings.Count(n.Log(), blind)
	n.Start()
	rig.Until(n.t, "the node says that it is blind", func() bool { return strings.Count(n.Log(), blind) > before })
}

// With three nodes, the checks from all sources need two of them, and nobody saves one again. A node that waits for the others, or has lost
// them, never decides alone.
func TestInitGrowsToThree(t *testing.T) {
	t.Parallel()
	nodes := rig.NewNodes(t, 3, nil)
	n := startWithInit(t, nodes[0])
	n.save("db/stored", cronJob)
	n.save("db/wanted", cronJob+"agree: 1\n")
	rig.Write(t, filepath.Join(n.Etc(), "hosts.d/db/daily"), "plugin: tcp\nargs: [-H, "+n.Addr+", -p, \"8080\"]\ninterval: 24h\n")
	n.await(`(?m)^db/daily: OK`, "checks", "db/daily")
	n.awaitAgree("db/stored", "1")
	shown, _ := n.Run("checks", "db/usual")
	path := regexp.MustCompile(`/ping/\w+/usual`).FindString(shown)
	n.Stop()
	rig.Write(t, filepath.Join(n.Etc(), "nodes.txt"), initNode{nodes[1], t}.read("nodes.txt"))
	n.startWithoutMajority()

	for _, other := range nodes[1:] {
		other.WriteKey(n.read(rig.KeyFile))
		other.Command = n.Command
		other.Start()
	}
	rig.Until(t, "status has no objection", func() bool {
		out, code := n.Run("status")
		return code == 0 && strings.Contains(out, "3 of 3 nodes up") && !strings.Contains(out, "AGREE")
	})
	for check, agree := range map[string]string{"db/usual": "2", "db/stored": "2", "db/wanted": "1", "db/asked": "1"} {
		n.awaitAgree(check, agree)
	}
	initNode{nodes[2], t}.await(`(?m)^db/daily: OK`, "checks", "db/daily") // Its results were in memory, and its next run is hours away.
	backup := filepath.Join(t.TempDir(), "backup")
	run(t, n.Node, "backup", "-o", backup)
	for _, node := range nodes {
		node.Stop()
	}
	n.startWithoutMajority()
	n.Stop()

	restored := initNode{rig.NewNodes(t, 1, map[string]string{rig.KeyFile: n.read(rig.KeyFile)})[0], t}
	restored.remove("nodes.txt")
	run(t, restored.Node, "restore", backup)
	restored.Command = n.Command
	restored.Start()
	rig.Until(t, "the job reports a failure", func() bool { return rig.Beat("http://"+restored.Addr+":8080"+path+"/fail", "") })
	restored.await(`(?im)^db/usual: (suspected|blind)[\s\S]*^agree +2 `, "checks", "db/usual")
	for _, other := range nodes[1:] {
		restored.await(other.Name+" is gone, but still counts as a site", "nodes")
		run(t, restored.Node, "nodes", "forget", other.Name)
	}
	restored.await(`(?m)^db/usual: DOWN`, "checks", "db/usual")
}

// A remote prober is another site, except for heartbeat checks, and the node remembers it. A variable wins, and status says what follows.
func TestInitMeetsAnotherSite(t *testing.T) {
	t.Parallel()
	n := startWithInit(t, rig.NewNodes(t, 1, nil)[0])
	rig.Write(t, filepath.Join(n.Etc(), "hosts.d/www/port"), rare)
	n.awaitAgree("www/port", "1")
	creds, _ := rig.Mint(t, n.read(rig.KeyFile), events.CredentialProber, "far")
	prober := rig.NewRemote(t, "nats://"+n.Addr+":4222", creds)
	prober.Start()
	n.awaitAgree("www/port", "2")
	n.awaitAgree("db/usual", "1")
	prober.Stop()
	n.Stop()
	rig.Write(t, filepath.Join(n.Etc(), "hosts.d/www/later"), rare)
	n.Start()
	n.awaitAgree("www/later", "2")
	run(t, n.Node, "nodes", "forget", "far")
	n.awaitAgree("www/later", "1")

	n.Stop()
	n.Set("DMONITOR_AGREE", "1")
	n.Start()
	prober.Start()
	n.await(`still decides 2 checks, .*: www/later, www/port`, "status")
}

// The data of an ordinary node needs its key, even without any secret. A node's own key becomes the cluster key.
func TestInitBesideOldData(t *testing.T) {
	t.Parallel()
	for _, keyed := range []bool{true, false} {
		n := initNode{rig.NewNodes(t, 1, map[string]string{"alert.d/ops@example.com": ""})[0], t}
		if !keyed {
			n.remove(rig.KeyFile)
		}
		n.Start()
		n.await(`"version": ?1`, "config", "log", "--json")
		n.Stop()
		want := "/login?link="
		if keyed {
			n.remove(rig.KeyFile)
			want = "needs that key"
		}
		n.Command = "run --init"
		n.Start()
		rig.Until(t, "the node says "+want, func() bool { return strings.Contains(n.Log(), want) })
		if _, err := os.Stat(filepath.Join(n.Etc(), rig.KeyFile)); (err != nil) != keyed {
			t.Errorf("the data had a key: %v; the key's file now: %v", keyed, err)
		}
	}
}

// The machine is lost, and its admin has the backup and the key. A new secret would change the addresses of her cron jobs.
func TestInitAfterARestore(t *testing.T) {
	t.Parallel()
	old := startWithInit(t, rig.NewNodes(t, 1, nil)[0])
	old.await(`"version": ?1`, "config", "log", "--json")
	shown, _ := old.Run("checks", "db/usual")
	path := regexp.MustCompile(`/ping/\w+/usual`).FindString(shown)
	backup := filepath.Join(t.TempDir(), "backup")
	run(t, old.Node, "backup", "-o", backup)
	old.Stop()

	n := initNode{rig.NewNodes(t, 1, map[string]string{rig.KeyFile: old.read(rig.KeyFile)})[0], t}
	n.remove("nodes.txt")
	run(t, n.Node, "restore", backup)
	n.Command = old.Command
	for range 2 {
		n.Start()
		n.awaitAgree("db/usual", "1")
		for _, file := range []string{"secrets.d/ping", "people.d/admin"} {
			if _, err := os.Stat(filepath.Join(n.Etc(), file)); err == nil {
				t.Fatalf("%s was created, although the backup has it", file)
			}
		}
		rig.Until(t, "the job reports to "+path, func() bool { return rig.Beat("http://"+n.Addr+":8080"+path, "") })
		n.Stop()
	}
}
