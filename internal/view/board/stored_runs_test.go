package board

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The chart of the last hour shows the time of its oldest run only if there were older ones.
func TestStoredSince(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 12, 40, 0, 0, time.UTC)
	from := now.Add(-time.Hour)
	runsSince := func(minute int) (runs []Measured) { // of two nodes, every minute
		for at := from.Add(time.Duration(minute) * time.Minute); at.Before(now); at = at.Add(time.Minute) {
			runs = append(runs, Measured{Node: "fra", At: at}, Measured{Node: "nyc", At: at.Add(time.Second)})
		}
		return runs
	}
	hour := func(start, results int) events.Summary {
		return events.Summary{
			Period: events.Hour, From: now.Truncate(24 * time.Hour).Add(time.Duration(start) * time.Hour),
			Nodes: []events.NodeSummary{{Node: "fra", Up: results}, {Node: "nyc", Up: results - 1, None: 1}},
		}
	}
	for name, c := range map[string]struct {
		runs  []Measured
		hours []events.Summary
		shown bool
	}{
		"all are stored":                               {runsSince(0), []events.Summary{hour(10, 60), hour(11, 60)}, false},
		"none is stored":                               {nil, []events.Summary{hour(11, 60)}, false},
		"new in this hour":                             {runsSince(30), nil, false},
		"new in the last hour":                         {runsSince(10), []events.Summary{hour(11, 10)}, false},
		"new, one run was stored an hour later":        {runsSince(10), []events.Summary{hour(11, 11)}, false},
		"lost in the last hour":                        {runsSince(10), []events.Summary{hour(10, 60), hour(11, 60)}, true},
		"lost in this hour":                            {runsSince(30), []events.Summary{hour(11, 60)}, true},
		"lost, and the last hour isn't summarized yet": {runsSince(30), []events.Summary{hour(10, 60)}, true},
		"back after a day":                             {runsSince(30), []events.Summary{hour(-12, 60)}, false},
	} {
		var want time.Time
		if c.shown {
			want = c.runs[0].At
		}
		if got := StoredSince(c.runs, c.hours, time.Minute, from); !got.Equal(want) {
			t.Errorf("%s: %v, want %v", name, got, want)
		}
	}
}
