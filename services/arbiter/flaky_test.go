package arbiter

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// TestFlakyCheck: the nodes take turns to fail, for two checks. The one without a silence gets a warning. An arbiter that has seen
// only the last failure learns of it, and answers commands with it.
func TestFlakyCheck(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := faketime.Member(t)
		b, l := c.Bus(0), newLab(t, c, 3)
		shop, silenced := events.Check{Host: "shop", Test: "ssh"}, events.Check{Host: "silenced", Test: "ssh"}
		config := events.Contribution{Node: "p0", Time: time.Now()}
		for _, check := range []events.Check{shop, silenced} {
			config.Checks = append(config.Checks, events.Definition{
				Check: check, Plugin: "ssh", Timeout: events.Millis(2 * time.Second),
				Interval: events.Millis(events.MinInterval), Agree: 2, Edited: time.Now(),
			})
			l.all(check, events.OK)
		}
		if err := b.PutContribution(t.Context(), config); err != nil {
			t.Fatal(err)
		}
		silence := events.Silence{ID: "s", Pattern: silenced.Host, From: time.Now(), Until: time.Now().Add(time.Hour), By: "bob"}
		if err := b.PutSilence(t.Context(), silence); err != nil {
			t.Fatal(err)
		}
		first := startArbiter(t, b, "first")
		ready(t, first, shop, 3)
		testkit.Eventually(t, "the silence is known", func() bool { return first.statistics.planned.now.Load().covers(silenced, time.Now()) })
		for _, p := range l.probers { // On a slow machine, regular runs would dilute the failures.
			p.routine.Store(false)
		}
		for i := range 5 {
			failOnce(first, l.probers[i%3], silenced)
			failOnce(first, l.probers[i%3], shop)
		}
		late := startArbiter(t, b, "late")
		testkit.Eventually(t, "the late arbiter has read the records, and the failures are no burst", func() (read bool) {
			_ = late.do(t.Context(), func() { read = late.findings.read })
			return read && time.Since(late.created) > 20*events.MinInterval
		})
		failOnce(first, l.probers[2], silenced)
		failOnce(first, l.probers[2], shop)
		for _, a := range []*runningArbiter{first, late} {
			testkit.Eventually(t, a.node+" counts one warning", func() bool { return testutil.ToFloat64(a.metrics.warnings.WithLabelValues("warning")) == 1 })
		}
		first.stop()
		for _, p := range l.probers {
			p.routine.Store(true)
		}
		var status view.Status
		testkit.Eventually(t, "status shows the warning", func() bool {
			if states, err := b.AskStates(t.Context(), events.StatesRequest{Unusual: true}); err == nil {
				status = view.StatusOf(&view.Facts{Known: view.KnownFrom(states)}, time.Now())
			}
			return len(status.Warnings) == 1
		})
		if w := status.Warnings[0]; w.Check != shop || !strings.HasPrefix(w.Output, "failed 6 of its last ") {
			t.Errorf("the warning is %+v", w)
		}
		nothingIn(t, b, shop)
	})
}

// TestRetriesAreFlaky: all results are OK, and no round starts. The arbiter must still look for the warning.
func TestRetriesAreFlaky(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := faketime.Member(t)
		b, l := c.Bus(0), newLab(t, c, 1)
		shop := events.Check{Host: "shop", Test: "ssh"}
		l.all(shop, events.OK)
		config := events.Contribution{Node: "p0", Time: time.Now(), Checks: []events.Definition{{
			Check: shop, Plugin: "ssh", Timeout: events.Millis(2 * time.Second),
			Interval: events.Millis(events.MinInterval), Agree: 1, Edited: time.Now(),
		}}}
		if err := b.PutContribution(t.Context(), config); err != nil {
			t.Fatal(err)
		}
		a := startArbiter(t, b, "first")
		ready(t, a, shop, 1)
		l.probers[0].routine.Store(false)
		testkit.Eventually(t, "the arbiter has found nothing unusual", func() (calm bool) {
			_ = a.do(t.Context(), func() { calm = a.findings.calm })
			return calm
		})
		testkit.Eventually(t, "the arbiter counts one warning", func() bool {
			retried := events.Result{
				ID: events.JobID(shop, "p0", time.Now()), Node: "p0", Site: "p0", Check: shop, Started: time.Now(),
				Status: events.OK, FailedTries: 1, FailedOutput: "connection refused",
			}
			if err := b.Publish(&retried); err != nil {
				t.Fatal(err)
			}
			return testutil.ToFloat64(a.metrics.warnings.WithLabelValues("warning")) == 1
		})
	})
}

// failOnce lets a node fail until that has caused a round, and then recover.
func failOnce(a *runningArbiter, p *standIn, c events.Check) {
	a.t.Helper()
	dismissed := func() (n uint64) {
		_ = a.do(a.t.Context(), func() { n = round.Tally(a.state).Dismissed })
		return n
	}
	before := dismissed()
	p.see(c, events.Fail)
	var sent time.Time
	testkit.Eventually(a.t, "the round is dismissed", func() bool {
		if time.Since(sent) > 3*time.Second { // A result that has waited too long is no vote.
			sent = time.Now()
			p.publish(c, "")
		}
		return dismissed() > before && a.view(c).Round == ""
	})
	p.see(c, events.OK)
	p.publish(c, "")
}
