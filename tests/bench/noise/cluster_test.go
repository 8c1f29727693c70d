//go:build bench

package noise

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// blockedGroup is the group id by which the firewall knows the processes of the blocked node.
const blockedGroup = "4242"

// cluster is the nodes of a layout, with their websites and their mail server.
type cluster struct {
	layout
	t      *testing.T
	hosts  *rig.Space
	post   *rig.Post
	nodes  []*rig.Node // the members, and then the remote probers
	checks []events.Check
	bus    *nats.Conn
}

func knowsRetries(t *testing.T, program string) bool {
	n := rig.NewNodes(t, 1, map[string]string{"hosts.d/127.0.0.1/http": "retries: 0\n"}, "DMONITOR_AGREE=1")[0]
	n.Use(program)
	stdout, stderr, code := n.RunAll("validate")
	return code == 0 || !strings.Contains(stdout+stderr, "retries")
}

func newCluster(t *testing.T, l layout) *cluster {
	c := &cluster{layout: l, t: t, hosts: rig.NewHosts(t)}
	c.hosts.Inside(func() { c.post = rig.NewPost(t, 1) })
	c.nodes = rig.NewNodes(t, l.members, map[string]string{"alert.d/ops@example.com": ""},
		fmt.Sprint("DMONITOR_AGREE=", min(l.members, 2)), "DMONITOR_SMTP_URL="+c.post.URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")
	if l.blocked {
		c.nodes[l.members-1].Starter = []string{"setpriv", "--clear-groups", "--regid", blockedGroup}
	}
	for i := range l.probers {
		name := fmt.Sprint("prober-", i+1)
		creds, _ := rig.Mint(t, rig.Key(), events.CredentialProber, name)
		prober := rig.NewRemote(t, "nats://"+c.nodes[i%l.members].Addr+":4222", creds)
		prober.Name = name
		c.nodes = append(c.nodes, prober)
	}
	return c
}

// addCheck adds an http check of a new host.
func (c *cluster) addCheck(settings string) events.Check {
	check := events.Check{Host: rig.Host(1, len(c.checks)), Test: "http"}
	c.checks = append(c.checks, check)
	rig.Write(c.t, filepath.Join(c.nodes[0].Etc(), "hosts.d", check.String()), settings)
	return check
}

// start returns when all nodes run checks, and the blocked one fails them.
func (c *cluster) start(program string) {
	for _, n := range c.nodes {
		n.LogFile = filepath.Join(rig.Root(c.t), ".cache", "noise", c.name, n.Name+".log")
		n.Use(program)
		n.Enter(c.hosts)
		n.Start()
	}
	for _, n := range c.nodes[:c.members] {
		n.AwaitReady()
	}
	c.bus = c.nodes[0].Connect()
	c.awaitVotes(events.Up, c.nodes...)
	if c.blocked {
		c.hosts.Run("", "nft", "table ip noise { chain out { type filter hook output priority 0; meta skgid "+blockedGroup+
			" ip daddr 10.1.0.0/16 tcp dport 80 reject with tcp reset; }; }")
		c.awaitVotes(events.Down, c.nodes[c.members-1])
	}
	time.Sleep(2 * noisyInterval) // Each node that came has moved the runs.
}

// awaitVotes waits until some nodes have a result with this vote for the first check.
func (c *cluster) awaitVotes(vote events.Vote, nodes ...*rig.Node) {
	seen := make([]atomic.Bool, len(nodes))
	for i, n := range nodes {
		c.hearResults(n, c.checks[0], func(r events.Result) { seen[i].Store(r.Status.Vote() == vote) })
	}
	for i, n := range nodes {
		rig.Until(c.t, fmt.Sprint(n.Name, " votes ", vote), seen[i].Load)
	}
}

func (c *cluster) hearResults(n *rig.Node, check events.Check, f func(events.Result)) {
	rig.Hear(c.t, c.bus, (&events.Result{Node: n.Name, Check: check}).Subject(), f)
}

// wantUndisturbed ends the test if something has happened that makes the figures wrong.
func (c *cluster) wantUndisturbed() {
	for _, n := range c.nodes {
		if code, ended := n.Ended(); ended {
			c.t.Fatalf("%s has ended with the code %d", n.Name, code)
		}
	}
	if c.bus.Stats().Reconnects > 0 {
		c.t.Fatal("the test has lost its connection to the bus, so it may have missed outages")
	}
}
