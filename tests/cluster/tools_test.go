//go:build cluster

package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Both examples of the guide print every event once and in order, whatever happens to them or to their node.
func TestExamplesMissNoEvent(t *testing.T) {
	t.Parallel()
	s := newToolStage(t, rig.NewNodes(t, 3, nil))
	s.commit(s.nodes[0], 2)
	s.start(s.nodes...)
	s.await("before their first start")

	for i, n := range s.nodes { // So each tool loses its node at least once.
		n.Kill()
		s.commit(s.nodes[(i+1)%3], 2)
		s.await("while " + n.Name + " is dead")
		n.Start()
		rig.WaitClients(t, s.nodes)
	}

	s.signal(syscall.SIGSTOP)
	s.commit(s.nodes[0], 2)
	time.Sleep(5 * time.Second) // Their nodes hang up after two pings.
	s.commit(s.nodes[0], 2)
	s.signal(syscall.SIGCONT)
	s.await("while they were suspended")

	s.stop()
	s.commit(s.nodes[0], 100) // more than a page
	s.start(s.nodes...)
	s.await("while they didn't run")
}

// After a restore, other events get sequences that the tools have seen already.
func TestExamplesOutliveARestore(t *testing.T) {
	t.Parallel()
	s := newToolStage(t, rig.NewNodes(t, 1, nil))
	n := s.nodes[0]
	s.commit(n, 1)
	file := filepath.Join(t.TempDir(), "backup")
	run(t, n, "backup", "-o", file)
	s.commit(n, 2)
	s.start(n)
	s.await("before the restore")
	for _, count := range []int{3, 1} { // The log is longer than before, and then shorter.
		s.signal(syscall.SIGSTOP)
		n.Kill()
		must(t, os.RemoveAll(n.Data()))
		run(t, n, "restore", file)
		n.Start()
		s.commit(n, count)
		s.signal(syscall.SIGCONT)
		s.await("after a restore")
	}
}

// A reader's command gives the same events as an operator's, and says what it can't do.
func TestOutagesAsAReader(t *testing.T) {
	t.Parallel()
	s := newToolStage(t, rig.NewNodes(t, 1, nil))
	n := s.nodes[0]
	s.commit(n, 2)
	all := run(t, n, "outages", "--json")
	n.Set("DMONITOR_BUS_CREDS", s.creds)
	for line, want := range map[string]struct {
		code int
		text string
	}{
		"outages --json":           {0, all},
		"outages --json --after 0": {0, all},
		"outages host-2":           {0, "REMOVED  host-2/ssh"},
		"outages @web":             {2, "can't look up a group"},
		"outages --after 2":        {2, `want the field "position"`},
		"status":                   {3, "needs operator credentials"},
	} {
		out, errs, code := n.RunAll(strings.Fields(line)...)
		if code != want.code || !strings.Contains(out+errs, want.text) || (code == 0) != (errs == "") {
			t.Errorf("%s: exit code %d\n%s%s\nwant %v", line, code, out, errs, want)
		}
	}
}

// A program whose credentials are revoked ends, so that it doesn't look healthy while it gets nothing.
func TestRevokedReaderEnds(t *testing.T) {
	t.Parallel()
	s := newToolStage(t, rig.NewNodes(t, 1, nil))
	n := s.nodes[0]
	s.commit(n, 1)
	s.start(n)
	s.await("before the revocation")
	run(t, n, "creds", "revoke", "reader", "tickets")
	rig.Until(t, "the command gives up", func() bool {
		return strings.Contains(s.read("python.err"), "dmonitor: can't reach the bus: the nodes refuse these credentials")
	})
}

// A command whose file was renewed in time goes on when its first credentials expire.
func TestRenewedReaderGoesOn(t *testing.T) {
	t.Parallel()
	s := newToolStage(t, rig.NewNodes(t, 1, nil))
	n := s.nodes[0]
	s.commit(n, 1)
	s.start(n) // Compiling must not use up the credentials' time.
	s.await("with lasting credentials")
	s.stop()
	run(t, n, "creds", "reader", "tickets", "--expires", "1m", "--force", "-o", s.creds)
	s.start(n)
	s.commit(n, 1)
	s.await("before the renewal")
	run(t, n, "creds", "reader", "tickets", "--force", "-o", s.creds)
	rig.Until(t, "the first credentials expire", func() bool { return strings.Contains(s.read("python.err"), "lost the connection") })
	s.commit(n, 1)
	s.await("after the renewal")
}

// toolStage is nodes with a key, and the two examples with a reader's credentials.
type toolStage struct {
	t          *testing.T
	nodes      []*rig.Node
	dir, creds string
	tools      map[string]*exec.Cmd // by language
	want       []string             // the lines that each should have printed
	last       uint64               // sequence
}

func newToolStage(t *testing.T, nodes []*rig.Node) *toolStage {
	s := &toolStage{t: t, nodes: nodes, dir: t.TempDir()}
	for _, n := range nodes {
		n.Start()
	}
	rig.WaitClients(t, nodes)
	s.creds = filepath.Join(s.dir, "tickets.creds")
	run(t, nodes[0], "creds", "reader", "tickets", "-o", s.creds)
	must(t, os.Symlink(rig.Binary(t), filepath.Join(s.dir, "dmonitor")))
	t.Cleanup(func() {
		s.stop()
		t.Logf("Go said:\n%sPython said:\n%s", s.read("go.err"), s.read("python.err"))
	})
	return s
}

// commit stores events through a node. They are ends of outages, so the arbiters add none.
func (s *toolStage) commit(n *rig.Node, count int) {
	b := member(s.t, n)
	for range count {
		host := fmt.Sprint("host-", len(s.want)+1)
		o := events.Outage{
			ID: host + "-removed", Outage: host, Event: events.Removed, Host: host, Test: "ssh",
			Time: time.Now(), Opened: time.Now(), Agree: 2, Reason: strings.Repeat("long ", 80),
		}
		rig.Until(s.t, "an event is stored", func() bool {
			var err error
			s.last, err = b.Propose(s.t.Context(), o, 0)
			return err == nil
		})
		s.want = append(s.want, fmt.Sprintln(o.Event, o.Check, o.ID))
	}
}

func (s *toolStage) start(nodes ...*rig.Node) {
	var urls []string
	for _, n := range nodes {
		urls = append(urls, "nats://"+n.Addr+":4222")
	}
	examples := filepath.Join(rig.Root(s.t), "docs/examples")
	program := filepath.Join(s.dir, "subscriber")
	must(s.t, testkit.Build(program, examples, "./subscriber"))
	s.tools = map[string]*exec.Cmd{}
	for name, cmd := range map[string]*exec.Cmd{
		"go":     exec.Command(program, "tickets", "go.position"),
		"python": exec.Command("python3", filepath.Join(examples, "subscriber.py"), "python.position"),
	} {
		cmd.Dir = s.dir
		cmd.Env = append(os.Environ(), "PATH="+s.dir+":"+os.Getenv("PATH"), "DMONITOR_BUS_URL="+strings.Join(urls, ","), "DMONITOR_BUS_CREDS="+s.creds)
		cmd.Stdout = s.appendTo(name + ".out")
		cmd.Stderr = s.appendTo(name + ".err")
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		must(s.t, cmd.Start())
		s.tools[name] = cmd
	}
}

func (s *toolStage) signal(sig syscall.Signal) {
	for _, cmd := range s.tools {
		_ = syscall.Kill(-cmd.Process.Pid, sig) // If it has ended, await says so.
	}
}

func (s *toolStage) stop() {
	s.signal(syscall.SIGKILL)
	for _, cmd := range s.tools {
		_ = cmd.Wait() // It was killed.
	}
	s.tools = nil
}

// await waits until both tools have handled the last event, and compares all that they have printed.
func (s *toolStage) await(when string) {
	s.t.Helper()
	for name := range s.tools {
		rig.Until(s.t, name+" gets the events from "+when, func() bool {
			return strings.HasPrefix(s.read(name+".position"), fmt.Sprint(s.last, "@"))
		})
		got := s.read(name + ".out")
		got = got[max(0, strings.Index(got, s.want[0])):] // Nodes that are far apart come with a history.
		if want := strings.Join(s.want, ""); got != want {
			s.t.Fatalf("%s: %s has printed\n%swant\n%s", when, name, got, want)
		}
	}
}

func (s *toolStage) appendTo(name string) *os.File {
	f, err := os.OpenFile(filepath.Join(s.dir, name), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	must(s.t, err)
	s.t.Cleanup(func() { f.Close() })
	return f
}

func (s *toolStage) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(s.dir, name)) // It may not exist yet.
	return string(text)
}
