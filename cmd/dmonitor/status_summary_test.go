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
			Definition: events.Definition{Run: events.Run{Check: events.Check{Host: host, Test: "ssh"}, Plugin: "ssh"}, Agree: 2, Interval: events.Millis(time.Hour)},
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
	s := judged(failedByFra(20_000, &events.States{}))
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

// A node may run only a few of the checks. The arbiter says how many it passes, because the command gets none that are OK.
func TestStatusJudgesANodeByItsOwnChecks(t *testing.T) {
	for name, c := range map[string]struct {
		passing map[string]int
		want    bool
	}{
		"fra runs few checks":         {map[string]int{"fra": 1, "nyc": 110}, true},
		"fra runs all checks":         {map[string]int{"fra": 101, "nyc": 110}, false},
		"an older arbiter is unclear": {nil, false},
	} {
		out := screen(judged(failedByFra(10, &events.States{Others: map[events.CheckState]int{events.StateOK: 100}, Passing: c.passing})))
		if strings.Contains(out, "fails most") != c.want {
			t.Errorf("%s:\n%s", name, out)
		}
	}
}
