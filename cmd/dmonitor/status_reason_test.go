package main

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestStatusShowsTheLatestReason(t *testing.T) {
	opened := statusOf("fra", "nyc").Down[0]
	opened.Votes = []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Output: "expires in 5 days"}}
	def := events.Definition{Check: down, Plugin: "ssh", Interval: events.Millis(time.Minute), Agree: 1}
	for name, c := range map[string]struct {
		status       events.Status
		output, want string
	}{
		"another reason":    {events.Fail, "refused", "fra: refused\n         at first, fra: expires in 5 days"},
		"another number":    {events.Fail, "expires in 4 days", "fra: expires in 4 days"},
		"the node abstains": {events.Unknown, "no such plugin", "fra: expires in 5 days"},
	} {
		got := screen(judged(view.Facts{
			Catalog: events.Catalog{Checks: map[events.Check]events.Definition{down: def}},
			Nodes:   []events.Presence{{Node: "fra", Site: "fra", Plugins: []string{"ssh"}}},
			Last:    map[events.Check]bus.Committed{down: {Seq: 1, Outage: opened}},
			Results: []bus.Arrived{resultOf("fra", down, c.status, c.output)},
		}))
		if !strings.Contains(got, ")\n         "+c.want+"\n\n") {
			t.Errorf("%s: no %q in\n%s", name, c.want, got)
		}
	}
}
