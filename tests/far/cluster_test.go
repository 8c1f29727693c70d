//go:build far

package far

import (
	"encoding/json"
	"flag"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

var (
	givenProgram = flag.String("program", "", "absolute path of the dmonitor to run; default: it is built from this tree")
	givenCommit  = flag.String("commit", "", "the commit whose dmonitor to run")
)

func TestMain(m *testing.M) { rig.Main(m) }

// program returns the dmonitor that is tested or measured.
func program(t testing.TB) string {
	t.Helper()
	return rig.Program(t, *givenProgram, *givenCommit)
}

const (
	// window is how long the traffic is watched. A node reads its logs once more 10 s after another one has connected, and no window
	// may fit into that gap.
	window = 12 * time.Second
	// calmRatio is how many times the idle traffic still counts as calm. An overload has five times or more.
	calmRatio = 2
	// calmWindows is how many windows a cluster may take to calm down.
	calmWindows = 6
)

// cluster is three nodes, what they check, and whom they notify.
type cluster struct {
	*hosts
	nodes []*rig.Node
	lines *rig.Lines
	post  *rig.Post
	idle  float64 // bytes per second between the nodes
}

// startCluster returns a calm cluster whose nodes are still near, so that no overload can pass for idle.
func startCluster(t testing.TB, program string, env ...string) *cluster {
	t.Helper()
	c := &cluster{hosts: startHosts(t), post: rig.NewPost(t, 1)}
	env = append(env, "DMONITOR_SMTP_URL="+c.post.URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")
	c.nodes = rig.NewNodes(t, 3, c.files(), env...)
	for _, n := range c.nodes {
		n.Use(program)
		n.LogFile = filepath.Join(rig.Root(t), ".cache", "far", t.Name(), n.Name+".log")
	}
	c.lines = rig.Far(t, c.nodes)
	for _, n := range c.nodes {
		n.Start()
	}
	rig.WaitClients(t, c.nodes) // They have measured their distance.
	c.lines.Near()
	for _, n := range c.nodes {
		awaitWell(t, n)
	}
	rig.FillResults(t, c.nodes[0])
	c.idle = min(c.lines.Rate(window), c.lines.Rate(window), c.lines.Rate(window))
	t.Logf("idle: %.0f kB/s", c.idle/1000)
	return c
}

// farthest returns the node with the longest ways to the others. It has no configuration files.
func (c *cluster) farthest() *rig.Node { return c.nodes[2] }

// elections returns how often a log has got a new leader.
func (c *cluster) elections() (count int) {
	for _, n := range c.nodes {
		count += strings.Count(n.Log(), "new stream leader")
	}
	return count
}

// awaitCalm waits for a window with little traffic, and returns its bytes per second. No election may end in it: a log without a leader sends
// nothing, and its copies catch up only afterwards.
func (c *cluster) awaitCalm() (rate float64, err error) {
	var ratios []float64
	for range calmWindows {
		before := c.elections()
		rate = c.lines.Rate(window)
		if rate <= calmRatio*c.idle && c.elections() == before {
			return rate, nil
		}
		ratios = append(ratios, rate/c.idle)
	}
	return rate, fmt.Errorf("the cluster doesn't calm down: in windows of %v it has elected leaders, or sent %.1f times as much as when idle", window, ratios)
}

// awaitWell waits until a node says that all is OK.
func awaitWell(t testing.TB, n *rig.Node) {
	t.Helper()
	var last error
	defer func() {
		if last != nil {
			t.Log(last)
		}
	}()
	rig.Until(t, n.Name+" says that all is OK", func() bool {
		last = well(n)
		return last == nil
	})
}

// well returns an error unless a node says that all is OK, with all nodes, checks and copies.
func well(n *rig.Node) error {
	var s struct {
		Well             bool
		Summary, Trouble string
		Checks           int
		Nodes            []struct{ Node string }
		Copies           struct{ Have int }
		Itself, Problems []struct{ Text string }
	}
	out, errs, code := n.RunAll("status", "--json")
	err := json.Unmarshal([]byte(out), &s)
	complete := len(s.Nodes) == 3 && s.Copies.Have == 3 && s.Checks >= rig.FarChecks
	fine := s.Well && len(s.Itself)+len(s.Problems) == 0
	if err != nil || !complete || !fine {
		return fmt.Errorf("status on %s has exit code %d: %+v %s", n.Name, code, s, errs)
	}
	return nil
}

// run runs a command that must succeed, and returns how long it took.
func run(t testing.TB, n *rig.Node, args ...string) time.Duration {
	t.Helper()
	began := time.Now()
	out, errs, code := n.RunAll(args...)
	took := time.Since(began)
	if code != 0 {
		t.Errorf("%s on %s has exit code %d after %.1f s: %.500s%s", args[0], n.Name, code, took.Seconds(), out, errs)
	}
	return took
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
