package main

import (
	"bytes"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestPrintWhere(t *testing.T) {
	t.Parallel()
	hop := func(address string) events.Hop { return events.Hop{Address: netip.MustParseAddr(address)} }
	host, at := netip.MustParseAddr("192.0.2.7"), time.Date(2026, 12, 17, 3, 0, 5, 0, time.UTC)
	a := why.Answer{
		Where: &events.Where{Kind: events.WherePath, Text: "fra gets no further than 198.51.100.1; nyc gets through."},
		Traces: []events.Trace{
			{Node: "fra", Time: at, Address: host, Port: 443, Hops: []events.Hop{hop("10.0.0.1"), {}, hop("198.51.100.1")}, End: events.TraceSilent, Echo: events.EchoSilent},
			{Node: "nyc", Time: at, Address: host, Port: 443, Hops: []events.Hop{hop("10.1.0.1"), hop("203.0.113.9")}, End: events.TraceConnected},
		},
	}
	printed := func() string {
		var out bytes.Buffer
		printWhy(&out, a)
		return strings.ReplaceAll(out.String(), moment(at), "2026-12-17 03:00:05 UTC") // in any zone
	}
	doc, err := os.ReadFile("../../docs/guides/questions.md")
	if err != nil || !strings.Contains(string(doc), "```\n"+strings.TrimSpace(printed())+"\n```") {
		t.Errorf("docs/guides/questions.md does not show this (%v):\n%s", err, printed())
	}
	for _, step := range []struct {
		change     func()
		has, lacks string
	}{
		{func() { a.Where.Evidence, a.Addresses = []string{"a\x1b[2J fact"}, "another address" }, " fact\n", "\x1b"},
		{func() {}, "another address", "can't be read"},
		{func() { a.Where.Kind = events.WhereAddress }, "where it breaks", "another address"},
		{func() { a.Over = true }, "where it broke, as seen during the outage: fra", "breaks"},
		{func() { a.Unread = []why.Source{why.Diagnoses} }, "later diagnoses can't be read", "unknown"},
		{func() { a.Where = nil }, "unknown, because the diagnoses can't be read", "gets through"},
		{func() { a.Unread = nil }, "path from fra", "where it"},
	} {
		if step.change(); !strings.Contains(printed(), step.has) || strings.Contains(printed(), step.lacks) {
			t.Errorf("want %q and not %q in:\n%s", step.has, step.lacks, printed())
		}
	}
}

func TestOutagesSayWhere(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	where := &events.Where{Text: "Nothing answers."}
	printOutages(&out, []view.Outage{{State: view.OutageOpen, Where: where}}, time.Now(), time.Hour)
	if all := out.String() + eventLine(events.Outage{Event: events.Opened, Where: where}); strings.Count(all, "[Nothing answers.]") != 2 {
		t.Error(all)
	}
}
