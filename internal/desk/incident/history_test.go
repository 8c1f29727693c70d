package incident

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Each time counts once: a day replaces its hours. What reaches this node's copy of the log late is still read.
func TestHistory(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, c, now := faketime.Member(t).Bus(0), events.Check{Host: "www", Test: "https"}, time.Now()
		cat := events.Catalog{
			Checks: map[events.Check]events.Definition{c: {}},
			Pages:  []events.StatusPage{{Name: "shop", Components: []events.Component{{Name: "Web", Checks: []string{"www"}}}}},
		}
		put := func(p events.Period, daysAgo int, up time.Duration) {
			t.Helper()
			from := now.UTC().Truncate(day).AddDate(0, 0, -daysAgo)
			one := events.Summary{Period: p, Check: c, From: from, Up: events.Millis(up)}
			if err := b.PutSummaries(t.Context(), events.Summaries{Period: p, Part: events.SummaryPart(c), From: from, Checks: []events.Summary{one}}); err != nil {
				t.Fatal(err)
			}
		}
		var h History
		want := func(later, up time.Duration) {
			t.Helper()
			f := customer.Facts{Catalog: cat, Now: now.Add(later)}
			err := h.Read(t.Context(), b, &f)
			all := f.Summaries
			for _, s := range all[c] {
				up -= s.Up.Duration()
			}
			if err != nil || up != 0 {
				t.Errorf("after %v, %v are missing: %+v (%v)", later, up, all[c], err)
			}
		}
		put(events.Day, 30, 20*time.Hour)
		want(0, 20*time.Hour)
		want(time.Hour, 20*time.Hour)
		put(events.Hour, 1, time.Hour) // By its time in the log, it was stored before the last reading.
		want(2*time.Hour, 21*time.Hour)
		put(events.Day, 1, 3*time.Hour)
		want(3*time.Hour, 23*time.Hour)
	})
}
