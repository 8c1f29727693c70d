package history

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// People are notified of an outage unless a rule withholds that until its end, also if there are no recipients yet.
func TestWithheld(t *testing.T) {
	t.Parallel()
	at := func(minutes float64) time.Time { return noon.Add(time.Duration(minutes * float64(time.Minute))) }
	conf := events.Contribution{Node: "fra", Hosts: []events.HostFile{
		{Host: "www", Parents: []string{"gw"}, Edited: noon},
		{Host: "db", Planned: noon, Windows: []events.Window{{From: at(0), Until: at(60)}}},
	}}
	for _, host := range []string{"gw", "www", "db", "mx"} {
		conf.Checks = append(conf.Checks, events.Definition{
			Host: host, Test: "ping", Timeout: events.Millis(10 * time.Second), Interval: events.Millis(time.Minute), Agree: 2,
			Remind: events.Millis(events.DefaultRemind),
		})
	}
	silence := events.Silence{ID: "s1", Pattern: "mx", From: at(0), Until: at(30), By: "ann"}
	for _, c := range []struct {
		name    string
		outages string // HOST FROM TO, in minutes; without TO it goes on
		silence bool
		remarks []events.Remark
		want    string
	}{
		{"ordinary", "gw 1 5", false, nil, ""},
		{"a silence", "mx 1 5, mx 20 40, mx 50 51", true, nil, "mx 1: silence"},
		{"maintenance", "db 1 5, db 70 75", false, nil, "db 1: maintenance"},
		{"behind a parent, which the arbiters find a bit later", "www 1 5, gw 1.1 5", false, nil, "www 1: parent"},
		{"still down after its parent", "www 1 50, gw 1.1 5", false, nil, ""},
		{"the parent is up", "www 1 5, gw 30 35", false, nil, ""},
		{"flapping", "gw 1 2, gw 3 4, gw 5 6, gw 7 8, gw 9 10, gw 11 12", false, nil, "gw 9: flapping, gw 11: flapping"},
		{"what the mailers did counts more", "gw 1 5, mx 1 5", true, []events.Remark{
			{Kind: events.Suppressed, Event: events.Opened, Cause: events.ByMaintenance, Outage: "gw 1", Time: at(1)},
			{Kind: events.Reminded, Outage: "mx 1", Time: at(2)},
		}, "gw 1: maintenance"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			var log []events.Outage
			for text := range strings.SplitSeq(c.outages, ", ") {
				var host string
				var from, to float64
				if _, err := fmt.Sscan(text, &host, &from, &to); err != nil {
					t.Fatal(err)
				}
				o := events.Outage{Outage: fmt.Sprintf("%s %v", host, from), Event: events.Opened, Host: host, Test: "ping", Time: at(from), Opened: at(from)}
				log = append(log, o)
				o.Event, o.Time = events.Closed, at(to)
				log = append(log, o)
			}
			slices.SortStableFunc(log, func(a, b events.Outage) int { return a.Time.Compare(b.Time) })
			var silences []events.Silence
			if c.silence {
				silences = append(silences, silence)
			}
			withheld := Withheld(log, events.Merge([]events.Contribution{conf}), silences, c.remarks, 4, at(24*60))
			var got []string
			for _, o := range log {
				if cause := withheld[o.Outage]; cause != "" && o.Event == events.Opened {
					got = append(got, o.Outage+": "+string(cause))
				}
			}
			if text := strings.Join(got, ", "); text != c.want {
				t.Errorf("withheld: %q, want %q", text, c.want)
			}
		})
	}
}
