package board

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestFindings: the overview has the partial outages that last, and since when two nodes report a warning.
func TestFindings(t *testing.T) {
	t.Parallel()
	since := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	ping, https := events.Check{Host: "gw", Test: "ping"}, events.Check{Host: "www", Test: "https"}
	b := New()
	b.Catalog(events.Catalog{Checks: map[events.Check]events.Definition{ping: {Run: events.Run{Check: ping}}, https: {Run: events.Run{Check: https}}}})
	b.Result(&events.Result{Check: https, Node: "fra", Site: "fra", Status: events.Warning, Output: "expires"}, since)
	votes := []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down}, {Node: "nyc", Site: "nyc", Vote: events.Up}, {Node: "sin", Site: "sin", Vote: events.Up}}
	partial := events.Finding{Kind: events.FindingPartial, Check: ping, Since: since, Votes: votes}
	b.Finding(partial)
	b.Finding(events.Finding{Kind: events.FindingWarning, Check: https, Since: since})
	b.Finding(events.Finding{Kind: events.FindingPartial, Host: "removed", Test: "ping", Since: since})
	o := b.Overview(since)
	if len(o.Partial) != 1 || o.Partial[0].Check != ping || Partly(o.Partial[0].Votes) != "fra reports DOWN; nyc, sin report UP" {
		t.Errorf("partial outages %+v", o.Partial)
	}
	if len(o.Warnings) != 1 || !o.Warnings[0].Since.Equal(since) {
		t.Errorf("warnings %+v", o.Warnings)
	}
	partial.Ended = since.Add(time.Hour)
	b.Finding(partial)
	if o := b.Overview(since); len(o.Partial) != 0 {
		t.Errorf("after its end: %+v", o.Partial)
	}
}

// A check that fails again and again has its warning whatever its latest result is, and beside another warning.
func TestFlakyCheck(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	shop := events.Check{Host: "shop", Test: "web"}
	for latest, want := range map[events.Status]int{events.OK: 1, events.Fail: 1, events.Warning: 2} {
		b := New()
		b.Catalog(events.Catalog{Checks: map[events.Check]events.Definition{shop: {Run: events.Run{Check: shop}}}})
		b.Result(&events.Result{Check: shop, Node: "fra", Site: "fra", Status: latest, Output: "something"}, now)
		f := events.Finding{Kind: events.FindingFlaky, Check: shop, Since: now, Output: "failed 12 of its last 36 runs"}
		b.Finding(f)
		if got := b.Overview(now).SharedWarnings(); len(got) != want || got[0].Outputs[0].Output != f.Output {
			t.Errorf("%s: the warnings are %+v", latest, got)
		}
		f.Ended = now
		b.Finding(f)
		if got := b.Overview(now).Warnings; len(got) != want-1 {
			t.Errorf("%s: after its end, the warnings are %+v", latest, got)
		}
	}
}
