package dashboard

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Each period shows the response times and the values of its own source. A plugin's labels stay text.
func TestGraphsOfEachPeriod(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, c, at := newStage(t, Options{}), events.Check{Host: "db", Test: "load"}, time.Now().UTC()
		s.configure(c)
		store := func(p events.Period, ago time.Duration, n float64) {
			took, from := events.Millis(time.Duration(n)*time.Millisecond), at.Add(-ago).Truncate(p.Length())
			must(t, s.bus.PutSummaries(t.Context(), events.Summaries{Period: p, Part: events.SummaryPart(c), From: from, Checks: []events.Summary{{
				Period: p, Check: c, From: from, Up: events.Millis(time.Hour), By: "fra",
				Nodes:  []events.NodeSummary{{Node: "fra", Up: 1, Min: took, P50: took, P95: took, Max: took, Slots: []int{70}, Counts: []int{1}}},
				Values: []events.ValueSummary{{Label: nasty, Warn: "50", Count: 1, Min: n, Mean: n, Max: n}},
			}}}))
		}
		store(events.Day, 30*24*time.Hour, 90)
		store(events.Hour, 3*24*time.Hour, 70)
		store(events.Hour, 2*time.Hour, 24)
		s.until("/check/db/load", "Configuration")
		must(t, s.bus.Publish(&events.Result{
			ID: events.JobID(c, "fra", at), Node: "fra", Site: "fra", Check: c, Status: events.OK, Started: at, Elapsed: events.Millis(time.Millisecond),
			Perf: []events.Perf{{Label: nasty, Value: 10, Warn: "50"}},
		}))
		s.open(c, "no route")
		for period, want := range map[string][]string{
			"1h":  {"fra 1 ms to 1 ms", ": 10 to 10, now 10", "= 10, warning 50"},
			"24h": {"fra 24 ms to 24 ms", ": 24 to 24, now 10"},
			"7d":  {"fra 24 ms to 70 ms", ": 24 to 70, now 10"},
			"90d": {"fra 24 ms to 90 ms", ": 24 to 90, now 10"}, // The last days are the sums of their hours.
		} {
			body := s.until("/check/db/load?period="+period, append(want, "Warning above 50", `class="shade"`)...)
			if strings.Contains(body, "<script>alert") || strings.Contains(body, " style=") {
				t.Errorf("%s: the page has a plugin's markup, or an inline style", period)
			}
		}
	})
}
