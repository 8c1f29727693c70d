package evidence

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An old result of a rare check doesn't prove that another check wasn't run since then.
func TestResultsBeginWithThoseOfTheCheck(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		g := gathering{Evidence: &why.Evidence{}}
		g.bus = faketime.Member(t).Bus(0)
		g.Check = events.Check{Host: "www.example.com", Test: "http"}
		g.Definition = &events.Definition{}
		g.At = time.Now().Add(-time.Minute)
		if err := g.bus.Publish(&events.Result{ID: "r", Node: "n0", Site: "n0", Check: g.Check, Status: events.OK, Started: time.Now()}); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the results begin after the time in question", func() bool {
			return g.resultsBegin(t.Context(), g.At.Add(-time.Hour)).After(g.At)
		})
	})
}
