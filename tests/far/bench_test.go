//go:build far

package far

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// figures are what was measured at one distance.
type figures struct {
	rows    []string // in the order of their measurement
	took    map[string][]time.Duration
	restart string
}

func (f *figures) add(row string, took time.Duration) {
	if f.took == nil {
		f.took = map[string][]time.Duration{}
	}
	if f.took[row] == nil {
		f.rows = append(f.rows, row)
	}
	f.took[row] = append(f.took[row], took)
}

// BenchmarkFar measures one cluster, first near, and then far apart without loss. Run it with -benchtime 1x.
func BenchmarkFar(b *testing.B) {
	c := startCluster(b, program(b))
	var near, far figures
	both := func(measure ...func(*testing.B, *figures)) {
		c.lines.Near()
		for _, m := range measure {
			m(b, &near)
		}
		c.lines.Apart(0)
		for _, m := range measure {
			m(b, &far)
		}
	}
	defer report(&near, &far)
	for b.Loop() {
		both(c.measureMails, c.measureQuestions, c.measureApply, c.measureRestart)
		c.lines.Near()
		c.awaitMails(b, c.fail(hundred...), onCall, "DOWN", hundred...)
		both(c.measureAck)
	}
}

// measureMails takes the mails of the hosts' own recipients. Those of the others wait to be combined, because they have just had one.
func (c *cluster) measureMails(b *testing.B, f *figures) {
	began := time.Now()
	for _, host := range quick {
		at := c.awaitMails(b, c.fail(host), ownerOf(host), "DOWN", host)
		f.add("first FAIL to mail", at.Sub(c.failedAt(host)))
	}
	// A DOWN that still waits would take the recoveries into its mail.
	c.awaitMails(b, began, onCall, "DOWN", quick...)
	c.awaitMails(b, c.mend(), onCall, "UP", quick...)
}

// measureQuestions asks each question once on each node.
func (c *cluster) measureQuestions(b *testing.B, f *figures) {
	check := quick[0] + "/http"
	month := time.Now().UTC().AddDate(0, 0, -rig.FarDays/2).Format("2006-01") // the one with most of the history
	for _, question := range []string{
		"status", "nodes", "checks", "outages", "why " + check, "history " + check, "report --month " + month, "oncall", "whom " + check, "silences",
	} {
		args := strings.Fields(question)
		for _, n := range c.nodes {
			f.add(args[0], run(b, n, args...))
		}
	}
}

// measureApply changes one check, once on each node.
func (c *cluster) measureApply(b *testing.B, f *figures) {
	dir := b.TempDir()
	for _, n := range c.nodes {
		rig.Write(b, filepath.Join(dir, "hosts.d", "new.example.com", "http"), fmt.Sprintf("url: %s/%s\n", c.url, n.Name))
		f.add("apply", run(b, n, "apply", dir))
	}
}

// measureRestart counts the bytes from the stop of the farthest node until the cluster is calm, beyond what it sends anyway.
func (c *cluster) measureRestart(b *testing.B, f *figures) {
	n := c.farthest()
	before := c.lines.Sent()
	began := time.Now()
	n.Stop()
	n.Start()
	awaitReady(b, n)
	time.Sleep(window) // The logs are read once more.
	if _, err := c.awaitCalm(); err != nil {
		b.Error(err)
	}
	sent := float64(c.lines.Sent() - before)
	took := time.Since(began).Seconds()
	f.restart = fmt.Sprintf("%.1f MB more than idle (%.1f MB in %.0f s)", (sent-c.idle*took)/1e6, sent/1e6, took)
}

// measureAck acknowledges on the farthest node, and undoes that.
func (c *cluster) measureAck(b *testing.B, f *figures) {
	f.add("ack of 100 outages", run(b, c.farthest(), "ack", hundredPattern))
	c.lines.Near()
	run(b, c.farthest(), "unack", hundredPattern)
}

func report(near, far *figures) {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "\nmedian (slowest)\truns\tnear, s\tfar apart, s\tfar apart, round trips of %v\n", rig.LongestRoundTrip)
	for _, row := range far.rows {
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s\n", row, len(far.took[row]),
			cell(near.took[row], time.Second), cell(far.took[row], time.Second), cell(far.took[row], rig.LongestRoundTrip))
	}
	w.Flush()
	fmt.Printf("\na restart sends, near:      %s\na restart sends, far apart: %s\n\n", near.restart, far.restart)
}

func cell(took []time.Duration, unit time.Duration) string {
	return fmt.Sprintf("%.2f (%.2f)", float64(rig.Percentile(took, 50))/float64(unit), float64(slices.Max(took))/float64(unit))
}
