package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/findings"
)

// warningIsStoredOnce: three arbiters find a warning, one stores it, and an arbiter that starts later knows since when.
func warningIsStoredOnce(t *testing.T, c *bustest.Cluster) {
	l := newLab(t, c, 3)
	check, arbiters := court(t, l, "warned.example.com", 2)
	l.probers[0].see(check, events.Warning)
	l.probers[2].see(check, events.Warning)
	open := func(a *runningArbiter) (n int) {
		_ = a.do(t.Context(), func() { n = a.findings.book.Count(events.FindingWarning) })
		return n
	}
	testkit.Eventually(t, "all arbiters know the warning", func() bool {
		return open(arbiters[0])+open(arbiters[1])+open(arbiters[2]) == 3
	})
	read := func() bus.StoredFinding {
		var all []bus.StoredFinding
		var err error
		testkit.Eventually(t, "the copy that answers has the warning", func() bool {
			all, err = c.Bus(0).Findings(t.Context())
			return err != nil || len(all) > 0
		})
		if err != nil || len(all) != 1 {
			t.Fatalf("%v; findings %+v", err, all)
		}
		return all[0]
	}
	f := read()
	if f.Check != check || f.Output != "seen by p0" || len(f.Votes) != 3 || time.Since(f.Since) > time.Minute {
		t.Errorf("stored %+v", f)
	}
	for _, a := range arbiters {
		a.stop()
	}
	late := startArbiter(t, c.Bus(1), "late")
	testkit.Eventually(t, "an arbiter that starts later knows it", func() bool { return open(late) == 1 })
	if again := read(); again.Seq != f.Seq {
		t.Errorf("stored again: %+v", again)
	}
	var changes []findings.Change
	_ = late.do(t.Context(), func() {
		changes = late.findings.book.Look(time.Now(), late.reports(late.findings.book), func(events.Check) bool { return false })
	})
	if len(changes) != 1 || changes[0].Last != f.Seq || changes[0].Ended.IsZero() {
		t.Errorf("without the check: %+v", changes)
	}
}

// A host lets only the remote prober in. The node starts while that prober is away.
func TestStoredFindingKeepsANodeFromDecidingAlone(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := faketime.Member(t)
		b, l := c.Bus(0), newLab(t, c, 1)
		guarded, dead := events.Check{Host: "guarded", Test: "ssh"}, events.Check{Host: "dead", Test: "ssh"}
		config := events.Contribution{Node: "p0", Time: time.Now()}
		for _, check := range []events.Check{dead, guarded} {
			config.Checks = append(config.Checks, events.Definition{
				Check: check, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(events.MinInterval),
				Agree: 2, Fallback: []string{"p0"}, Edited: time.Now(),
			})
		}
		if err := b.PutContribution(t.Context(), config); err != nil {
			t.Fatal(err)
		}
		votes := []events.NodeVote{
			{Node: "far", Site: "far", Vote: events.Up, Status: events.OK, Time: time.Now()},
			{Node: "p0", Site: "p0", Vote: events.Down, Status: events.Fail, Time: time.Now()},
		}
		stored := events.Finding{Kind: events.FindingPartial, Check: guarded, Since: time.Now(), Noted: time.Now(), Votes: votes, By: "a"}
		if _, err := b.PutFinding(t.Context(), stored, 0); err != nil {
			t.Fatal(err)
		}
		startArbiter(t, b, "a")
		time.Sleep(time.Minute) // The node waits that long for the prober.
		l.all(guarded, events.Fail)
		time.Sleep(10 * time.Second)
		l.all(dead, events.Fail)
		testkit.Eventually(t, "the node decides alone about the other host", lastIs(b, dead, events.Opened))
		nothingIn(t, b, guarded)
	})
}
