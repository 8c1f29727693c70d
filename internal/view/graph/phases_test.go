package graph

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The phases lie on top of each other, and the legend has each one's own time. Failed runs and phases that no run had are left out.
func TestPhases(t *testing.T) {
	const ms = events.Millis(time.Millisecond)
	run := func(ago time.Duration, up bool, connect events.Millis) board.Measured {
		return board.Measured{At: noon.Add(-ago), Up: up, Probe: &events.Probe{Connect: connect, Answer: 10 * ms}}
	}
	hour := func(ago time.Duration, s events.PhaseSummary) events.Summary {
		return events.Summary{Period: events.Hour, From: noon.Add(-ago).Truncate(time.Hour), Phases: s}
	}
	p := &Past{Period: Periods[0], Now: noon, Interval: 6 * time.Minute, Runs: []board.Measured{
		run(12*time.Minute, true, 5*ms), run(12*time.Minute, true, 15*ms), run(6*time.Minute, true, 20*ms), run(0, false, 5000*ms), {At: noon, Up: true},
	}, Hours: []events.Summary{hour(2*time.Hour, events.PhaseSummary{Count: 9, Name: 2 * ms, TLS: 7 * ms}), hour(time.Hour, events.PhaseSummary{})}}

	plot := p.Phases()
	if want := "Phases: connection 10 ms to 20 ms, now 20 ms; answer 10 ms to 10 ms, now 10 ms"; plot.Words != want || axis(plot) != "0 10 20 30 ms" {
		t.Fatalf("%q on the axis %q: want %q up to 30 ms", plot.Words, axis(plot), want)
	}
	if got, want := plot.Lines[1].Area, "M 800.0 333 900.0 0 900.0 333 800.0 667z"; got != want || plot.Band != "" {
		t.Errorf("the answer has the area %q: want %q, and no band", got, want)
	}
	p.Period = Periods[1]
	if got := p.Phases().Words; !strings.HasPrefix(got, "Phases: name 2 ms to 2 ms, now 2 ms; TLS 7 ms to 7 ms") {
		t.Errorf("of the hours: %q", got)
	}
	if got := lastRun(time.Second).Phases(); len(got.Lines) > 0 {
		t.Errorf("a plugin without phases has %+v", got.Lines)
	}
}
