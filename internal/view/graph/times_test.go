package graph

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The labels are round times of the zone, even if that is half an hour off.
func TestClockTimes(t *testing.T) {
	now := noon.Add(5 * time.Minute).In(time.FixedZone("IST", 19800))
	for period, want := range map[string]string{
		"1h":  "[{16.7% 17:15 minor} {41.7% 17:30 } {66.7% 17:45 minor} {91.7% 18:00 }]",
		"24h": "[{24.7% 00:00 } {49.7% 06:00 minor} {74.7% 12:00 } {99.7% 18:00 minor}]",
		"7d":  "[{3.5% 4 Mar minor} {17.8% 5 Mar } {32.1% 6 Mar minor} {46.4% 7 Mar } {60.7% 8 Mar minor} {75.0% 9 Mar } {89.2% 10 Mar minor}]",
	} {
		p := Past{Period: Choose(period, 0), Now: now}
		if got := fmt.Sprint(p.times()); got != want {
			t.Errorf("%s: %s, want %s", period, got, want)
		}
	}
}

func TestNoCurveIsDrawnTwice(t *testing.T) {
	const ms = events.Millis(time.Millisecond)
	took := events.Perf{Label: "time", Value: 0.03, Unit: "s"}
	connect := events.Perf{Label: "connect", Value: 0.01, Unit: "s"}
	web := &events.Probe{Connect: 10 * ms, Answer: 20 * ms}
	for name, c := range map[string]struct {
		probe *events.Probe
		perf  []events.Perf
		want  string // thresholds of the response time, the readout of phases, and values
	}{
		"a web check":         {web, []events.Perf{took, connect, {Label: "queue"}}, "[3599:10 3599:20 queue]"},
		"a phase with limits": {web, []events.Perf{{Label: "connect", Unit: "s", Warn: "1"}}, "[3599:10 3599:20 connect]"},
		"a ping":              {&events.Probe{Connect: 30 * ms}, []events.Perf{{Label: "rta", Value: 30, Unit: "ms", Warn: "100"}}, "[Warning above 100 ms]"},
		"another plugin":      {nil, []events.Perf{took, connect}, "[connect]"},
		"a backup's time":     {nil, []events.Perf{{Label: "time", Value: 600, Unit: "s"}}, "[time]"},
	} {
		p := lastRun(30*time.Millisecond, c.perf...)
		p.Runs[0].Probe = c.probe
		var got []string
		for _, l := range p.ResponseTimes().Limits {
			got = append(got, l.Text)
		}
		for _, l := range p.Phases().Lines {
			got = append(got, l.Readings)
		}
		for _, v := range p.Values() {
			got = append(got, v.Title)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: %v, want %s", name, got, c.want)
		}
	}
}
