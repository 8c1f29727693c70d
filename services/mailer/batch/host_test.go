package batch

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func sec(n float64) time.Time { return noon.Add(time.Duration(n * float64(time.Second))) }

// sibling returns an outage from one second to another; 0: it is open.
func sibling(id string, opened, closed float64) Sibling {
	s := Sibling{Outage: id, Opened: sec(opened)}
	if closed != 0 {
		s.Closed = sec(closed)
	}
	return s
}

// TestUntil: the first outage of a host is sent at once, and so is whatever stands alone; the others wait, but not for long.
func TestUntil(t *testing.T) {
	t.Parallel()
	opened := func(at float64) events.Outage {
		return events.Outage{Outage: "m", Event: events.Opened, Opened: sec(at), Time: sec(at)}
	}
	closed := func(from, to float64) events.Outage {
		return events.Outage{Outage: "m", Event: events.Closed, Opened: sec(from), Time: sec(to)}
	}
	for _, c := range []struct {
		name   string
		event  events.Outage
		others []Sibling
		now    float64
		want   float64 // 0: at once
	}{
		{"nothing else is down", opened(100), nil, 100, 0},
		{"the host went down before", opened(103), []Sibling{sibling("a", 100, 0), sibling("b", 101, 0)}, 103, 115},
		{"the host went down after it", opened(100), []Sibling{sibling("a", 101, 0)}, 101, 0},
		{"two at the same time: the first", opened(100), []Sibling{sibling("z", 100, 0)}, 100, 0},
		{"two at the same time: the second", opened(100), []Sibling{sibling("a", 100, 0)}, 100, 115},
		{"another check has been down for long", opened(100), []Sibling{sibling("a", 10, 0)}, 100, 0},
		{"the notice comes late", opened(103), []Sibling{sibling("a", 100, 0)}, 115, 0},
		{"this clock is behind", opened(103), []Sibling{sibling("a", 100, 0)}, 50, 65},
		{"nothing else was down", closed(100, 200), nil, 200, 0},
		{"others are down", closed(100, 200), []Sibling{sibling("a", 101, 0)}, 200, 230},
		{"others are down, and one has recovered", closed(100, 210), []Sibling{sibling("a", 101, 0), sibling("b", 101, 200)}, 210, 230},
		{"others have been down for too long", closed(100, 240), []Sibling{sibling("a", 101, 0), sibling("b", 101, 230), sibling("c", 101, 200)}, 261, 0},
		{"the last one", closed(100, 210), []Sibling{sibling("a", 101, 200)}, 210, 212},
		{"the others recovered long ago", closed(100, 300), []Sibling{sibling("a", 101, 200)}, 300, 0},
		{"another outage, long before", closed(200, 300), []Sibling{sibling("a", 10, 0)}, 300, 0},
		{"the check was removed", events.Outage{Event: events.Removed, Time: sec(200)}, []Sibling{sibling("a", 101, 0)}, 200, 0},
	} {
		var want time.Time
		if c.want != 0 {
			want = sec(c.want)
		}
		if got := DefaultWaits.Until(c.event, c.others, sec(c.now)); !got.Equal(want) {
			t.Errorf("%s: until %v, want %v", c.name, got, want)
		}
	}
}

// TestSomeoneGoesFirst: of any outages of a host, the notice of one is sent at once, and none waits for longer than Recover.
func TestSomeoneGoesFirst(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		var all []Sibling
		for i := range rapid.IntRange(1, 6).Draw(t, "outages") {
			all = append(all, sibling(string(rune('a'+i)), float64(rapid.IntRange(0, 20).Draw(t, "opened")), 0))
		}
		now := sec(float64(rapid.IntRange(0, 40).Draw(t, "now")))
		atOnce := false
		for i, s := range all {
			others := append(append([]Sibling{}, all[:i]...), all[i+1:]...)
			until := DefaultWaits.Until(events.Outage{Outage: s.Outage, Event: events.Opened, Opened: s.Opened, Time: s.Opened}, others, now)
			atOnce = atOnce || until.IsZero()
			if until.Sub(now) > DefaultWaits.Follow {
				t.Fatalf("%s waits until %v", s.Outage, until)
			}
			end := events.Outage{Outage: s.Outage, Event: events.Closed, Opened: s.Opened, Time: now}
			if until := DefaultWaits.Until(end, others, now); until.Sub(now) > DefaultWaits.Recover {
				t.Fatalf("the end of %s waits until %v", s.Outage, until)
			}
		}
		if !atOnce {
			t.Fatal("all of them wait")
		}
	})
}

// TestLate: an escalation or a reminder waits only if another check of the host is down, and for Follow at most.
func TestLate(t *testing.T) {
	t.Parallel()
	down := []Sibling{sibling("a", 1, 5), sibling("b", 1, 0)}
	for name, c := range map[string]struct {
		others     []Sibling
		last, want time.Time
	}{
		"alone":                       {nil, sec(99), time.Time{}},
		"the others have recovered":   {down[:1], sec(99), time.Time{}},
		"the first message":           {down, time.Time{}, sec(102)},
		"long after a message":        {down, sec(50), sec(102)},
		"just after a message":        {down, sec(99), sec(114)},
		"a clock that is much faster": {down, sec(3600), sec(115)},
	} {
		if got := DefaultWaits.Late(c.others, c.last, sec(100)); !got.Equal(c.want) {
			t.Errorf("%s: until %v, want %v", name, got, c.want)
		}
	}
}
