package series

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func at(minute int) time.Time { return time.Date(2026, 3, 1, 12, minute, 0, 0, time.UTC) }

func down(from, until int, remarks ...*events.Remark) Outage {
	return Outage{Opened: at(from), Closed: at(until), Remarks: remarks}
}

func suppressed(cause events.Cause, until time.Time) *events.Remark {
	return &events.Remark{Kind: events.Suppressed, Event: events.Opened, Step: 1, Cause: cause, Until: until}
}

// The last outage begins in minute 20, and it is minute 30.
func TestHeadStart(t *testing.T) {
	acknowledged := &events.Remark{Kind: events.Acknowledged, Step: 1}
	undone := &events.Remark{Kind: events.Unacknowledged, Step: 1}
	remindMe := &events.Remark{Kind: events.Acknowledged, Step: 1, Ends: at(15)}
	ranOut := &events.Remark{Kind: events.Unacknowledged, Step: 1, Ends: at(15)}
	reminded := &events.Remark{Kind: events.Reminded, Step: 1, Time: at(16)}
	byParent := suppressed(events.ByParent, time.Time{})
	silence := func(pattern string, from, until int) Plans {
		return Plans{Silences: []events.Silence{{Pattern: pattern, From: at(from), Until: at(until)}}}
	}
	for _, c := range []struct {
		name    string
		earlier []Outage
		plans   Plans
		minutes int
	}{
		{"a single outage has none", nil, Plans{}, 0},
		{"pauses don't count", []Outage{down(8, 10), down(14, 17)}, Plans{}, 5},
		{"five minutes up end a series", []Outage{down(7, 9), down(14, 17)}, Plans{}, 3},
		{"and its acknowledgement", []Outage{down(7, 9, acknowledged), down(14, 17)}, Plans{}, 3},
		{"so does a removal", []Outage{{Opened: at(8), Closed: at(13), Removed: true}, down(14, 17)}, Plans{}, 3},
		{"flapping counts", []Outage{down(14, 17, suppressed(events.ByFlapping, at(19)))}, Plans{}, 3},
		{"a parent's outage is a pause", []Outage{down(0, 2), down(3, 17, byParent)}, Plans{}, 2},
		{"until people are notified", []Outage{down(3, 17, byParent, reminded)}, Plans{}, 1},
		{"for doesn't count", []Outage{down(10, 17, suppressed(events.ByFor, at(15)))}, Plans{}, 2},
		{"nor does maintenance whose file is gone", []Outage{down(0, 17, suppressed(events.ByMaintenance, at(18)))}, Plans{}, 0},
		{"nor a silence in the middle", []Outage{down(0, 17)}, silence("*", 2, 16), 3},
		{"nor a window in the middle", []Outage{down(0, 17)}, Plans{Windows: []events.Window{{From: at(2), Until: at(18)}}}, 2},
		{"a silence pauses the last outage, too", []Outage{down(10, 17)}, silence("*", 22, 25), 4},
		{"but never puts it off", []Outage{down(16, 17)}, silence("*", 22, 25), 0},
		{"the silence of another host", []Outage{down(0, 17)}, silence("db", 2, 16), 17},
		{"after an acknowledgement each counts alone", []Outage{down(8, 10, acknowledged), down(14, 17)}, Plans{}, 0},
		{"unless it is undone", []Outage{down(8, 10, acknowledged, undone), down(14, 17)}, Plans{}, 5},
		{"or a day old", []Outage{down(-1500, -1490, acknowledged), down(-1489, 17)}, Plans{}, 1506},
		{"Remind me ends in a later outage", []Outage{down(8, 10, remindMe), down(14, 17)}, Plans{}, 2},
		{"Remind me ends in its own", []Outage{down(8, 17, remindMe, ranOut)}, Plans{}, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.plans.Check = events.Check{Host: "www", Test: "ssh"}
			got := HeadStart(append(c.earlier, Outage{Opened: at(20)}), c.plans, at(30))
			if want := time.Duration(c.minutes) * time.Minute; got != want {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}
}
