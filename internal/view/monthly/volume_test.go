package monthly_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A month of many checks and outages is read in seconds, from the daily summaries and from the totals, which say the same.
func TestLargeMonth(t *testing.T) {
	checks := testkit.Volume(5000, 100)
	outages := checks / 5
	b := bustest.New(t, 1).Bus(0)
	ctx, stop := context.WithTimeout(t.Context(), 10*time.Minute)
	defer stop()
	month := report.LastMonths(time.Now(), 2)[1]
	from, to, err := events.MonthBounds(month)
	if err != nil {
		t.Fatal(err)
	}
	now := to.AddDate(0, 0, 2) // By the real date, the month's first day may be older than the log keeps it.
	cat := events.Catalog{Checks: map[events.Check]events.Definition{}}
	parts, random := map[int][]events.Summary{}, rand.New(rand.NewPCG(1, 2))
	for i := range checks {
		c := events.Check{Host: fmt.Sprintf("www%d.example.com", i), Test: "https"}
		cat.Checks[c] = events.Definition{Check: c, Target: 99.9}
		s := events.Summary{Period: events.Day, Check: c}
		for _, n := range []string{"fra", "nyc", "sgp"} {
			fast := events.Millis(time.Duration(random.IntN(1e8)))
			s.Nodes = append(s.Nodes, events.NodeSummary{Node: n, Up: 1440 - i%7, Down: i % 7, Min: fast, P50: 2 * fast, P95: 3 * fast, Max: 4 * fast})
		}
		parts[events.SummaryPart(c)] = append(parts[events.SummaryPart(c)], s)
	}
	for day := from; day.Before(to); day = day.AddDate(0, 0, 1) {
		for part, all := range parts {
			for i := range all {
				down := events.Millis(random.IntN(60_000)) * events.Millis(time.Millisecond)
				all[i].From, all[i].Up, all[i].Down = day, events.Millis(24*time.Hour)-down, down
			}
			if err := b.PutSummaries(ctx, events.Summaries{Period: events.Day, Part: part, From: day, Checks: all}); err != nil {
				t.Fatal(err)
			}
		}
	}
	for i := range outages {
		c := events.Check{Host: fmt.Sprintf("www%d.example.com", i), Test: "https"}
		opened := from.Add(time.Duration(random.Int64N(int64(28 * 24 * time.Hour))))
		o := events.Outage{
			Outage: events.OutageID(c, "r"), Event: events.Opened, Check: c, Time: opened, Opened: opened, Agree: 1, Able: 3, Round: "r", By: "fra",
			Votes: []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Output: "FAIL connection refused"}},
		}
		o.ID = events.EventID(o.Outage, o.Event)
		seq, err := b.Propose(ctx, o, 0)
		if err != nil {
			t.Fatal(err)
		}
		o.Event, o.ID, o.Time = events.Closed, events.EventID(o.Outage, events.Closed), opened.Add(time.Duration(random.Int64N(int64(time.Hour))))
		o.Votes = []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Up, Status: events.OK, Output: "OK"}}
		if _, err := b.Propose(ctx, o, seq); err != nil {
			t.Fatal(err)
		}
	}
	read := func() (report.Report, time.Duration) {
		t.Helper()
		began := time.Now()
		l, err := monthly.Read(ctx, monthly.On(b), cat, month, now)
		if err != nil {
			t.Fatal(err)
		}
		return l.Report(cat, report.Selection{}), time.Since(began)
	}
	first, took := read()
	if len(first.Checks) != checks || len(first.Outages) != outages {
		t.Fatalf("%d checks and %d outages, want %d and %d", len(first.Checks), len(first.Outages), checks, outages)
	}
	if stored, err := monthly.Store(ctx, monthly.On(b), cat, month, "fra", now, true); err != nil || !stored {
		t.Fatalf("stored: %v, %v", stored, err)
	}
	second, again := read()
	if first.Text() != second.Text() {
		t.Error("the report from the totals differs")
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	info, err := b.JetStream().Stream(ctx, events.StreamRecords)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d checks, %d outages: read in %v from the summaries, in %v from the totals, which take %d bytes; %d MB of memory in all",
		checks, outages, took, again, info.CachedInfo().State.Bytes, m.Sys>>20)
}
