//go:build bench

// Package compared measures dmonitor's column of docs/reference/compared.md: it causes faults, and counts the mails that arrive.
// The scenarios are tests, so that they can run side by side. One fails if a notification is lost, sent twice or false.
package compared

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// How often a port is checked; and how long an outage, an absence of the mail server and the wait for late mails last.
const interval, lasts = 5 * time.Second, time.Minute

func TestMain(m *testing.M) { rig.Main(m) }

// Faults of a node, and what ends them.
var faults = map[string]struct{ begin, end func(*rig.Node) }{
	"kill":   {(*rig.Node).Kill, (*rig.Node).Start},
	"freeze": {(*rig.Node).Freeze, (*rig.Node).Thaw},
	"stop":   {(*rig.Node).Stop, (*rig.Node).Start},
}

// The fault begins at a time relative to the outage, and ends 30 s after the recovery.
func TestOneNodeFails(t *testing.T) {
	t.Parallel()
	const s, outages, notices = time.Second, events.StreamOutages, events.StreamNotices
	for name, rounds := range map[string][]struct {
		fault, role string
		at          time.Duration
	}{
		"a": {{"kill", "scheduler", 0}, {"freeze", outages, -2 * s}, {"stop", notices, 0}},
		"b": {{"freeze", "scheduler", s}, {"kill", notices, 2 * s}, {"stop", "scheduler", -2 * s}},
		"c": {{"kill", outages, 20 * s}, {"freeze", notices, 59 * s}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := prepare(t, len(rounds), len(rounds)).start()
			for i, r := range rounds {
				n := c.leader(r.role)
				t.Logf("%s: %s %s (%s) at %v", c.checks[i], r.fault, n.Addr, r.role, r.at)
				if r.at < 0 {
					faults[r.fault].begin(n)
					time.Sleep(-r.at)
				}
				c.down(i)
				ends := time.After(lasts)
				if r.at >= 0 {
					time.Sleep(r.at)
					faults[r.fault].begin(n)
				}
				<-ends
				c.up(i)
				time.Sleep(lasts / 2)
				faults[r.fault].end(n)
				c.awaitNodes()
			}
		})
	}
}

// Each node connects to a port of its own here, so that the check can fail on one node alone.
func TestOneNodeSeesItDown(t *testing.T) {
	t.Parallel()
	c := prepare(t, 3, 3)
	for i, n := range c.Nodes {
		plugin, address := filepath.Join(n.Etc(), "plugins/check_view"), strings.ReplaceAll(c.targets[i].HTTPAddr(), ":", "/")
		rig.Write(t, plugin, "#!/bin/bash\n: <>/dev/tcp/"+address+" && echo OK || echo FAIL\n")
		must(t, os.Chmod(plugin, 0o755))
	}
	must(t, os.RemoveAll(filepath.Join(c.Nodes[0].Etc(), "hosts.d")))
	rig.Write(t, filepath.Join(c.Nodes[0].Etc(), "hosts.d/127.0.0.1/view"), fmt.Sprintf("interval: %v\n", interval))
	c.start()
	for _, r := range []struct {
		fault           string
		restarts, alone int
	}{{alone: 0}, {alone: 1}, {"kill", 2, 2}, {"stop", 1, 0}} {
		if r.fault != "" {
			c.restart(r.fault, c.Nodes[r.restarts])
		}
		results := rig.Subscribe(t, c.Nodes[0].Addr+":4222", events.AllResults)
		c.targets[r.alone].Down()
		time.Sleep(lasts)
		must(t, c.targets[r.alone].Up())
		failed := map[string]bool{}
		for _, e := range results.Events() {
			if result, err := events.Decode[events.Result](e.Subject, e.Data); err == nil && result.Status == events.Fail {
				failed[result.Node] = true
			}
		}
		if len(failed) != 1 || !failed[fmt.Sprint("node-", r.alone+1)] {
			t.Errorf("%+v: the nodes that saw the target down are %v", r, failed)
		}
		time.Sleep(2 * interval)
	}
}

func TestAllNodesRestart(t *testing.T) {
	t.Parallel()
	c := prepare(t, 2, 2).start()
	for i, fault := range []string{"stop", "kill"} {
		time.Sleep(2 * interval)
		c.down(i)
		time.Sleep(lasts / 2)
		c.restart(fault, c.Nodes...)
		time.Sleep(lasts)
		c.up(i)
	}
}

func TestMailServerIsAway(t *testing.T) {
	t.Parallel()
	c := prepare(t, 1, 1).start()
	for _, turn := range []func(int){c.down, c.up} {
		c.closeInbox()
		turn(0)
		time.Sleep(lasts)
		c.openInbox()
		back := time.Now()
		time.Sleep(lasts + lasts/2)
		for _, m := range c.Inbox.Mails() {
			t.Logf("%.1f s after the mail server was back: %s", m.Received.Sub(back).Seconds(), m.Subject)
		}
	}
}

// dmonitor combines the notifications about one host, so it matters whether the ports belong to one.
func TestOutageEveryTenSeconds(t *testing.T) {
	t.Parallel()
	for _, hosts := range []int{8, 1} {
		t.Run(fmt.Sprint(hosts, "-hosts"), func(t *testing.T) {
			t.Parallel()
			c := prepare(t, 8, hosts).start()
			for i := range 8 + 6 { // An outage lasts six steps.
				if i < 8 {
					c.down(i)
				}
				if i >= 6 {
					c.up(i - 6)
				}
				time.Sleep(10 * time.Second)
			}
		})
	}
}

// leader returns the scheduler, or the leader of a stream.
func (c *cluster) leader(role string) *rig.Node {
	nc, err := nats.Connect("nats://"+c.Nodes[0].Addr+":4222", rig.Login(c.t)...)
	must(c.t, err)
	defer nc.Close()
	var found []string
	rig.Until(c.t, "a leader: "+role, func() bool {
		if role == "scheduler" {
			out, _ := c.Nodes[0].Run("status", "--json")
			found = regexp.MustCompile(`"scheduler": ?"node-(\d)"`).FindStringSubmatch(out)
		} else if m, err := nc.Request("$JS.API.STREAM.INFO."+role, nil, time.Second); err == nil {
			found = regexp.MustCompile(`"leader":"node-(\d)"`).FindStringSubmatch(string(m.Data))
		}
		return found != nil
	})
	return c.Nodes[found[1][0]-'1']
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// cluster is three nodes with default settings, the ports that they check, and their mail server.
type cluster struct {
	rig.Stage
	t          *testing.T
	targets    []*host.Host // each has one outage at most, so that no check is flapping
	checks     []string
	mails      []inbox.Mail // complete after closeInbox
	closeInbox func()
	due        map[string]time.Time // since when a notification such as "DOWN 127.0.0.10/port1" is due
}

func prepare(t *testing.T, targets, hosts int) *cluster {
	c := &cluster{t: t, due: map[string]time.Time{}}
	files := map[string]string{"alert.d/ops@example.com": ""}
	for i := range targets {
		h, err := host.New(host.Options{HTTPListen: fmt.Sprintf("127.0.0.%d:0", 10+i%hosts)})
		must(t, err)
		rig.Background(t, h.Run)
		ip, port, _ := net.SplitHostPort(h.HTTPAddr())
		c.targets, c.checks = append(c.targets, h), append(c.checks, fmt.Sprintf("%s/port%d", ip, i+1))
		files["hosts.d/"+c.checks[i]] = fmt.Sprintf("plugin: tcp\ninterval: %v\nargs: [-H, %s, -p, %q]\n", interval, ip, port)
	}
	c.Nodes = rig.NewNodes(t, 3, files, "DMONITOR_FLAPPING=4", "DMONITOR_MAIL_FROM=dmonitor@example.com") // 4 is the default.
	return c
}

var starting sync.Mutex // On a small machine, clusters that start together starve each other.

func (c *cluster) start() *cluster {
	starting.Lock()
	defer starting.Unlock()
	c.openInbox()
	for _, n := range c.Nodes {
		n.Set("DMONITOR_SMTP_URL", "smtp://"+c.Inbox.SMTPAddr())
		n.Start()
	}
	c.t.Cleanup(c.count)
	c.awaitNodes()
	rig.Until(c.t, "all is well", func() bool { _, _, code := c.Nodes[0].RunAll("status"); return code == 0 })
	return c
}

func (c *cluster) openInbox() {
	in, err := inbox.New(inbox.Options{SMTPListen: c.Nodes[0].Addr + ":2525"})
	must(c.t, err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- in.Run(ctx) }()
	c.Inbox, c.closeInbox = in, sync.OnceFunc(func() { cancel(); must(c.t, <-ended); c.mails = append(c.mails, in.Mails()...) })
}

// awaitNodes waits until every node runs checks.
func (c *cluster) awaitNodes() {
	rig.WaitClients(c.t, c.Nodes)
	c.WaitResults(c.t, rig.Subscribe(c.t, c.Nodes[0].Addr+":4222", events.AllResults), len(c.Nodes))
}

func (c *cluster) restart(fault string, nodes ...*rig.Node) {
	for _, step := range []func(*rig.Node){faults[fault].begin, faults[fault].end} {
		for _, n := range nodes {
			step(n)
		}
	}
	c.awaitNodes()
}

func (c *cluster) down(i int) {
	c.due["DOWN "+c.checks[i]] = time.Now()
	c.targets[i].Down()
}

func (c *cluster) up(i int) {
	c.due["UP "+c.checks[i]] = time.Now()
	must(c.t, c.targets[i].Up())
}

// count waits for late mails, and compares the mails with the notifications that were due. Mails about dmonitor itself are only listed.
func (c *cluster) count() {
	time.Sleep(lasts)
	c.closeInbox()
	folder, sent := filepath.Join("../../../.cache/compared", c.t.Name()), map[string]int{}
	for i, n := range c.Nodes {
		rig.Write(c.t, filepath.Join(folder, fmt.Sprintf("node-%d.log", i+1)), n.Log())
	}
	for i, m := range c.mails {
		rig.Write(c.t, filepath.Join(folder, fmt.Sprintf("mail-%02d.eml", i+1)), string(m.Raw))
		c.t.Log("mail at", m.Received.UTC().Format(time.TimeOnly), m.Subject)
		// A mail about several checks has a line for each. Otherwise the subject has the state.
		about := regexp.MustCompile(`(?m)^  (\S+/\S+)  (DOWN|UP|WAS DOWN)  `).FindAllStringSubmatch(m.Parts[0].Text, -1)
		if s := regexp.MustCompile(`^(DOWN|UP|WAS DOWN) (\w+) on (\S+)`).FindStringSubmatch(m.Subject); s != nil {
			about = [][]string{{s[0], s[3] + "/" + s[2], s[1]}}
		}
		if len(about) == 0 && !strings.HasSuffix(m.Subject, "(dmonitor)") {
			c.t.Error("unexpected mail:", m.Subject)
		}
		for _, a := range about {
			what := a[2] + " " + a[1]
			switch sent[what]++; {
			case c.due[what].IsZero() || m.Received.Before(c.due[what]):
				c.t.Error("not due:", what)
			case sent[what] > 1:
				c.t.Error("duplicate:", what)
			default:
				c.t.Logf("    %s after %.1f s", what, m.Received.Sub(c.due[what]).Seconds())
			}
		}
	}
	for what := range c.due {
		if sent[what] == 0 {
			c.t.Error("lost:", what)
		}
	}
}
