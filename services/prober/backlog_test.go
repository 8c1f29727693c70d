package prober

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/admit"
)

// While notifications are behind, the frequent checks that have failed lately run in every second interval, and not all in the same one.
func TestJobsGiveWayToABacklog(t *testing.T) {
	t.Parallel()
	down := []events.Status{events.Fail}
	for name, c := range map[string]struct {
		behind          bool
		checks          int
		interval, apart time.Duration
		statuses        []events.Status
		runs            int // of each check, for two jobs
	}{
		"down":         {true, manyChecks, time.Minute, time.Minute, down, 1},
		"recovered":    {true, manyChecks, time.Minute, time.Minute, []events.Status{events.Timeout, events.OK}, 1},
		"healthy":      {true, manyChecks, time.Minute, time.Minute, []events.Status{events.OK, events.Unknown}, 2},
		"a rare check": {true, manyChecks, 5 * time.Minute, 5 * time.Minute, down, 2},
		"extra jobs":   {true, manyChecks, time.Minute, 25 * time.Second, down, 2},
		"few checks":   {true, manyChecks - 1, time.Minute, time.Minute, down, 2},
		"no backlog":   {false, manyChecks, time.Minute, time.Minute, down, 2},
	} {
		p := &Prober{o: Options{HasBacklog: func() bool { return c.behind }}, recent: newRecentIDs(), looking: true}
		runs := 0
		for turn := range 3 {
			p.queue = admit.New(admit.Limits{Room: 1 << 30}) // It has no slots, so all jobs wait.
			for i := range c.checks {
				check := events.Check{Host: fmt.Sprintf("host-%d.example.com", i), Test: "ssh"}
				due := time.Unix(1_800_000_000, 0).Add(time.Duration(turn) * c.apart)
				p.handleJob(t.Context(), events.Job{ID: events.JobID(check, "fra", due), Due: due, Interval: events.Millis(c.interval), Check: check})
				for _, s := range c.statuses {
					p.last.recordStatus(check, s)
				}
			}
			if p.queue.Waiting() < c.checks/3 {
				t.Errorf("%s: only %d jobs in interval %d", name, p.queue.Waiting(), turn)
			}
			if turn > 0 {
				runs += p.queue.Waiting()
			}
		}
		if runs != c.runs*c.checks {
			t.Errorf("%s: %d jobs, want %d", name, runs, c.runs*c.checks)
		}
	}
}

func TestThreeNodesTakeTurnsInABacklog(t *testing.T) {
	t.Parallel()
	start, check := time.Unix(1_800_000_007, 0), events.Check{Host: "host-0.example.com", Test: "ssh"}
	var nodes [3]lastVotes
	for n := range nodes {
		for i := range manyChecks {
			nodes[n].recordRequest(events.Check{Host: fmt.Sprintf("host-%d.example.com", i), Test: "ssh"}, time.Minute, start)
		}
		nodes[n].recordStatus(check, events.Fail)
	}
	skips := func(i int, now time.Time) bool {
		job := events.Job{Due: start.Add(time.Duration(i) * 20 * time.Second), Interval: events.Millis(time.Minute), Check: check}
		return nodes[i%3].givesWay(&job, now)
	}
	before := false
	for i := range 12 {
		skipped := skips(i, time.Now())
		if i > 3 && skipped == before {
			t.Errorf("jobs %d and %d: both left out or both run", i-1, i)
		}
		before = skipped
	}
	if later := time.Now().Add(time.Hour); skips(12, later) || skips(13, later) {
		t.Error("a check that failed an hour ago gives way")
	}
}
