package main

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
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

// The votes and the output are from the beginning of an outage, and the diagnosis may be newer. The labels say so.
func TestFirstVotesAreLabelled(t *testing.T) {
	now := time.Now()
	votes := []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down}, {Node: "nyc", Site: "nyc", Vote: events.Down}}
	var out strings.Builder
	printOutages(&out, []view.Outage{{Votes: votes, Able: 3, Opened: now}}, now, time.Hour)
	if want := "FIRST REPORTED BY  FIRST OUTPUT [LATEST DIAGNOSIS]\n"; !strings.Contains(out.String(), want) {
		t.Errorf("no %q in\n%s", want, &out)
	}
	s := goodStatus()
	s.Down = []events.Outage{{Votes: votes, Able: 3, Opened: now}}
	if want := "(first reported by 2 of 3 nodes)\n"; !strings.Contains(screen(s), want) {
		t.Errorf("no %q in\n%s", want, screen(s))
	}
}
