package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// statusOfStorm returns the status when 60 of a group's 100 hosts are down, and after them the database.
func statusOfStorm(output func(host int) string) status {
	states := events.States{Extents: []events.Extent{{Group: "api", Test: "health", Hosts: 100, Down: 60, Answered: 40}}}
	add := func(c events.Check, output string) {
		votes := []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Output: output}}
		o := events.Outage{Outage: c.Host, Event: events.Opened, Check: c, Opened: time.Now(), Votes: votes}
		states.Described = append(states.Described, events.DescribedCheck{Check: c, Outage: &o})
	}
	for i := range 60 {
		host := fmt.Sprintf("api%02d", i)
		states.Hosts = append(states.Hosts, events.HostFile{Host: host, Groups: []string{"api"}})
		add(events.Check{Host: host, Test: "health"}, output(i))
	}
	add(events.Check{Host: "db1", Test: "postgres"}, "refused")
	return judged(view.Facts{Known: view.KnownFrom(&states)})
}

func TestStatusFoldsBeforeItLimits(t *testing.T) {
	equal := statusOfStorm(func(int) string { return "status 503" })
	equal.Acknowledged = []events.Remark{{Outage: "api30", By: "ann"}}
	different := statusOfStorm(func(host int) string { return fmt.Sprint("error ", host) })
	for text, all := range map[string][]string{
		screen(equal): {
			"DOWN   health on 59 of 100 hosts of @api", "status 503\n", "the other 40 answered just now", "api01/health and 57 more", "dmonitor outages",
			"DOWN   api30/health", "acknowledged by ann", "DOWN   db1/postgres",
		},
		screen(different): {"DOWN   db1/postgres", "and 57 more outages"},
	} {
		for _, want := range all {
			if !strings.Contains(text, want) {
				t.Errorf("the status lacks %q:\n%s", want, text)
			}
		}
	}
	if len(equal.Down) != 61 {
		t.Errorf("--json has %d outages", len(equal.Down))
	}
}

func TestOldOutagesDontHideAStorm(t *testing.T) {
	var states events.States
	for i := range 60 {
		c, opened := events.Check{Host: fmt.Sprint("web", i), Test: "https"}, time.Now()
		if i < 2*mostInStorm {
			c, opened = events.Check{Host: fmt.Sprint("old", i), Test: fmt.Sprint("test", i)}, opened.Add(-time.Hour)
		}
		votes := []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Output: c.Test + " has failed"}}
		o := events.Outage{Outage: c.String(), Event: events.Opened, Check: c, Opened: opened, Votes: votes}
		states.Described = append(states.Described, events.DescribedCheck{Check: c, Outage: &o})
	}
	text := screen(judged(view.Facts{Known: view.KnownFrom(&states)}))
	if !strings.Contains(text, "https on 52 hosts") || !strings.Contains(text, "and 5 more outages") {
		t.Error(text)
	}
}

func TestAStormFitsOneScreen(t *testing.T) {
	var states events.States
	for i := range 1000 {
		c := events.Check{Host: fmt.Sprintf("host%02d.example.com", i%50), Test: fmt.Sprint("test", i/50)}
		votes := []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Output: "refused"}}
		o := events.Outage{Outage: c.String(), Event: events.Opened, Check: c, Opened: time.Now(), Votes: votes}
		states.Described = append(states.Described, events.DescribedCheck{Check: c, Outage: &o})
	}
	s := judged(view.Facts{Known: view.KnownFrom(&states)})
	text, _, _ := strings.Cut(screen(s), "\n\n") // Ten lines follow, about three nodes.
	if strings.Count(text, "\n") >= 14 || len(text) > 14*80 || !strings.HasSuffix(text, "and 800 more outages; dmonitor outages lists them") {
		t.Error(text)
	}
	if len(s.Down) != 1000 {
		t.Errorf("--json has %d outages", len(s.Down))
	}
}
