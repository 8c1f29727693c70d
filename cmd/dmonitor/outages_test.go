package main

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An outage's line counts sites only where nodes have sites.
func TestHowSure(t *testing.T) {
	for siteOfFra, want := range map[string]string{"fra": "2 of 3 nodes", "frankfurt": "2 of 3 sites"} {
		o := events.Outage{Able: 3, Votes: []events.NodeVote{
			{Node: "fra", Site: siteOfFra, Vote: events.Down}, {Node: "nyc", Site: "nyc", Vote: events.Down},
		}}
		if got := howSure(o); got != want {
			t.Errorf("fra is at %s: got %q, want %q", siteOfFra, got, want)
		}
	}
}
