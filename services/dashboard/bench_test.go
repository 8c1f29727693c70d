package dashboard

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// BenchmarkPages requests every page of a dashboard with 100,000 checks on three nodes. Its board is filled directly; the outages of 1,000
// checks, 20 silences and the summaries of a day are on a real bus. slowest-ms is the slowest request, which is usually the first.
func BenchmarkPages(b *testing.B) {
	d, outage := large(b, 20_000)
	for _, page := range []string{
		"/", "/?by=host&page=500", "/?find=@group7", "/?find=host19+down", "/?find=nowhere", "/api/overview",
		"/host/host100.example.com", "/check/host100.example.com/http",
		"/why/host100.example.com/http", "/outage/" + outage, "/outages", "/silences", "/oncall", "/reports", "/audit", "/nodes", "/notices", "/add",
	} {
		b.Run(page, func(b *testing.B) {
			var slowest time.Duration
			var size int
			for b.Loop() {
				w, began := httptest.NewRecorder(), time.Now()
				if d.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://localhost"+page, nil)); w.Code != http.StatusOK {
					b.Fatalf("%d: %s", w.Code, w.Body)
				}
				slowest, size = max(slowest, time.Since(began)), w.Body.Len()
			}
			b.ReportMetric(float64(slowest.Milliseconds()), "slowest-ms")
			b.ReportMetric(float64(size)/1000, "kB/page")
		})
	}
}

// large returns a dashboard with five checks for each host, and the id of an outage.
func large(b *testing.B, hosts int) (d *Dashboard, outage string) {
	b.Helper()
	check := func(_ any, err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	d, err := New(Options{Bus: bustest.New(b, 1).Bus(0), Node: "fra", Log: zerolog.Nop()})
	check(d, err)
	b.Cleanup(func() { close(d.over) })
	at, ctx, all, nodes, tests := time.Now(), context.Background(), board.New(), []string{"fra", "nyc", "sgp"}, []string{"http", "imap", "ping", "smtp", "ssh"}
	c, days := events.Contribution{Node: "fra"}, map[int][]events.Summary{}
	yesterday := at.UTC().Truncate(events.Day.Length()).Add(-events.Day.Length())
	const note = "The Shop\nRestart the service, and call the people of the database if that doesn't help within minutes."
	for i := range hosts {
		host := fmt.Sprintf("host%d.example.com", i)
		c.Hosts = append(c.Hosts, events.HostFile{Host: host, Groups: []string{fmt.Sprint("group", i%50)}})
		for _, test := range tests {
			run := events.Run{Host: host, Test: test, Plugin: test, Timeout: events.Millis(time.Second)}
			c.Checks = append(c.Checks, events.Definition{Run: run, Interval: events.Millis(time.Hour), Agree: 2, Edited: at, Note: note})
			part := events.SummaryPart(run.Check)
			days[part] = append(days[part], events.Summary{Period: events.Day, Check: run.Check, From: yesterday, By: "fra", Up: events.Millis(events.Day.Length())})
		}
	}
	all.Catalog(events.Merge([]events.Contribution{c}))
	for part, some := range days {
		check(nil, d.bus.PutSummaries(ctx, events.Summaries{Period: events.Day, Part: part, From: yesterday, Checks: some}))
	}
	for i := range 20 {
		s := events.Silence{ID: fmt.Sprint("s", i), Pattern: fmt.Sprintf("host%d7*/ssh", i), From: at, Until: at.Add(time.Hour), By: "ann"}
		all.Silence(s)
		check(nil, d.bus.PutSilence(ctx, s))
	}
	for _, n := range nodes {
		all.Presence(board.LastPresence{Node: n, Site: n, Plugins: tests, Time: at.Add(time.Hour)})
	}
	for i, def := range c.Checks {
		status := events.OK
		if i%100 == 0 {
			o := opening(def.Check, "said fail")
			status, outage = events.Fail, o.Outage
			all.Outage(&o)
			check(d.bus.Propose(ctx, o, 0))
		}
		for _, n := range nodes {
			all.Result(&events.Result{Node: n, Site: n, Check: def.Check, Status: status, Output: "said " + string(status), Elapsed: events.Millis(time.Millisecond)}, at)
		}
	}
	d.watch.board = all
	close(d.watch.full)
	return d, outage
}
