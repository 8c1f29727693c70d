//go:build cluster

package cluster

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// planted is a secret that every encoding changes. Any of its traces shows a leak.
const planted = `Zq7geheim/Xw+"9Kp&ö`

var traces = []string{"geheim", "Z2VoZWlt", "dlaGVp", "nZWhlaW"} // the last three: base64 at each offset

// echoServer wants the secret. When it is broken, it repeats it in every way that it can think of.
type echoServer struct {
	secret atomic.Value
	broken atomic.Bool
	asked  func()
}

func (e *echoServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.asked()
	got := r.Header.Get("X-Api-Key")
	if _, password, ok := r.BasicAuth(); ok {
		got = password
	}
	switch {
	case got != e.secret.Load():
		w.WriteHeader(http.StatusUnauthorized)
	case e.broken.Load():
		echo := []string{got, url.QueryEscape(got), base64.StdEncoding.EncodeToString([]byte("monitor:" + got))}
		if r.URL.Path == "/" { // check_http prints only this of an answer
			w.Header().Set("Location", "/login/"+echo[1])
			w.WriteHeader(http.StatusFound)
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"status": strings.Join(echo, " "), "all": echo})
	default:
		fmt.Fprint(w, `{"status": "UP", "all": ["x"]}`)
	}
}

// ownPlugin keeps the secret out of curl's arguments, and repeats the answer wherever a plugin can.
const ownPlugin = `#!/bin/sh
answer=$(printf 'X-Api-Key: %%s' "$DMONITOR_SECRET_SHOP" | curl -s --noproxy '*' -H @- "http://$1:%s/own")
case $answer in
*'"UP"'*) echo "up at $1" ;;
'') echo "refused"; exit 3 ;;
*) echo "FAIL $answer | '$DMONITOR_SECRET_SHOP'=1"; echo "$answer"; echo "$DMONITOR_SECRET_SHOP" >&2 ;;
esac
`

func writeMode(t *testing.T, n *rig.Node, name, text string, mode fs.FileMode) {
	t.Helper()
	file := filepath.Join(n.Etc(), name)
	hidden := filepath.Join(filepath.Dir(file), ".new")
	rig.Write(t, hidden, text)
	must(t, os.Chmod(hidden, mode))
	must(t, os.Rename(hidden, file))
}

// Node 1 has two secrets, and checks that use them: a web check, an included plugin and an own one. All nodes run them; a remote prober
// abstains until it has copies. The server repeats the secret, and it appears nowhere all the same.
func TestPlantedSecret(t *testing.T) {
	t.Parallel()
	if rig.Key() == "" {
		t.Log("without a cluster key see TestSecretsWithoutKey")
		return
	}
	s := rig.SetStage(t, 3, interval)
	creds, _ := rig.Mint(t, rig.Key(), events.CredentialProber, tokyo)
	remote := rig.NewRemote(t, "nats://"+s.Nodes[1].Addr+":4222", creds)
	all := append(slices.Clone(s.Nodes), remote)
	var processes sync.Map // the arguments of what this test has started, while a plugin waits for the server
	var looks atomic.Int32
	server := &echoServer{asked: func() {
		if looks.Add(1) <= 30 {
			processes.Store(commandsBelow(strconv.Itoa(os.Getpid())), true)
		}
	}}
	tests := plantChecks(t, all, server)
	// With the checks, but not the secrets, dmonitor plugin has to ask the cluster.
	must(t, os.CopyFS(filepath.Join(s.Nodes[1].Etc(), "hosts.d"), os.DirFS(filepath.Join(s.Nodes[0].Etc(), "hosts.d"))))
	writeMode(t, s.Nodes[0], "hosts.d/shop.example/bare", "args: [--token, in-the-open]\n", 0o644) // No node has its plugin.
	for _, n := range all {
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	messages := recordBus(t, s.Nodes[0])
	results := rig.Subscribe(t, s.Nodes[1].Addr+":4222", events.AllResults)
	members := []string{"node-1", "node-2", "node-3"}
	awaitResults(t, results, members, tests, `"status":"ok"`)
	awaitResults(t, results, []string{tokyo}, tests, `"status":"unknown","output":"not run: the secret`)

	const changed = planted + "2"
	server.secret.Store(changed)
	for _, n := range []*rig.Node{s.Nodes[0], remote} {
		writeMode(t, n, "secrets.d/shop", changed+"\n", 0o640)
		writeMode(t, n, "secrets.d/login", "monitor:"+changed+"\n", 0o600)
	}
	awaitResults(t, results, append(members, tokyo), tests, `"status":"ok"`)
	server.broken.Store(true)
	awaitResults(t, results, append(members, tokyo), tests, `"status":"fail"`, events.Masked)
	rig.Until(t, "a notification of each outage", func() bool {
		mails := ""
		for _, m := range s.Inbox.Mails() {
			if text := fmt.Sprintf("%+v", m); strings.Contains(text, events.Masked) {
				mails += text
			}
		}
		return !slices.ContainsFunc(tests, func(test string) bool { return !strings.Contains(mails, "shop.example/"+test) })
	})

	seen := map[string]string{"mails": fmt.Sprintf("%+v", s.Inbox.Mails())}
	remote.Stop()
	lookEverywhere(t, s.Nodes[1], tests, seen)
	for i, n := range all {
		seen[fmt.Sprint("log ", i)] = n.Log()
		readFiles(n.Data(), seen)
	}
	seen["the bus"] = messages.String()
	processes.Range(func(args, _ any) bool { seen["ps"] += fmt.Sprintln(args); return true })
	for where, want := range map[string]string{
		"ps": "check_own", "the bus": `"secrets":[{"name":"login","sealed":`, "checks shop.example/own": "check_own 127.0.0.1", "plugin own shop.example": "FAIL",
		"/check/shop.example/own": "check_own 127.0.0.1", "try shop.example/web": events.Masked,
	} {
		if !strings.Contains(seen[where], want) {
			t.Errorf("%s lacks %q:\n%.2000s", where, want, seen[where])
		}
	}
	for _, path := range []string{"/check/shop.example/bare", "/api/check/shop.example/bare"} {
		if page := get(t, s.Nodes[1], path); strings.Contains(page, "in-the-open") || !strings.Contains(page, "--token") {
			t.Errorf("%s doesn't mask the argument:\n%s", path, page)
		}
	}
	for where, text := range seen {
		for _, trace := range traces {
			if at := strings.Index(text, trace); at >= 0 {
				t.Errorf("the secret is in %s: …%s…", where, text[max(0, at-200):min(len(text), at+50)])
			}
		}
	}
}

// recordBus records all messages from now on.
func recordBus(t *testing.T, n *rig.Node) *testkit.Log {
	t.Helper()
	messages := &testkit.Log{}
	nc, err := nats.Connect("nats://"+n.Addr+":4222", append(rig.Login(t), nats.MaxReconnects(-1))...)
	must(t, err)
	t.Cleanup(nc.Close)
	_, err = nc.Subscribe(">", func(m *nats.Msg) { fmt.Fprintf(messages, "%s %v %s\n", m.Subject, m.Header, m.Data) })
	must(t, err)
	return messages
}

// commandsBelow returns what ps shows of a process and its descendants.
func commandsBelow(pid string) string {
	args, _ := os.ReadFile("/proc/" + pid + "/cmdline") // The process may have ended.
	text := string(args) + "\n"
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children")
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			text += commandsBelow(child)
		}
	}
	return text
}

// plantChecks starts the server, and gives the first node the secrets and the checks. It returns their tests.
func plantChecks(t *testing.T, nodes []*rig.Node, server *echoServer) []string {
	t.Helper()
	if _, err := exec.LookPath("curl"); err != nil {
		t.Fatal("this test needs curl")
	}
	server.secret.Store(planted)
	web := httptest.NewServer(server)
	t.Cleanup(web.Close)
	port := web.URL[strings.LastIndex(web.URL, ":")+1:]
	for _, n := range nodes {
		writeMode(t, n, "plugins/check_own", fmt.Sprintf(ownPlugin, port), 0o755)
	}
	writeMode(t, nodes[0], "secrets.d/shop", planted+"\n", 0o640)
	writeMode(t, nodes[0], "secrets.d/login", "monitor:"+planted+"\n", 0o600)
	writeMode(t, nodes[0], "hosts.d/shop.example/_host", "address: 127.0.0.1\n", 0o644)
	for test, text := range map[string]string{
		"own":  "secrets: [shop]\n",
		"http": "args: [127.0.0.1, -p, " + strconv.Quote(port) + ", -f, critical, --login-secret, login]\n",
		"web":  "url: " + web.URL + "/web\ncleartext: true\nheaders: {X-Api-Key: \"{{secret.shop}}\"}\nassert: ['$.status == \"UP\"', '$.all[*] == \"x\"']\n",
	} {
		writeMode(t, nodes[0], "hosts.d/shop.example/"+test, fmt.Sprintf("interval: %s\n%s", 2*interval, text), 0o644)
	}
	return []string{"own", "http", "web"}
}

// awaitResults waits until each node has published a new result of each test that has all these texts.
func awaitResults(t *testing.T, results *rig.TextClient, nodes, tests []string, texts ...string) {
	t.Helper()
	start := results.Count()
	for _, node := range nodes {
		for _, test := range tests {
			rig.Until(t, fmt.Sprintf("%s on %s has %q", test, node, texts), func() bool {
				return slices.ContainsFunc(results.Since(start), func(e rig.TextEvent) bool {
					return e.Subject == "dmonitor.results."+node+"."+test+".shop.example" &&
						!slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(string(e.Data), text) })
				})
			})
		}
	}
}

// lookEverywhere adds to seen what a node's commands print, its pages and its backup.
func lookEverywhere(t *testing.T, n *rig.Node, tests []string, seen map[string]string) {
	t.Helper()
	commands := []string{"status", "validate", "outages", "checks shop.example/own", "plugin own shop.example", "try shop.example/web"}
	paths := []string{"/", "/nodes", "/notices", "/api/overview", "/api/status", "/api/notices", "/metrics"}
	for _, test := range tests {
		check := "shop.example/" + test
		commands = append(commands, "why "+check)
		paths = append(paths, "/check/"+check, "/why/"+check, "/api/check/"+check, "/api/why/"+check)
	}
	for _, command := range commands {
		seen[command], _ = n.Run(strings.Fields(command)...)
		name, rest, _ := strings.Cut(command, " ")
		seen[command+" --json"], _ = n.Run(append([]string{name, "--json"}, strings.Fields(rest)...)...)
	}
	for _, path := range paths {
		seen[path] = get(t, n, path)
	}
	dir := t.TempDir()
	if out, code := n.Run("backup", "-o", filepath.Join(dir, "backup")); code != 0 {
		t.Errorf("backup: %s", out)
	}
	readFiles(dir, seen)
}

func readFiles(dir string, seen map[string]string) {
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			data, _ := os.ReadFile(path) // the file may be gone by now
			seen[path] = string(data)
		}
		return nil
	})
}

// Without a cluster key a secret stays on the node with the file. The others abstain, say why, and use a copy as soon as they have one.
func TestSecretsWithoutKey(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 3, interval)
	for _, n := range s.Nodes {
		n.WriteKey("")
	}
	tests := plantChecks(t, s.Nodes, &echoServer{asked: func() {}})
	for _, n := range s.Nodes {
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[1].Addr+":4222", events.AllResults)
	awaitResults(t, results, []string{"node-1"}, tests, `"status":"ok"`)
	awaitResults(t, results, []string{"node-2", "node-3"}, tests, `"status":"unknown"`, "stays on node-1, because there is no cluster key")
	writeMode(t, s.Nodes[1], "secrets.d/shop", planted, 0o600)
	awaitResults(t, results, []string{"node-2"}, []string{"own", "web"}, `"status":"ok"`)
	seen := map[string]string{}
	for _, n := range s.Nodes {
		readFiles(n.Data(), seen)
	}
	for file, text := range seen {
		if strings.Contains(text, traces[0]) {
			t.Errorf("the secret is in %s", file)
		}
	}
}

// The newest copy is in force on all nodes, status says that copies differ, and the secret outlives the node that has the file.
func TestCopiesOfASecret(t *testing.T) {
	t.Parallel()
	if rig.Key() == "" {
		t.Log("without a cluster key see TestSecretsWithoutKey")
		return
	}
	s, server := rig.SetStage(t, 3, interval), &echoServer{asked: func() {}}
	plantChecks(t, s.Nodes, server)
	for _, n := range s.Nodes {
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[1].Addr+":4222", events.AllResults)
	awaitResults(t, results, []string{"node-1"}, []string{"own"}, `"status":"ok"`)
	server.secret.Store("the new one")
	writeMode(t, s.Nodes[2], "secrets.d/shop", "the new one", 0o600)
	rig.Until(t, "status says that the copies differ", func() bool {
		out, _ := s.Nodes[0].Run("status")
		return strings.Contains(out, "the secret shop has another value on node-1")
	})
	s.Nodes[2].Stop()
	awaitResults(t, results, []string{"node-1", "node-2"}, []string{"own"}, `"status":"ok"`)
}
