package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// While a node fails most of its checks, the overview has one line instead of their partial outages and rounds. The API keeps those.
func TestOverviewHasOneLineForAnOutlier(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		checks := []events.Check{shop, mail, db, www, gateway, {Host: "printer", Test: "ping"}}
		s.configure(checks...)
		s.until("/", `data-host="printer"`)
		s.present("fra", nil)
		s.present("nyc", nil)
		for _, c := range checks {
			s.result(c, "fra", events.Fail, "FAIL no route")
			s.result(c, "nyc", events.OK, "OK")
		}
		now := time.Now()
		votes := []events.NodeVote{
			{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Time: now}, {Node: "nyc", Site: "nyc", Vote: events.Up, Status: events.OK, Time: now},
		}
		_, err := s.bus.PutFinding(t.Context(), events.Finding{Kind: events.FindingPartial, Check: shop, Since: now, Noted: now, Votes: votes}, 0)
		must(t, err)
		must(t, s.bus.PutRound(t.Context(), events.Round{
			ID: "alone", Check: shop, Verdict: events.Dismissed, Started: now, Ended: now, Agree: 2, Able: 2, Reason: "only fra failed", By: "fra", Votes: votes,
		}))
		s.until("/api/overview", `"alone"`, `"noted"`)
		page := s.until("/", `data-outlier="fra"`, ">6 checks</a>")
		if strings.Contains(page, "data-partial") || strings.Contains(page, "data-round") {
			t.Error("the overview lists fra's failures")
		}

		for _, c := range checks[3:] {
			s.result(c, "fra", events.OK, "OK")
		}
		if strings.Contains(s.until("/", "data-partial", "data-round"), "data-outlier") {
			t.Error("fra passes half of its checks, and still has its line")
		}

		for _, c := range checks {
			s.result(c, "fra", events.Unknown, "UNKNOWN no resolver answers")
		}
		s.until("/", "can’t run most of its checks", "no resolver answers")
	})
}
