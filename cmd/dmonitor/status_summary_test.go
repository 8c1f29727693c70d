package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// failedByFra returns the facts if fra alone fails so many checks, half of them for a long time, and nyc alone fails one more. last is the last
// part of the arbiter's answer.
func failedByFra(checks int, last *events.States) (f view.Facts) {
	s := events.States{Present: []events.Presence{{Node: "fra", Site: "fra", Plugins: []string{"ssh"}}, {Node: "nyc", Site: "nyc", Plugins: []string{"ssh"}}}}
	describe := func(host, fails, passes string) events.DescribedCheck {
		return events.DescribedCheck{
			Host: host, Test: "ssh", Plugin: "ssh", Agree: 2, Interval: events.Millis(time.Hour),
			Votes: []events.NodeVote{
				{Node: fails, Site: fails, Vote: events.Down, Status: events.Fail, Output: "FAIL no route", Time: time.Now()},
				{Node: passes, Site: passes, Vote: events.Up, Status: events.OK, Time: time.Now()},
			},
		}
	}
	for i := range checks {
		d := describe(fmt.Sprint("host", i), "fra", "nyc")
		s.Described = append(s.Described, d)
		if i%2 == 0 {
			f.Findings = append(f.Findings, events.Finding{Kind: events.FindingPartial, Check: d.Check, Since: time.Now(), Votes: d.Votes})
		}
	}
	s.Described = append(s.Described, describe("www", "nyc", "fra"))
	s.Add(last)
	f.Known = view.KnownFrom(&s)
	return f
}

// A node that reaches nothing has one line, so that another node's failure is seen. The data for --json keeps all checks.
func TestStatusHasOneLineForAnOutlier(t *testing.T) {
	fra := events.Outlier{Node: "fra", Checks: 20_000, Example: events.Check{Host: "host0", Test: "ssh"}, Output: "FAIL no route"}
	s := judged(failedByFra(20_000, &events.States{Outliers: []events.Outlier{fra}}))
	got, _, _ := strings.Cut(screen(s), "\n\n")
	const want = `20001 suspected, 0 OK; 2 of 2 nodes up
  ONE NODE  fra fails most of its checks, while other nodes pass them  (20000 checks, such as host0/ssh: no route)
  SUSPECTED  www/ssh  nyc: FAIL no route`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if len(s.Suspected) != 20_001 || len(s.Partial) != 10_000 {
		t.Errorf("%d suspected checks and %d partial outages are left", len(s.Suspected), len(s.Partial))
	}
}

// The checks of a node that abstains are OK, so only the arbiter knows of them.
func TestStatusNamesANodeThatAbstains(t *testing.T) {
	fra := events.Outlier{Node: "fra", Checks: 100, Example: events.Check{Host: "www", Test: "http"}, Output: "UNKNOWN no resolver answers", Abstains: true}
	out := screen(judged(failedByFra(0, &events.States{Outliers: []events.Outlier{fra}})))
	if !strings.Contains(out, "ONE NODE  fra can't run most of its checks, while other nodes pass them  (100 checks, such as www/http: ") {
		t.Error(out)
	}
}
