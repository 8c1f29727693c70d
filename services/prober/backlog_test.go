package prober

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/admit"
)

// While notifications are behind, the frequent checks that have failed lately run in every third interval, and not all in the same one.
func TestJobsGiveWayToABacklog(t *testing.T) {
	t.Parallel()
	const checks = 300
	for name, c := range map[string]struct {
		behind   bool
		interval time.Duration
		statuses []events.Status
		runs     int // of each check, in three intervals
	}{
		"down":         {true, time.Minute, []events.Status{events.Fail}, 1},
		"recovered":    {true, time.Minute, []events.Status{events.Timeout, events.OK}, 1},
		"healthy":      {true, time.Minute, []events.Status{events.OK, events.Unknown}, 3},
		"a rare check": {true, 5 * time.Minute, []events.Status{events.Fail}, 3},
		"no backlog":   {false, time.Minute, []events.Status{events.Fail}, 3},
	} {
		p := &Prober{o: Options{HasBacklog: func() bool { return c.behind }}, recent: newRecentIDs(), looking: true}
		p.queue = admit.New(admit.Limits{Room: 1 << 30}) // It has no slots, so all jobs wait.
		for turn := range 3 {
			before := p.queue.Waiting()
			for i := range checks {
				check := events.Check{Host: fmt.Sprintf("host-%d.example.com", i), Test: "ssh"}
				p.last.recordRequest(check, c.interval, time.Now())
				for _, s := range c.statuses {
					p.last.recordStatus(check, s)
				}
				due := time.Unix(1_800_000_000, 0).Add(time.Duration(turn) * c.interval)
				p.handleJob(t.Context(), events.Job{ID: events.JobID(check, "fra", due), Due: due, Interval: events.Millis(c.interval), Run: events.Run{Check: check}})
			}
			if p.queue.Waiting()-before < checks/5 {
				t.Errorf("%s: only %d jobs in interval %d", name, p.queue.Waiting()-before, turn)
			}
		}
		if got := p.queue.Waiting(); got != c.runs*checks {
			t.Errorf("%s: %d jobs, want %d", name, got, c.runs*checks)
		}
	}
	if givesWay(&events.Job{Interval: events.Millis(time.Minute)}, time.Hour) || givesWay(&events.Job{Interval: events.Millis(time.Minute), Due: time.Unix(60, 0)}, time.Hour) {
		t.Error("a check that failed an hour ago gives way")
	}
}
