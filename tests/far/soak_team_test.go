//go:build far

package far

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/far/verdict"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The example team's own checks.
const (
	shop     = "shop.example.com"
	database = "db.example.com"
	cronJob  = database + "/backup"
)

// fragile are those of the further hosts that fail. They are checked more often than the others.
var fragile = hostNames(0, 16)

// outside plays the team's ntfy server, and the service that takes the outgoing heartbeat.
type outside struct {
	url string

	mu         sync.Mutex
	pushes     []verdict.Message
	heartbeats []time.Time
}

func startOutside(t *testing.T) *outside {
	o := &outside{}
	server := httptest.NewServer(o)
	t.Cleanup(server.Close)
	o.url = server.URL
	return o
}

func (o *outside) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var push struct{ Topic, Title, Message string }
	isPush := r.Method == http.MethodPost && json.NewDecoder(r.Body).Decode(&push) == nil
	o.mu.Lock()
	defer o.mu.Unlock()
	if isPush {
		o.pushes = append(o.pushes, verdict.Message{At: time.Now(), Inbox: verdict.Phone(push.Topic), Title: push.Title, Text: push.Message})
	}
	if r.URL.Path == "/heartbeat" {
		o.heartbeats = append(o.heartbeats, time.Now())
	}
	fmt.Fprint(w, `{"id":"1"}`)
}

func (o *outside) received() (pushes []verdict.Message, heartbeats []time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.pushes), slices.Clone(o.heartbeats)
}

// messages returns what is in all inboxes, in the order of time.
func (s *soak) messages() []verdict.Message {
	all, _ := s.outside.received()
	for _, l := range s.post.Letters() {
		for _, to := range l.To {
			all = append(all, verdict.Message{At: l.Taken, Inbox: to, Title: l.Subject, Text: l.Text})
		}
	}
	slices.SortStableFunc(all, func(a, b verdict.Message) int { return a.At.Compare(b.At) })
	return all
}

// start sets the team up as the manual does: the secrets are on one node, and the repository is applied.
func (s *soak) start() {
	t := s.t
	s.outside = startOutside(t)
	s.cluster = &cluster{hosts: startHosts(t), post: rig.NewPost(t, 1)}
	s.nodes = rig.NewNodes(t, 3, nil, "DMONITOR_SMTP_URL="+s.post.URL(0)) // It holds before the first apply, too.
	rig.WritePing(t, s.steady().Etc())
	for name, value := range map[string]string{"ntfy": "tk_only_for_tests", "heartbeat": s.outside.url + "/heartbeat"} {
		must(t, os.WriteFile(filepath.Join(s.steady().Etc(), "secrets.d", name), []byte(value), 0o600))
	}
	s.copyExample()
	for _, host := range hostNames(0, rig.FarChecks) {
		s.writeCheck(host, time.Minute)
	}
	for _, host := range fragile {
		s.writeCheck(host, 15*time.Second)
	}
	for _, n := range s.nodes {
		n.Use(program(t))
		n.KeepLog(filepath.Join(s.logs, n.Name+".log"))
	}
	// NATS reads a log's last file into buffers of 4 MiB, and into its largest, of 8 MiB, once the file is larger. With only a month of
	// history, the outage log would take that step between the two measurements.
	const days = 50
	rig.GiveHistory(t, s.nodes, rig.FarChecks, days)
	s.lines = rig.NewLines(t, s.nodes)
	s.lines.Apart(rig.FarLoss)
	for _, n := range s.nodes {
		n.Start()
	}
	rig.Until(t, "every node has its copies", func() bool {
		out, _, _ := s.steady().RunAll("status")
		return strings.Contains(out, "1 node may fail")
	})
	for _, n := range s.nodes {
		rig.Until(t, n.Name+" knows the secrets", func() bool {
			_, _, code := n.RunAll("apply", s.repository, "--dry-run")
			return code == 0
		})
	}
	s.handOver()
	s.beat("")
	for _, n := range s.nodes {
		awaitWell(t, n)
	}
	s.alertPath = regexp.MustCompile(`/alerts/[\w-]+`).FindString(s.command(s.steady(), "inbound", "prometheus"))
	s.token = strings.TrimSpace(s.command(s.steady(), "creds", "token", "prometheus"))
}

// copyExample fills the repository with the example's files, and points each address at a stand-in. The stand-ins have no TLS and no login.
func (s *soak) copyExample() {
	standIns := strings.NewReplacer(
		"https://monitor.example.com", address(s.steady()),
		"https://ntfy.example.com", s.outside.url,
		"https://shop.example.com/", s.url+"/"+shop,
		"smtp://dmonitor@mail.example.com:587", s.post.URL(0),
		`smtp_password: "{{secret.smtp}}"`, "",
		"url: https://status.example.com", "",
		"https: auto", "",
	)
	example := os.DirFS(filepath.Join(rig.Root(s.t), "docs", "examples", "team"))
	must(s.t, fs.WalkDir(example, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(path, ".") {
			return err
		}
		data, err := fs.ReadFile(example, path)
		text := standIns.Replace(string(data))
		if strings.Count(text, "://") != strings.Count(text, "://127.") {
			return fmt.Errorf("the example's file %s has an address without a stand-in; add one to copyExample", path)
		}
		s.write(path, text)
		return err
	}))
}

func (s *soak) write(path, text string) { rig.Write(s.t, filepath.Join(s.repository, path), text) }

func (s *soak) writeCheck(host string, interval time.Duration) {
	s.write("hosts.d/"+host+"/http", fmt.Sprintf("url: %s/%s\ninterval: %v\n", s.url, host, interval))
}

// steady returns the node that is never restarted, because a restart hides a leak.
func (s *soak) steady() *rig.Node { return s.nodes[0] }

func address(n *rig.Node) string { return "http://" + n.Addr + ":8080" }
