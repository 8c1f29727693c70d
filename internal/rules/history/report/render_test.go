package report_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var update = flag.Bool("update", false, "write the files in testdata anew")

// The story of the example in docs/guides/reports.md: an outage that missed the target, and one that was planned.
func TestText(t *testing.T) {
	shop, db := events.Check{Host: "shop.example.com", Test: "https"}, events.Check{Host: "db.example.com", Test: "ssh"}
	l := open(t, december.AddDate(0, 0, 2))
	add(l, db, 1, 0, 0)
	add(l, shop, 3, 129*time.Minute, 0)
	add(l, www, 12, 0, 40*time.Minute)
	l.AddSilences([]events.Silence{{ID: "s", Pattern: "www.*", From: at(12, 22, 0), Until: at(12, 23, 0)}})
	first, second := opened(shop, at(3, 4, 12)), opened(www, at(12, 22, 5))
	for _, o := range []events.Outage{first, closed(first, at(3, 6, 21)), second, closed(second, at(12, 22, 45))} {
		l.AddOutage(o)
	}
	r := l.Report(catalog(map[events.Check]float64{shop: 99.9, www: 99.9, db: 0}), every)
	var page, table bytes.Buffer
	if err := r.HTML(&page); err != nil {
		t.Fatal(err)
	}
	if err := r.CSV(&table); err != nil {
		t.Fatal(err)
	}
	for name, got := range map[string]string{"november.txt": r.Text(), "mail.txt": r.ShortText(), "november.html": page.String(), "november.csv": table.String()} {
		file := "testdata/" + name
		if *update {
			if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if want, err := os.ReadFile(file); err != nil || string(want) != got {
			t.Errorf("%s: %v; got\n%s\nwant\n%s", name, err, got, want)
		}
	}
	doc, err := os.ReadFile("../../../../docs/guides/reports.md")
	if err != nil || !strings.Contains(string(doc), "```\n"+r.Text()+"```\n") {
		t.Errorf("docs/guides/reports.md: %v; it must have this example:\n%s", err, r.Text())
	}
}

// No format of a report for customers has a node, the output of a plugin, or an error. The figures are the same.
func TestForCustomers(t *testing.T) {
	l := open(t, december)
	add(l, www, 3, 129*time.Minute, 0)
	o := opened(www, at(3, 4, 12))
	l.AddOutage(o)
	l.AddOutage(closed(o, at(3, 6, 21)))
	l.AddNote("the current hour: fra doesn't answer")
	own := l.Report(catalog(map[events.Check]float64{www: 99.9}), every)
	formats := func(r report.Report) string {
		var all bytes.Buffer
		if err := errors.Join(r.HTML(&all), r.CSV(&all), json.NewEncoder(&all).Encode(r)); err != nil {
			t.Fatal(err)
		}
		return all.String() + r.Text()
	}
	shown, full := formats(own.ForCustomers()), formats(own)
	for _, word := range []string{"fra", "nyc", "sgp", "node", "connection refused", "HTTP 200"} {
		if strings.Contains(shown, word) || !strings.Contains(full, word) {
			t.Errorf("want %q only in our own report; customers get\n%s", word, shown)
		}
	}
	for _, want := range []string{"99.70 %", "2026-11-03 04:12 to 06:21  down for 2 h 9 min", "- the current hour\n"} {
		if !strings.Contains(shown, want) {
			t.Errorf("want %q in\n%s", want, shown)
		}
	}
}

// What a plugin printed stays text in a page and in a spreadsheet.
func TestOutputIsText(t *testing.T) {
	l := open(t, december)
	add(l, www, 1, time.Hour, 0)
	o := opened(www, at(1, 0, 0))
	for i := range o.Votes {
		o.Votes[i].Output = "<script>alert(1)</script>\x1b[2J, \"=1+1\""
	}
	l.AddOutage(o)
	r := l.Report(catalog(map[events.Check]float64{www: 0}), every)
	r.Notes = []string{"=cmd|' /C calc'!A0"}
	r.Outages[0].Host = "@SUM(A1)"
	var page, table bytes.Buffer
	if err := r.HTML(&page); err != nil {
		t.Fatal(err)
	}
	if err := r.CSV(&table); err != nil {
		t.Fatal(err)
	}
	if s := page.String(); strings.Contains(s, "<script>") || !strings.Contains(s, "&lt;script&gt;") {
		t.Errorf("the page is\n%s", s)
	}
	rows, err := csv.NewReader(&table).ReadAll()
	if err != nil || len(rows) != 3 {
		t.Fatalf("%d rows, %v", len(rows), err)
	}
	for _, row := range rows {
		for _, cell := range row {
			if cell != "" && strings.ContainsAny(cell[:1], "=+-@") {
				t.Errorf("a spreadsheet takes %q for a formula", cell)
			}
		}
	}
	for name, text := range map[string]string{"text": r.Text(), "mail": r.ShortText()} {
		if strings.Contains(text, "\x1b") {
			t.Errorf("%s: it has a control character", name)
		}
	}
}
