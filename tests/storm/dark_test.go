//go:build storm

package storm

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

var (
	darkChecks  = flag.Int("dark-checks", 2000, "how many checks go dark")
	darkTimeout = flag.Duration("dark-timeout", 10*time.Second, "the timeout of those checks")
)

const (
	interval   = time.Minute // the default
	nodeMemory = 512 << 20
)

// Many hosts stop answering at once, so that each run waits for its timeout. Small nodes see all outages in time, and go on checking the
// healthy hosts.
func TestDark(t *testing.T) {
	if *darkChecks < 1 || *darkTimeout <= 0 || *darkTimeout > interval {
		t.Fatalf("%d checks with a timeout of %v; want one check at least, and a timeout of up to %v", *darkChecks, *darkTimeout, interval)
	}
	t.Run("packets", func(t *testing.T) { startDark(t, *darkChecks, *darkTimeout, false).failAndRecover() })
	t.Run("pages", func(t *testing.T) { startDark(t, *darkChecks, *darkTimeout, true).failAndRecover() })
}

func (d *dark) failAndRecover() {
	t := d.t
	began := d.goDark()
	defer d.judgeNodes(began)

	// The hosts stay dark for all that time, so each node runs each check, also if the other nodes have already decided.
	limit := interval + *darkTimeout*3
	d.watch(began.Add(limit), func() bool { return false })
	if inTime := len(d.heard.outagesBy(began.Add(limit))); inTime != d.checks && !d.stalling {
		t.Errorf("%d of %d checks have an outage within %v", inTime, d.checks, limit)
	}
	mailed := d.awaitMails(down, began)
	t.Logf("outages: %s", spread(began, d.heard.outagesBy(time.Now())))
	if !mailed {
		return
	}

	d.inboxes.recovered = true
	d.awaitMails(up, d.recover())
	if opened := int(d.opened.Load()); opened != d.checks {
		t.Errorf("%d dark checks had %d outages", d.checks, opened)
	}
}

// watch reads the mails and looks at the nodes, until a condition holds or a deadline has passed.
func (d *dark) watch(deadline time.Time, cond func() bool) {
	d.t.Helper()
	for d.look(); !cond() && time.Now().Before(deadline); d.look() {
		for _, n := range d.nodes {
			d.resident = max(d.resident, n.Memory(d.t))
		}
		time.Sleep(500 * time.Millisecond)
	}
}

// awaitMails reports whether everybody gets a state of all dark checks, and prints how long after a moment they did.
func (d *dark) awaitMails(state string, since time.Time) bool {
	d.t.Helper()
	complete := func() bool { return d.inboxes.least(state) >= d.checks }
	d.watch(time.Now().Add(rig.Patience), complete)
	for _, to := range team {
		heard := d.inboxes.heard[news{to, state}]
		d.t.Logf("%s mailed to %s: %s", state, to, spread(since, slices.Collect(maps.Values(heard))))
		if !slices.Equal(slices.Sorted(maps.Keys(heard)), d.names) {
			d.t.Errorf("%s got %s for %d checks; want it for exactly the %d dark ones", to, state, len(heard), d.checks)
		}
	}
	return complete()
}

// judgeNodes prints what the nodes have been through since a moment, and fails the test if that has done harm.
func (d *dark) judgeNodes(began time.Time) {
	t, ended := d.t, time.Now()
	t.Logf("a node with all its processes had %d MB at most, or %d MB without the program's file", d.resident>>20, d.peak>>20)
	if d.resident > nodeMemory {
		t.Errorf("that is more than %d MB", nodeMemory>>20)
	}
	for _, n := range d.nodes {
		t.Logf("%s has dropped %d runs, and dismissed %d of %d rounds", n.Name, d.metric(n, "dmonitor_jobs_late_total"),
			d.metric(n, `dmonitor_rounds_ended_total{outcome="dismissed"}`), d.metric(n, "dmonitor_rounds_ended_total"))
		if faults := d.metric(n, "dmonitor_plugin_worker_faults_total"); faults > 0 {
			t.Errorf("the worker of %s has failed %d times", n.Name, faults)
		}
		if open := d.metric(n, "dmonitor_troubles_open"); open > 0 { // Their mails may still be on the way.
			t.Errorf("%s knows %d problems of dmonitor itself", n.Name, open)
		}
	}

	// A run that is only late has time until the next one is due.
	for d.heard.healthyRuns(began, ended).lost > 0 && time.Since(ended) < interval {
		time.Sleep(time.Second)
	}
	runs := d.heard.healthyRuns(began, ended)
	t.Logf("healthy checks had %d good runs, which began up to %v late", runs.good, runs.delay.Round(time.Millisecond))
	if runs.lost > 0 {
		t.Errorf("healthy checks have lost %d runs", runs.lost)
	}
	if len(runs.failures) > 0 {
		t.Errorf("healthy checks have failed %d times, such as %s", len(runs.failures), runs.failures[0])
	}
	if !t.Failed() {
		d.look()
	}
}

// spread says how long after a moment some things happened.
func spread(since time.Time, times []time.Time) string {
	if len(times) == 0 {
		return "none"
	}
	var took []time.Duration
	for _, at := range times {
		took = append(took, at.Sub(since))
	}
	return fmt.Sprintf("%d after %.0f to %.0f s, half of them within %.0f s",
		len(took), slices.Min(took).Seconds(), slices.Max(took).Seconds(), rig.Percentile(took, 50).Seconds())
}
