package idle

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// A setup is something to measure.
type setup struct {
	name     string
	nodes    int
	checks   int      // http checks, each once a minute
	features []string // see features
	used     bool     // it has the data of a year; see rig.WriteHistory
	inMemory bool     // its data folders are; to store a year takes some 100,000 syncs
	observed bool     // see split
	bare     bool     // NATS servers instead of nodes
	streams  bool     // they have the streams and consumers of a cluster, and its pings
}

// chatFile has a secret.
const chatFile = "alert.d/mattermost/ops"

// features has the files of what a cluster may have besides checks. TARGET stands for the server that the nodes check.
var features = map[string]map[string]string{
	"heartbeat":   {"hosts.d/db.example.com/backup": "expect: every 24h\n"},
	"status-page": {"status.d/shop/page": "components:\n  Shop: host-000.example.com/http\n"},
	"inbound":     {"inbound.d/prometheus": ""},
	"chat":        {chatFile: "url: http://TARGET/hooks/ops\n"},
	"rota": {
		"people.d/ann": "notify: ann@example.com\n", "people.d/bob": "notify: bob@example.com\n",
		"oncall.d/ops": "weekly from 2026-11-02 09:00 UTC  ann, bob\n", "alert.d/rota/ops": "",
	},
}

func setups() []setup {
	every := slices.Sorted(maps.Keys(features))
	all := []setup{
		{name: "one", nodes: 3, checks: 1},
		{name: "hundred", nodes: 3, checks: 100},
		{name: "features", nodes: 3, checks: 100, features: every},
	}
	for _, f := range every {
		all = append(all, setup{name: "with-" + f, nodes: 3, checks: 100, features: []string{f}})
	}
	some := []string{"inbound", "status-page"}
	return append(all,
		setup{name: "empty", nodes: 3, checks: 300, features: some, inMemory: true},
		setup{name: "year", nodes: 3, checks: 300, features: some, inMemory: true, used: true},
		setup{name: "split-year", nodes: 3, checks: 300, features: some, inMemory: true, used: true, observed: true},
		setup{name: "split", nodes: 3, checks: 100, observed: true},
		setup{name: "split-features", nodes: 3, checks: 100, features: every, observed: true},
		setup{name: "nats", nodes: 3, bare: true},
		setup{name: "nats-streams", nodes: 3, bare: true, streams: true},
		setup{name: "alone", nodes: 1, checks: 250},
	)
}

// start starts the setup with each program that is measured.
func (s setup) start(b *testing.B) []running {
	b.Helper()
	if s.bare {
		return []running{s.startBare(b)}
	}
	r, _ := s.startNodes(b, program(b))
	if *other == "" {
		return []running{r}
	}
	o, _ := s.startNodes(b, *other)
	o.name += " (other)"
	return []running{r, o}
}

func program(b *testing.B) string {
	b.Helper()
	if *given != "" {
		return *given
	}
	return rig.Binary(b)
}

func (s setup) files(target string) map[string]string {
	files := map[string]string{"alert.d/ops@example.com": ""}
	for i := range s.checks {
		files["hosts.d/"+rig.HostName(i)+"/http"] = fmt.Sprintf("interval: 1m\nargs: [%q]\n", target)
	}
	for _, f := range s.features {
		for name, text := range features[f] {
			files[name] = strings.ReplaceAll(text, "TARGET", target)
		}
	}
	return files
}

func (s setup) startNodes(b *testing.B, path string) (running, []*rig.Node) {
	b.Helper()
	var served atomic.Int64
	env := []string{"DMONITOR_SMTP_URL=" + rig.NewPost(b, 1).URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com"}
	if s.nodes == 1 {
		env = append(env, "DMONITOR_AGREE=1")
	}
	path = ownCopy(b, path)
	nodes := rig.NewNodes(b, s.nodes, s.files(startTarget(b, &served)), env...)
	for _, n := range nodes {
		n.Use(path)
	}
	if slices.Contains(s.features, "heartbeat") || slices.Contains(s.features, "inbound") {
		rig.WritePing(b, nodes[0].Etc())
	}
	if slices.Contains(s.features, "chat") {
		if err := os.Chmod(filepath.Join(nodes[0].Etc(), chatFile), 0o600); err != nil {
			b.Fatal(err)
		}
	}
	if out, code := nodes[0].Run("validate"); code != 0 {
		b.Fatalf("%s: %s", s.name, out)
	}
	data := nodes[0].Data()
	if s.inMemory {
		data = moveToMemory(b, nodes)
	}
	if s.used {
		rig.WriteHistory(b, data, s.checks, *days)
	}
	r := running{name: s.name, diskless: !onDisk(b, filepath.Dir(data))}
	if s.observed {
		r.split = observe(b, nodes)
	}
	for _, n := range nodes {
		n.Start()
		r.pids = append(r.pids, n.PID())
	}
	r.ready = func() {
		rig.Until(b, s.name+": a check has run", func() bool { return served.Load() > 0 })
		if s.used {
			rig.AwaitHistory(b, data)
		}
	}
	r.stop = func() {
		for _, n := range nodes {
			n.Stop()
		}
	}
	return r, nodes
}

// moveToMemory gives the nodes data folders in memory, and returns the first.
func moveToMemory(b *testing.B, nodes []*rig.Node) string {
	b.Helper()
	dir, err := os.MkdirTemp("/dev/shm", "dmonitor-idle-") //nolint:usetesting // b.TempDir may be on a disk
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { os.RemoveAll(dir) })
	for _, n := range nodes {
		n.Set("DMONITOR_DATA", filepath.Join(dir, n.Addr))
	}
	return filepath.Join(dir, nodes[0].Addr)
}

// onDisk reports whether the kernel counts what is written to a folder.
func onDisk(b *testing.B, dir string) bool {
	b.Helper()
	var fs unix.Statfs_t
	if err := unix.Statfs(dir, &fs); err != nil {
		b.Fatal(err)
	}
	const tmpfs = 0x01021994 // Package unix names it only for Linux.
	return fs.Type != tmpfs
}

// ownCopy copies a program, so that a setup shares its pages with no other. Under another name than dmonitor, it would start
// a process for each check.
func ownCopy(b *testing.B, program string) string {
	b.Helper()
	data, err := os.ReadFile(program)
	if err != nil {
		b.Fatal(err)
	}
	path := filepath.Join(b.TempDir(), "dmonitor")
	if err := os.WriteFile(path, data, 0o755); err != nil {
		b.Fatal(err)
	}
	return path
}
