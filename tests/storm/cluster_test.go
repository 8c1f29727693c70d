//go:build storm

package storm

import (
	"flag"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

var (
	givenProgram = flag.String("program", "", "absolute path of the dmonitor to run; default: it is built from this tree")
	givenCommit  = flag.String("commit", "", "the commit whose dmonitor to run")
	givenSizes   = flag.String("sizes", "2000,20000", "how many checks the small storm has, and the large one")
	givenBacklog = flag.Int("backlog", 5000, "how many checks the tests that kill nodes have, unless the large storm has fewer")
)

func TestMain(m *testing.M) { rig.Main(m) }

func sizes(t *testing.T) (small, large int) {
	t.Helper()
	if _, err := fmt.Sscanf(*givenSizes, "%d,%d", &small, &large); err != nil || small < 1 || large < small {
		t.Fatalf("-sizes is %q; want two numbers, such as 200,400", *givenSizes)
	}
	return small, large
}

// backlogSize returns the number of checks for a test that kills nodes in the middle of a backlog.
func backlogSize(t *testing.T) int {
	t.Helper()
	_, large := sizes(t)
	return min(large, *givenBacklog)
}

// cluster is three nodes, with what they check and whom they notify.
type cluster struct {
	t       *testing.T
	checks  int // without that of the other team
	nodes   []*rig.Node
	site    *site
	other   *otherSite
	inboxes *inboxes

	opened, closed atomic.Int64 // committed events, as far as the test has heard of them
	killed         map[*rig.Node]bool
	peak           int64 // the most memory that a node has had for itself, in bytes
}

// startCluster returns when each node has run all checks.
func startCluster(t *testing.T, checks int) *cluster {
	t.Helper()
	post := rig.NewPost(t, 1)
	c := &cluster{t: t, checks: checks, inboxes: newInboxes(post), killed: map[*rig.Node]bool{}, other: startOtherSite(t)}
	c.nodes = rig.NewNodes(t, 3, nil, "DMONITOR_INTERVAL=60s", "DMONITOR_SMTP_URL="+post.URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")
	c.site = startSite(t, c.nodes[0].Addr+":8081")
	c.configure(c.nodes[0].Etc())
	c.start()
	runs := int64(len(c.nodes) * checks)
	rig.Until(t, "each node has run all checks", func() bool { return c.site.requests.Load() >= runs })
	return c
}

// start returns when all nodes are ready.
func (c *cluster) start() {
	c.t.Helper()
	program := rig.Program(c.t, *givenProgram, *givenCommit)
	logs := filepath.Join(rig.Root(c.t), ".cache", "storm", c.t.Name())
	for _, n := range c.nodes {
		n.LogFile = filepath.Join(logs, n.Name+".log")
		n.Use(program)
		n.Start()
	}
	c.awaitReady()
	c.countEvents()
}

func (c *cluster) configure(etc string) {
	write := func(name, text string) { rig.Write(c.t, filepath.Join(etc, name), text) }
	for i := range c.checks {
		write(fmt.Sprintf("hosts.d/host-%d.example.com/http", i), fmt.Sprintf("url: http://%s/%d\n", c.site.addr, i))
	}
	for _, to := range team {
		write("alert.d/"+to, "hosts: [\"host-*\"]\n")
	}
	write("hosts.d/other.example.com/http", "interval: 5s\ntimeout: 5s\nurl: "+c.other.url+"\n")
	write("alert.d/"+otherTeam, "operator: false\nhosts: [other.example.com]\n")
}

func (c *cluster) awaitReady() {
	c.t.Helper()
	for _, n := range c.nodes {
		n.AwaitReady()
	}
}

// countEvents listens at the first node. Asking for the metrics again and again would add to the processor time that is measured.
func (c *cluster) countEvents() {
	nc := c.nodes[0].Connect()
	for event, count := range map[events.Event]*atomic.Int64{events.Opened: &c.opened, events.Closed: &c.closed} {
		if _, err := nc.Subscribe(events.SubjectOutages+string(event)+".>", func(*nats.Msg) { count.Add(1) }); err != nil {
			c.t.Fatal(err)
		}
	}
}

// await waits for a condition as long as there is progress. The test fails if a node ends meanwhile.
func (c *cluster) await(what string, cond func() bool) {
	c.t.Helper()
	last, moved, shown := "", time.Now(), time.Now()
	for c.look(); !cond(); c.look() {
		if now := c.progress(); now != last {
			last, moved = now, time.Now()
		}
		if time.Since(moved) > rig.Patience {
			c.t.Fatalf("no progress for %v, and not seen: %s; %s", rig.Patience, what, last)
		}
		if time.Since(shown) > 30*time.Second {
			shown = time.Now()
			c.t.Log(last)
		}
		time.Sleep(250 * time.Millisecond)
	}
}

func (c *cluster) progress() string {
	return fmt.Sprintf("committed: %d outages and %d recoveries; everybody has %d DOWN and %d UP",
		c.opened.Load(), c.closed.Load(), c.inboxes.least(down), c.inboxes.least(up))
}

// look reads the new mails, and looks at the nodes.
func (c *cluster) look() {
	c.t.Helper()
	if err := c.inboxes.read(); err != nil {
		c.t.Fatalf("%v\n%s", err, c.progress())
	}
	for _, n := range c.nodes {
		if c.killed[n] {
			continue
		}
		if code, ended := n.Ended(); ended {
			c.t.Fatalf("%s has ended with the code %d; %s", n.Name, code, c.progress())
		}
		c.peak = max(c.peak, rig.Own(c.t, n.PID()))
	}
}

func (c *cluster) kill(nodes ...*rig.Node) {
	c.t.Logf("killing %d of the nodes; %s", len(nodes), c.progress())
	for _, n := range nodes {
		c.killed[n] = true
		n.Kill()
	}
}

func (c *cluster) restart(nodes ...*rig.Node) {
	c.kill(nodes...)
	for _, n := range nodes {
		n.Start()
		delete(c.killed, n)
	}
}

// cpu returns the processor time of all nodes so far.
func (c *cluster) cpu() (sum time.Duration) {
	for _, n := range c.nodes {
		sum += n.CPU(c.t)
	}
	return sum
}

// metric returns the sum of a node's metrics with these names. A name without labels stands for all its labels.
func (c *cluster) metric(n *rig.Node, names ...string) (sum int) {
	c.t.Helper()
	_, text := n.Get("/metrics")
	for _, name := range names {
		found := false
		for line := range strings.Lines(text) {
			if !strings.HasPrefix(line, name+" ") && !strings.HasPrefix(line, name+"{") {
				continue
			}
			value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
			if err != nil {
				c.t.Fatalf("%s: %v", line, err)
			}
			found = true
			sum += int(value)
		}
		if !found {
			c.t.Fatalf("%s has no metric %s: %.200s", n.Name, name, text)
		}
	}
	return sum
}
