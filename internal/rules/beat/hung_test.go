package beat

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A run starts at the node a, and others succeed every 4 s. The node b misses the end of that run, if it has one.
func TestHungRunAmongOthers(t *testing.T) {
	for _, c := range []struct {
		rule        string
		ends, pause bool
		down        int // for how many looks
	}{{"a hung run fails the check for two periods", false, false, 5}, {"an end that one node has missed is an end", true, false, 0}, {"a gap may have the end", false, true, 0}} {
		now, a, b := at(t, "2026-01-01 12:00:00"), NewBook("a", false), NewBook("b", false)
		for _, book := range []*Book{a, b} {
			book.Configure([]Configured{{Check: backup, Spec: Spec{Expect: schedule(t, "every 10s"), Runtime: 30 * time.Second}.Filled()}}, now)
			book.Tick(true, now)
		}
		b.Merge(a.Receive(backup, Beat{Kind: Start, RID: "hung"}, now), now)
		down := map[*Book]int{}
		for s := 1; s <= 100; s++ {
			now = now.Add(time.Second)
			a.Tick(!c.pause || s != 10, now)
			if b.Tick(true, now); c.ends && s == 2 {
				a.Receive(backup, Beat{Kind: Succeeded, RID: "hung"}, now)
			}
			if s%4 != 0 {
				continue
			}
			b.Merge(a.Receive(backup, Beat{Kind: Start, RID: strconv.Itoa(s)}, now), now)
			b.Merge(a.Receive(backup, Beat{Kind: Succeeded, RID: strconv.Itoa(s)}, now), now)
			for _, pair := range [][2]*Book{{a, b}, {b, a}} {
				v, final := pair[0].Look(backup, now)
				if !final {
					v = pair[0].Judge(backup, []Answer{pair[1].Answer(backup, now)}, now)
					pair[1].Merge(pair[0].Answer(backup, now).Note, now)
				}
				if v.Status == events.Fail && strings.HasPrefix(v.Output, "started 12:00:00 UTC, but no end within 30 s") {
					down[pair[0]]++
				}
			}
		}
		if down[a] != c.down || down[b] != c.down {
			t.Errorf("%s: down %d and %d times, want %d", c.rule, down[a], down[b], c.down)
		}
	}
}

// A run is overdue 30 s after its start, and another one succeeds after 40 s. The node hears of the end of an outage, and looks after 50 s.
func TestAnOutageCoversTheRunsThatHungInIt(t *testing.T) {
	for _, c := range []struct {
		rule                          string
		event                         events.Event
		ended, heard, found, silenced int // seconds after the start; the last two may be missing
		want                          events.Status
		then                          events.Event // what the node reads after 48 s, with the same time
	}{
		{"found after the end", events.Closed, 40, 42, 0, 0, events.OK, ""},
		{"found while the end was on its way", events.Closed, 40, 42, 41, 0, events.OK, ""},
		{"overdue only after the end", events.Closed, 20, 42, 0, 0, events.Fail, ""},
		{"an end from the future", events.Closed, 45, 20, 0, 0, events.Fail, ""},
		{"a removal is no recovery", events.Removed, 40, 42, 0, 0, events.Fail, ""},
		{"a silence gave it more time", events.Closed, 40, 42, 0, 15, events.Fail, ""},
		{"which had run out, too", events.Closed, 40, 42, 0, 5, events.OK, ""},
		{"an end from the future, read again", events.Closed, 45, 20, 0, 0, events.Fail, events.Closed},
		{"the next outage doesn't uncover it", events.Closed, 40, 42, 0, 0, events.OK, events.Opened},
	} {
		start, a := at(t, "2026-01-01 12:00:00"), NewBook("a", false)
		after := func(s int) time.Time { return start.Add(time.Duration(s) * time.Second) }
		a.Configure([]Configured{{Check: backup, Spec: Spec{Expect: schedule(t, "every 1m"), Runtime: 30 * time.Second}.Filled()}}, start)
		a.SetExcuses(func(events.Check, Span, time.Time, time.Time) (Excuse, bool) {
			return Excuse{Span: Span{start, after(c.silenced)}}, c.silenced > 0
		})
		for s := range 51 {
			a.Tick(true, after(s))
			switch s {
			case 0:
				a.Receive(backup, Beat{Kind: Start, RID: "hung"}, start)
			case 40:
				a.Receive(backup, Beat{Kind: Succeeded, RID: "next"}, after(s))
			case c.found:
				a.Judge(backup, nil, after(s))
			case c.heard:
				a.Follow(&events.Outage{Check: backup, Event: c.event, Time: after(c.ended)}, after(s))
			}
			if s == 48 && c.then != "" {
				a.Follow(&events.Outage{Check: backup, Event: c.then, Time: after(c.ended)}, after(s))
			}
		}
		if v := a.Judge(backup, nil, after(50)); v.Status != c.want {
			t.Errorf("%s: %s, %s", c.rule, v.Status, v.Output)
		}
		// A node that hasn't heard of the end would vote DOWN.
		if hung := a.Answer(backup, after(50)).Hung; c.want == events.OK && c.found == 0 && !hung.To.IsZero() {
			t.Errorf("%s: the other nodes are told that the run hangs", c.rule)
		}
	}
}
