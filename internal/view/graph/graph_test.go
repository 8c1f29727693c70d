package graph

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var noon = time.Date(2026, 3, 10, 12, 30, 0, 0, time.UTC)

// lastRun returns the past of a check whose only run was just now.
func lastRun(took time.Duration, perf ...events.Perf) *Past {
	run := board.Measured{Node: "fra", At: noon.Add(-time.Second), Up: true, Response: events.Millis(took), Perf: perf}
	return &Past{Period: Periods[0], Now: noon, Interval: time.Minute, Runs: []board.Measured{run}}
}

func axis(p Plot) string {
	var all []string
	for _, m := range p.Ticks {
		all = append(all, m.Text)
	}
	return strings.TrimSpace(strings.Join(all, " ") + " " + p.Unit)
}

// An axis has few labels, all of them round, in a unit that is easy to read.
func TestAxes(t *testing.T) {
	for took, want := range map[time.Duration]string{
		0: "0 1 ms", 38 * time.Millisecond: "0 10 20 30 40 ms", 1001 * time.Millisecond: "0 250 500 750 1000 1250 ms", 9 * time.Second: "0 2 4 6 8 10 s",
	} {
		if got := axis(lastRun(took).ResponseTimes()); got != want {
			t.Errorf("%v: %s, want %s", took, got, want)
		}
	}
	for want, v := range map[string]events.Perf{
		"-10 -5 0":       {Value: -8},
		"0 2 4 6 GB":     {Value: 5 << 30, Unit: "B"},
		"0 20 40 60 min": {Value: 41 * 60, Unit: "s"},
		"0 1M 2M 3M":     {Value: 2.9e6, Unit: "c"},
		"0 50 100 %":     {Value: 20, Unit: "%", Warn: "90"},
		"0 1 2 3":        {Value: 3, Crit: "1000"}, // It would flatten the curve.
	} {
		if got := strings.Replace(axis(lastRun(0, v).Values()[0]), "1000k", "1M", 1); got != want {
			t.Errorf("%+v: %s, want %s", v, got, want)
		}
	}
}

func TestThresholds(t *testing.T) {
	for _, c := range []struct {
		value            float64
		warn, crit, rule string
		want             string
	}{
		{5, "", "", "", " "},
		{5, "nonsense", "9:1", "", " "},
		{10, "10", "20", "", "ok Fails above 20 · Warning above 10"},
		{21, "10", "20", "", "fail Fails above 20 · Warning above 10"},
		{9, "10:", "~:20", "", "warning Fails above 20 · Warning below 10"},
		{3, "", "5:8", "", "fail Fails above 8 · Fails below 5"},
		{6, "", "@5:8", "", "fail Fails from 5 · Fails up to 8"},
		{9, "", "@5:8", "", "ok Fails from 5 · Fails up to 8"},
		{15, "20", "10", "", "warning Fails below 10 · Warning below 20"},
		{100, "", "", "$.queue < 100", "fail Fails from 100"},
		{100, "", "", "$.queue <= 100", "ok Fails above 100"},
		{0, "", "", "$.queue > 0", "fail Fails up to 0"},
		{100, "", "", "$.queues < 100", " "},
	} {
		past := lastRun(0, events.Perf{Label: "$.queue", Value: c.value, Warn: c.warn, Crit: c.crit})
		past.Steps = []board.WebStep{{Conditions: []board.WebCondition{{Rule: c.rule}}}}
		p := past.Values()[0]
		if got := string(p.Status) + " " + p.Rules; got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// A line has a gap where an hour is missing. Outages are shaded as far as they are in the period, however short they were.
func TestDay(t *testing.T) {
	p := &Past{Period: Choose("", youngHours), Now: noon, Interval: time.Minute, Nodes: []string{"ams", "fra"}, Outages: []board.Span{
		{Opened: noon.Add(-time.Second)},
		{Opened: noon.Add(-30 * time.Hour), Closed: noon.Add(-18 * time.Hour)},
		{Opened: noon.Add(-50 * time.Hour), Closed: noon.Add(-49 * time.Hour)},
	}}
	for _, ago := range []int{40, 3, 2, 0} {
		p.Hours = append(p.Hours, events.Summary{
			Period: events.Hour, From: noon.Truncate(time.Hour).Add(-time.Duration(ago) * time.Hour),
			Nodes:  []events.NodeSummary{{Node: "fra", Up: 1, P50: events.Millis(time.Duration(ago+1) * time.Millisecond)}},
			Values: []events.ValueSummary{{Label: "load", Min: 1, Mean: 2, Max: float64(3 + ago)}},
		})
	}
	times := p.ResponseTimes()
	if l := times.Lines[0]; l.Path != "M875.0 0h.1L916.7 250M989.6 750h.1" || l.Class != "node2" || times.Words != "Response times: fra 1 ms to 4 ms, now 1 ms" {
		t.Errorf("%+v: %s", l, times.Words)
	}
	if got := fmt.Sprint(times.Outages); got != "[{ 99.6% 0.4% Down for 1 s {97.0% 1 s }} { 0.0% 25.0% Down for 12 h {12.5% 12 h }}]" {
		t.Error(got)
	}
	if v := p.Values(); len(v) != 1 || v[0].Words != "load: 1 to 6" || strings.Count(v[0].Band, "z") != 2 {
		t.Errorf("%+v", v)
	}
}

// Whatever a plugin prints, a graph has finite coordinates and few labels.
func FuzzValues(f *testing.F) {
	f.Add(1e100, -1e-300, "s", "@~:1e99", "NaN")
	f.Add(0.0, 5e-324, "B", "@1:", "-5:5")
	f.Fuzz(func(t *testing.T, a, b float64, unit, warn, crit string) {
		if math.IsNaN(a) || math.IsNaN(b) {
			return
		}
		p := lastRun(0, events.Perf{Value: a, Unit: unit, Warn: warn, Crit: crit})
		p.Runs = append(p.Runs, lastRun(0, events.Perf{Value: b, Unit: unit, Warn: warn, Crit: crit}).Runs...)
		for _, plot := range p.Values() {
			drawn := plot.Lines[0].Path + plot.Band
			for _, m := range append(plot.Ticks, plot.Limits...) {
				drawn += m.At
			}
			if strings.Contains(drawn, "NaN") || strings.Contains(drawn, "Inf") || len(plot.Ticks) > 7 {
				t.Fatalf("%+v", plot)
			}
		}
	})
}
