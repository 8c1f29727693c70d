package dashboard

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// BenchmarkOverviewPage renders the overview of 5,000 checks on three nodes, of which 50 are down, and reports the size of the page.
func BenchmarkOverviewPage(b *testing.B) {
	at := now()
	all, nodes := board.New(), []string{"fra", "nyc", "sgp"}
	c := events.Contribution{Node: "fra"}
	for i := range 1000 {
		for _, test := range []string{"http", "imap", "ping", "smtp", "ssh"} {
			check := events.Check{Host: fmt.Sprintf("host%d.example.com", i), Test: test}
			c.Checks = append(c.Checks, events.Definition{
				Run: events.Run{Check: check, Plugin: test, Timeout: events.Millis(time.Second)}, Interval: events.Millis(time.Minute), Agree: 2, Edited: at,
			})
		}
	}
	all.Catalog(events.Merge([]events.Contribution{c}))
	for _, n := range nodes {
		all.Presence(board.LastPresence{Presence: events.Presence{Node: n, Site: n, Plugins: []string{"http", "imap", "ping", "smtp", "ssh"}}, Time: at.Add(time.Hour)})
	}
	for back := 30; back >= 0; back-- {
		for i, d := range c.Checks {
			status := events.OK
			if i%100 == 0 && back < 5 {
				status = events.Fail
			}
			for _, n := range nodes {
				all.Result(&events.Result{Node: n, Site: n, Check: d.Check, Status: status, Output: "said " + string(status), Elapsed: events.Millis(time.Millisecond)}, at.Add(-time.Duration(back)*time.Minute))
			}
		}
	}
	for i, d := range c.Checks {
		if i%100 == 0 {
			o := events.Outage{Outage: fmt.Sprint(i), Event: events.Opened, Check: d.Check, Time: at, Opened: at.Add(-4 * time.Minute), Agree: 2, Able: 3}
			for _, n := range nodes {
				o.Votes = append(o.Votes, events.NodeVote{Node: n, Site: n, Vote: events.Down, Status: events.Fail, Output: "said fail"})
			}
			all.Outage(&o)
		}
	}
	var page bytes.Buffer
	for b.Loop() {
		page.Reset()
		data := overviewData{all.Overview(at), all.Matrix(at, "", 1)}
		if err := templates().ExecuteTemplate(&page, "overview.html", frame{View: "overview", Now: at, State: data.State, Summary: data.Summary, Data: data, Ready: true}); err != nil {
			b.Fatal(err)
		}
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(page.Bytes())
	_ = w.Close()
	b.ReportMetric(float64(page.Len())/1000, "kB/page")
	b.ReportMetric(float64(packed.Len())/1000, "kB/gzip")
}
