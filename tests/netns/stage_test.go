//go:build netns

package netns

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The machines of a stage.
const (
	one, two, three = "node-1", "node-2", "node-3"
	web             = "web"  // the watched host
	mail            = "mail" // the mail server
)

var (
	nodes = []string{one, two, three}
	addrs = map[string]string{one: "10.77.0.1", two: "10.77.0.2", three: "10.77.0.3", web: "10.77.0.11", mail: "10.77.0.12"}
)

// settings of a stage; the zero value stands for the usual ones.
type settings struct {
	name     string                // of the host; empty: its address
	interval time.Duration         // how often each node runs the check; 0: every two seconds
	timeout  time.Duration         // of the check; 0: two seconds
	slow     map[string]*rig.Cable // nodes with a slow cable
	resolv   map[string]string     // the node's /etc/resolv.conf; empty: this machine's
	env      []string              // further variables of each node
}

// stage is three nodes, what they check, whom they notify, and the network between them.
type stage struct {
	*lan
	check string // as users write it
	host  *host.Host
	inbox *inbox.Inbox
	nodes map[string]*node
}

// node is one `dmonitor run`, and a client at its port that receives everything of interest.
type node struct {
	*rig.Space
	t       testing.TB
	name    string
	dir     string
	env     []string
	program []string        // the command that stands for dmonitor; empty: the binary, as root
	outages *rig.TextClient // committed events
	results *rig.TextClient // of all nodes, if they reach this one
	missed  []int           // the committed events that could not reach it because it was cut off, counted from 0

	mu  sync.Mutex
	log bytes.Buffer
}

// newStage starts everything and returns when every node checks the host and the cluster is complete.
func newStage(t *testing.T, set settings) *stage {
	t.Helper()
	t.Parallel()
	if set.name == "" {
		set.name = addrs[web]
	}
	if set.interval == 0 {
		set.interval = 2 * time.Second
	}
	if set.timeout == 0 {
		set.timeout = 2 * time.Second
	}
	s := &stage{lan: newLAN(t, addrs, set.slow), check: set.name + "/tcp", nodes: map[string]*node{}}
	var err error
	s.machines[web].Inside(func() { s.host, err = host.New(host.Options{HTTPListen: addrs[web] + ":80"}) })
	if err != nil {
		t.Fatal(err)
	}
	s.machines[mail].Inside(func() {
		s.inbox, err = inbox.New(inbox.Options{SMTPListen: addrs[mail] + ":25", HTTPListen: addrs[mail] + ":80", MaxMails: 1000})
	})
	if err != nil {
		t.Fatal(err)
	}
	if set.resolv != nil {
		s.startNames()
	}
	rig.Background(t, s.host.Run)
	rig.Background(t, s.inbox.Run)
	for _, name := range nodes {
		s.nodes[name] = s.newNode(name, set)
	}
	for _, n := range s.nodes {
		n.start()
	}
	for _, n := range s.nodes {
		n.subscribe()
	}
	s.awaitWhole()
	return s
}

func (s *stage) newNode(name string, set settings) *node {
	s.t.Helper()
	n := &node{Space: s.machines[name], t: s.t, name: name, dir: s.t.TempDir()}
	etc := filepath.Join(n.dir, "etc")
	rig.Write(s.t, filepath.Join(etc, "nodes.txt"), fmt.Sprintf("%s\n%s\n%s\n", addrs[one], addrs[two], addrs[three]))
	if name == one { // the cluster runs the merged configuration
		rig.Write(s.t, filepath.Join(etc, "hosts.d", set.name, "tcp"),
			fmt.Sprintf("interval: %s\ntimeout: %s\nargs: [-H, %s, -p, \"80\"]\n", set.interval, set.timeout, set.name))
		rig.Write(s.t, filepath.Join(etc, "alert.d/ops@example.com"), "")
	}
	if text := set.resolv[name]; text != "" {
		rig.Write(s.t, n.resolvConf(), text)
		n.Run("", "mount", "--bind", n.resolvConf(), "/etc/resolv.conf")
	}
	n.env = []string{
		"DMONITOR_CONFIG=" + etc, "DMONITOR_DATA=" + filepath.Join(n.dir, "var"), "DMONITOR_NODE=" + name, "DMONITOR_INSECURE=true",
		"DMONITOR_LOG_FORMAT=json", "DMONITOR_LOG_LEVEL=debug", "DMONITOR_FLAPPING=0", "DMONITOR_SMTP_URL=smtp://" + addrs[mail], "DMONITOR_MAIL_FROM=dmonitor@example.com",
		"DMONITOR_PUBLIC_LISTEN=:8081",
	}
	n.env = append(n.env, set.env...)
	return n
}

// resolvConf is the node's /etc/resolv.conf.
func (n *node) resolvConf() string { return filepath.Join(n.dir, "resolv.conf") }

func (n *node) Write(p []byte) (int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.log.Write(p)
}

// logged returns what the node has logged so far.
func (n *node) logged() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.log.String()
}

func (n *node) start() {
	n.t.Helper()
	if n.program == nil {
		n.program = []string{rig.Binary(n.t)}
	}
	cmd := n.Spawn(n, n.env, append(n.program, "run", "--until-eof")...)
	n.t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if n.t.Failed() {
			n.t.Logf("log of %s:\n%s", n.name, n.logged())
		}
	})
}

// clients is the node's address for clients, seen from the node itself.
const clients = "127.0.0.1:4222"

// subscribe connects to the node's port for clients, from the node's own machine.
func (n *node) subscribe() {
	n.t.Helper()
	dial := func() (conn net.Conn, err error) {
		n.Inside(func() { conn, err = net.Dial("tcp", clients) })
		return conn, err
	}
	n.outages = rig.SubscribeVia(n.t, dial, n.name, "dmonitor.outages.>")
	n.results = rig.SubscribeVia(n.t, dial, n.name, "dmonitor.results.>")
}

// dmonitor runs a command of dmonitor on the node's machine.
func (n *node) dmonitor(args ...string) (stdout string, code int) {
	n.t.Helper()
	cmd := n.Command(append([]string{rig.Binary(n.t)}, args...)...)
	cmd.Env = append(os.Environ(), n.env...)
	out, err := cmd.Output()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		n.t.Fatalf("dmonitor %v: %v", args, err)
	}
	if exit != nil && len(exit.Stderr) > 0 {
		n.t.Logf("at %s dmonitor %v printed: %s", n.name, args, exit.Stderr)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// resultsFrom lists the results of a node that have reached this node.
func (n *node) resultsFrom(from string) []rig.TextEvent {
	return slices.DeleteFunc(n.results.Events(), func(e rig.TextEvent) bool { return strings.Split(e.Subject, ".")[2] != from })
}

// awaitWhole waits until every node has received two new results of every node, and reports no trouble. Nothing may be queued: a
// node that the next step cuts off while it sends a mail about the last step can't record that, and the mail comes twice.
func (s *stage) awaitWhole() {
	s.t.Helper()
	s.awaitResults(2, nodes...)
	for _, name := range nodes {
		n := s.nodes[name]
		out := ""
		rig.Until(s.t, name+" reports that all is OK", func() bool {
			var code int
			out, code = n.dmonitor("status")
			return code == 0 && strings.Contains(out, one) && strings.Contains(out, two) && strings.Contains(out, three) &&
				strings.Contains(out, "; 0 notifications queued")
		})
	}
}

// awaitResults waits until each of these nodes has received n more results of each of them. A test uses it to show that
// nothing happened: there was enough time for it.
func (s *stage) awaitResults(n int, among ...string) {
	s.t.Helper()
	type pair struct{ at, from string }
	before := map[pair]int{}
	for _, at := range among {
		for _, from := range among {
			before[pair{at, from}] = len(s.nodes[at].resultsFrom(from))
		}
	}
	for p, had := range before {
		rig.Until(s.t, fmt.Sprintf("%s gets %d more results of %s", p.at, n, p.from), func() bool {
			return len(s.nodes[p.at].resultsFrom(p.from)) >= had+n
		})
	}
}

// awaitOwnResults waits until each of these nodes has run the check n more times, according to itself: its results may not
// reach the others.
func (s *stage) awaitOwnResults(n int, who ...string) {
	s.t.Helper()
	before := map[string]int{}
	for _, name := range who {
		before[name] = len(s.nodes[name].resultsFrom(name))
	}
	for name, had := range before {
		rig.Until(s.t, fmt.Sprintf("%s runs the check %d more times", name, n), func() bool { return len(s.nodes[name].resultsFrom(name)) >= had+n })
	}
}

// up brings the host back.
func (s *stage) up() {
	s.t.Helper()
	var err error
	s.machines[web].Inside(func() { err = s.host.Up() })
	if err != nil {
		s.t.Fatal(err)
	}
}
