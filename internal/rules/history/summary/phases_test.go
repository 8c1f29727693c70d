package summary

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A summary has the host's time, not that of a busy node. The phases are means of the successful runs, and a day weighs its hours by their runs.
func TestResponseTimesAndPhases(t *testing.T) {
	const ms = events.Millis(time.Millisecond)
	hour := func(n int, results ...events.Result) events.Summary {
		b := bookOf(valuesFrom.Add(time.Duration(n)*time.Hour), 1)
		for _, r := range results {
			r.Check, r.Node = valued, "fra"
			b.AddResult(&r)
		}
		s, _ := b.Summary(valued, "fra")
		if err := s.Validate(); err != nil {
			t.Fatal(err)
		}
		return s
	}
	run := func(status events.Status, connect events.Millis) events.Result {
		return events.Result{Status: status, Elapsed: 819 * ms, Response: connect + 4*ms, Probe: &events.Probe{Connect: connect, Answer: 4 * ms}}
	}
	first := hour(0, run(events.OK, 6*ms), run(events.Warning, 10*ms), run(events.Fail, 5000*ms))
	if n := first.Nodes[0]; n.Min != 10*ms || n.Max != 14*ms {
		t.Errorf("response times from %v to %v: want 10 to 14 ms", n.Min, n.Max)
	}
	other := hour(1, events.Result{Status: events.OK, Elapsed: 30 * ms})
	if other.Nodes[0].Max != 30*ms || other.Phases != (events.PhaseSummary{}) {
		t.Errorf("another plugin: %+v: want the time of its run, and no phases", other)
	}
	day := NewDay(valuesFrom)
	for _, h := range []events.Summary{first, other, hour(2, run(events.OK, 20*ms)), first} {
		day.Add(h)
	}
	want := events.PhaseSummary{Count: 3, Connect: 12 * ms, Answer: 4 * ms}
	if got, _ := day.Summary(valued, "fra"); got.Phases != want {
		t.Errorf("the day has the phases %+v: want %+v", got.Phases, want)
	}
}
