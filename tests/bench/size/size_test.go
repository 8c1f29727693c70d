// Package size measures what a large configuration costs: one real node with thousands of http checks, and a server that answers them.
//
// By default it measures 2,000 checks. "make bench" measures all sizes, with -sizes 2000,20000,100000.
package size

import (
	"flag"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

var (
	sizes  = flag.String("sizes", "2000", "numbers of checks")
	spread = flag.Int("nodes", 3, "how many nodes an edit must reach; with more than three, three of them run each check")
	window = flag.Duration("window", time.Minute, "how long to measure processor time")
)

func TestMain(m *testing.M) { rig.Main(m) }

// perHost is how many checks each host has.
const perHost = 5

// goal has the most that a size may cost.
type goal struct {
	memory      int64 // bytes
	start, edit time.Duration
	idle        float64 // share of a core, for a configuration that doesn't change
	perCheck    float64 // processor time of a check, relative to the smallest size
}

var goals = map[int]goal{
	2_000:   {64 << 20, 3 * time.Second, time.Second, 0, 1},
	20_000:  {160 << 20, 5 * time.Second, time.Second, 0.001, 1.1},
	100_000: {600 << 20, 20 * time.Second, 2 * time.Second, 0.005, 1.2},
}

// answerTime is the longest that a command or a page may take.
const answerTime = time.Second

// cost is the result for one size.
type cost struct {
	checks      int
	memory      int64
	start, edit time.Duration
	everywhere  time.Duration // edit, until it is in force on several nodes
	member      int64         // bytes that one of them takes
	idle        float64
	perCheck    time.Duration
	answers     map[string]time.Duration
}

func BenchmarkSize(b *testing.B) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	empty := measureIdle(b, startNode(b, 0, "", 24*time.Hour))
	for b.Loop() {
		var all []cost
		for text := range strings.SplitSeq(*sizes, ",") {
			checks, err := strconv.Atoi(text)
			if err != nil || checks%perHost != 0 {
				b.Fatalf("-sizes %s: want multiples of %d", *sizes, perHost)
			}
			c := measure(b, checks, server.Listener.Addr().String())
			c.idle -= empty
			all = append(all, c)
		}
		report(all)
	}
}

// startNode starts a node with so many checks of a server.
func startNode(b *testing.B, checks int, server string, interval time.Duration) *rig.Node {
	b.Helper()
	n := rig.NewNodes(b, 1, map[string]string{"alert.d/ops@example.com": ""}, "DMONITOR_AGREE=1", "DMONITOR_INTERVAL="+interval.String())[0]
	for i := range checks {
		rig.Write(b, checkFile(n, i), checkText(b, server))
	}
	start(b, n, checks)
	return n
}

// start starts a node, and waits until it schedules its checks.
func start(b *testing.B, n *rig.Node, checks int) {
	b.Helper()
	before := len(n.Log())
	n.Start()
	inForce(b, n, before, checks)
}

func checkFile(n *rig.Node, i int) string {
	return filepath.Join(n.Etc(), "hosts.d", fmt.Sprintf("host-%06d.example.com", i/perHost), fmt.Sprintf("http%d", i%perHost))
}

func checkText(b *testing.B, server string) string {
	b.Helper()
	host, port, err := net.SplitHostPort(server)
	if err != nil {
		b.Fatal(err)
	}
	return fmt.Sprintf("plugin: http\nargs: [-H, %s, -p, %q]\n", host, port)
}

// inForce waits until a node logs, after so many bytes, that it schedules so many checks.
func inForce(b *testing.B, n *rig.Node, logged, checks int) {
	b.Helper()
	rig.Until(b, fmt.Sprintf("%d checks are scheduled", checks), func() bool {
		return strings.Contains(n.Log()[logged:], fmt.Sprintf(`"checks":%d,"recipients":1,`, checks))
	})
}

func measure(b *testing.B, checks int, server string) cost {
	b.Helper()
	c := cost{checks: checks, answers: map[string]time.Duration{}}
	n := startNode(b, checks, server, 24*time.Hour)
	n.Stop() // The files are in the system's cache now.
	began := time.Now()
	start(b, n, checks)
	c.start = time.Since(began)
	c.edit = measureEdit(b, []*rig.Node{n}, &checks, server)
	time.Sleep(max(2**window, time.Duration(checks)*600*time.Microsecond)) // After an edit, a node looks once more at all files.
	c.idle = measureIdle(b, n)
	n.Stop()

	n.Set("DMONITOR_INTERVAL", "60s")
	start(b, n, checks)
	time.Sleep(*window) // until most checks have run
	runs, used := runsOf(b, n), n.CPU(b)
	time.Sleep(*window)
	c.perCheck = (n.CPU(b) - used) / time.Duration(max(1, runsOf(b, n)-runs))
	c.memory = memory(b, n)
	for _, args := range []string{"status", "why host-000001.example.com/http1", "checks", "outages"} {
		began := time.Now()
		n.Run(strings.Fields(args)...)
		c.answers["dmonitor "+strings.Fields(args)[0]] = time.Since(began)
	}
	for _, path := range []string{"/", "/metrics"} {
		get(b, n, path) // The first request after a while starts the board.
		began := time.Now()
		get(b, n, path)
		c.answers[path] = time.Since(began)
	}
	measureAPI(b, n, c.answers)
	n.Stop()
	c.everywhere, c.member = measureSpread(b, c.checks, server)
	return c
}

// measureEdit returns how long it takes until another check, which it adds to the first node's folder, is in force on all nodes.
func measureEdit(b *testing.B, nodes []*rig.Node, checks *int, server string) (took time.Duration) {
	b.Helper()
	for range 2 { // The first edit waits until the node has read the folder after its start.
		var logged []int
		for _, n := range nodes {
			logged = append(logged, len(n.Log()))
		}
		began := time.Now()
		rig.Write(b, checkFile(nodes[0], *checks), checkText(b, server))
		*checks++
		for i, n := range nodes {
			inForce(b, n, logged[i], *checks)
		}
		took = time.Since(began)
	}
	return took
}

// measureSpread is measureEdit for a cluster. It also returns how much memory the last node takes, whose folder is empty.
func measureSpread(b *testing.B, checks int, server string) (edit time.Duration, bytes int64) {
	b.Helper()
	nodes := rig.NewNodes(b, *spread, map[string]string{"alert.d/ops@example.com": ""}, "DMONITOR_INTERVAL=24h")
	text := checkText(b, server)
	if *spread > 3 {
		text += "sites: 3\n"
	}
	for i := range checks {
		rig.Write(b, checkFile(nodes[0], i), text)
	}
	for _, n := range nodes {
		n.Start()
	}
	for _, n := range nodes {
		inForce(b, n, 0, checks)
	}
	edit, bytes = measureEdit(b, nodes, &checks, server), memory(b, nodes[len(nodes)-1])
	for _, n := range nodes {
		n.Stop()
	}
	return edit, bytes
}

// measureIdle returns the share of a core that a node uses while its checks don't run.
func measureIdle(b *testing.B, n *rig.Node) float64 {
	b.Helper()
	time.Sleep(min(*window, 10*time.Second))
	before, began := n.CPU(b), time.Now()
	time.Sleep(*window)
	return (n.CPU(b) - before).Seconds() / time.Since(began).Seconds()
}

// runsOf returns how many checks a node has run.
func runsOf(b *testing.B, n *rig.Node) (runs int) {
	b.Helper()
	for line := range strings.Lines(get(b, n, "/metrics")) {
		if name, value, _ := strings.Cut(strings.TrimSpace(line), "} "); strings.HasPrefix(name, "dmonitor_results_total{") {
			f, err := strconv.ParseFloat(value, 64)
			if err != nil {
				b.Fatal(err)
			}
			runs += int(f)
		}
	}
	return runs
}

func get(b *testing.B, n *rig.Node, path string) string {
	b.Helper()
	code, body := n.Get(path)
	if code != http.StatusOK {
		b.Fatalf("%s: %d, %.500s", path, code, body)
	}
	return body
}

// memory returns the proportional memory of a node and of the processes that it started.
func memory(b *testing.B, n *rig.Node) (bytes int64) {
	b.Helper()
	pids := []string{strconv.Itoa(n.PID())}
	for i := 0; i < len(pids); i++ {
		tasks, _ := filepath.Glob("/proc/" + pids[i] + "/task/*/children")
		for _, file := range tasks {
			children, _ := os.ReadFile(file) // It may have just ended.
			pids = append(pids, strings.Fields(string(children))...)
		}
		rollup, _ := os.ReadFile("/proc/" + pids[i] + "/smaps_rollup")
		_, rest, _ := strings.Cut(string(rollup), "\nPss:")
		var kb int64
		_, _ = fmt.Sscan(rest, &kb)
		bytes += kb << 10
	}
	return bytes
}

// report prints the table to standard output; a benchmark's own log would be cut.
func report(all []cost) {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	row := func(name, got string, c cost, want string, ok bool) {
		fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%s\n", c.checks, name, got, want, rig.Reached(ok))
	}
	fmt.Fprint(w, "\nchecks\tfigure\tmeasured\ttarget\t\n")
	for _, c := range all {
		g, known := goals[c.checks]
		if !known {
			g = goals[100_000]
		}
		relative := c.perCheck.Seconds() / all[0].perCheck.Seconds()
		row("memory", fmt.Sprintf("%d MiB", c.memory>>20), c, fmt.Sprintf("%d MiB", g.memory>>20), c.memory <= g.memory)
		row("start until everything is scheduled", c.start.Round(10*time.Millisecond).String(), c, g.start.String(), c.start <= g.start)
		row("edit of a file until it is in force", c.edit.Round(10*time.Millisecond).String(), c, g.edit.String(), c.edit <= g.edit)
		row(fmt.Sprintf("memory of one of %d nodes", *spread), fmt.Sprintf("%d MiB", c.member>>20), c, fmt.Sprintf("%d MiB", g.memory>>20), c.member <= g.memory)
		row(fmt.Sprintf("the edit, on %d nodes", *spread), c.everywhere.Round(10*time.Millisecond).String(), c, g.edit.String(), c.everywhere <= g.edit)
		// The clock of a process is no more precise than that.
		row("CPU without a change or a check, more than an empty node", fmt.Sprintf("%.2f %%", 100*c.idle), c, fmt.Sprintf("%.1f %%", 100*g.idle), c.idle <= g.idle+0.0005)
		row("CPU of a check", fmt.Sprintf("%v, %.2f ×", c.perCheck.Round(time.Microsecond), relative), c, fmt.Sprintf("%.1f ×", g.perCheck), relative <= g.perCheck)
		for _, name := range append([]string{"dmonitor status", "dmonitor why", "dmonitor checks", "dmonitor outages", "/", "/metrics"}, apiLists...) {
			row("answer: "+name, c.answers[name].Round(time.Millisecond).String(), c, answerTime.String(), c.answers[name] <= answerTime)
		}
	}
	w.Flush()
}
