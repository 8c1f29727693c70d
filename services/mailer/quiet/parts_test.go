package quiet

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestLook: a parent counts as up as soon as too few sites are left that might report it down.
func TestLook(t *testing.T) {
	t.Parallel()
	three := map[string]string{"a": "a", "b": "b", "c": "c"}
	type saw struct {
		node string
		vote events.Vote
	}
	for _, c := range []struct {
		name  string
		sites map[string]string
		saw   []saw
		up    bool
	}{
		{"nobody has answered", three, nil, false},
		{"one of three says up: the others may still agree", three, []saw{{"a", events.Up}}, false},
		{"two of three say up", three, []saw{{"a", events.Up}, {"c", events.Up}}, true},
		{"one reports up, one can't judge", three, []saw{{"a", events.Up}, {"c", events.None}}, true},
		{"all say down", three, []saw{{"a", events.Down}, {"b", events.Down}, {"c", events.Down}}, false},
		{
			"two sites, and one node of the second contradicts the other",
			map[string]string{"a": "x", "b": "y", "c": "y"},
			[]saw{{"a", events.Down}, {"b", events.Down}, {"c", events.Up}},
			true,
		},
		{"too few are there to declare anything", map[string]string{"a": "a"}, nil, true},
	} {
		l := NewParentCheck(2, c.sites)
		for _, s := range c.saw {
			l.Result(s.node, s.vote)
		}
		if l.Up() != c.up {
			t.Errorf("%s: up %t", c.name, l.Up())
		}
	}
}

// TestReasons: each remark says in one sentence why people were notified, or not.
func TestReasons(t *testing.T) {
	t.Parallel()
	w := newWorld(t, reachedBy(checks("gw/ping", "www/ssh", "db/ssh"), "www", "gw"), 1)
	w.silence("db", time.Hour)
	w.down("gw/ping", "www/ssh", "db/ssh")
	w.wait(2 * time.Hour)
	for range 4 {
		w.up("gw/ping")
		w.wait(minute)
		w.down("gw/ping")
	}
	w.up("gw/ping")
	w.wait(time.Hour)
	var got []string
	for _, m := range w.log {
		if r, ok := m.(events.Remark); ok {
			got = append(got, r.Reason)
		}
	}
	want := []string{
		"www is behind gw/ping, which is down",
		"ann has silenced db until 2026-03-01 13:00 UTC: new firewall",
		"nobody was notified before: ann has silenced db until 2026-03-01 13:00 UTC: new firewall",
		"4 outages within 3 min; next notification after 30 min without a change, or if it stays DOWN",
	}
	for i, s := range want {
		if i >= len(got) || got[i] != s {
			t.Fatalf("got %q\nwant %q", got, want)
		}
	}
}

// TestReasonOfSeveralParents: the sentence says that all of them are down.
func TestReasonOfSeveralParents(t *testing.T) {
	t.Parallel()
	w := newWorld(t, reachedBy(checks("r1/ping", "r2/ping", "www/ssh"), "www", "r1", "r2"), 1)
	w.down("r1/ping", "r2/ping", "www/ssh")
	for _, m := range w.log {
		if r, ok := m.(events.Remark); ok && r.Reason == "www is behind r1/ping and r2/ping, which are all down" {
			return
		}
	}
	t.Errorf("no such remark in %+v", w.log)
}

// TestQuietWithoutMajority: nobody is notified of an opening that can't be committed if it is covered, as far as is known.
func TestQuietWithoutMajority(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh", "db/ssh"), 1)
	w.silence("www", time.Hour)
	w.down("www/ssh", "db/ssh")
	b := w.books[0]
	event := func(name string, e events.Event, outage string) events.Outage {
		return events.Outage{Check: check(name), Event: e, Outage: outage, Opened: w.now, Time: w.now}
	}
	for _, c := range []struct {
		name  string
		event events.Outage
		quiet bool
	}{
		{"silenced", event("www/ssh", events.Opened, "new"), true},
		{"not silenced", event("db/ssh", events.Opened, "new"), false},
		{"suppressed when it was committed", event("www/ssh", events.Opened, w.opened[check("www/ssh")].Outage), true},
		{"not suppressed when it was committed", w.opened[check("db/ssh")], false},
	} {
		if got := b.Quiet(c.event, w.now); got != c.quiet {
			t.Errorf("%s: quiet %t", c.name, got)
		}
	}
}

// TestEventsComeAgain: an event that is delivered again gives nothing, if its remark is stored. But people are notified of the end
// of an outage of which they may know.
func TestEventsComeAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh"), 1)
	b := w.books[0]
	w.silence("www", time.Hour)
	w.down("www/ssh")
	opened := w.opened[check("www/ssh")]
	if d := b.Judge(opened, false, w.now); d.Notify || d.Remark != nil {
		t.Errorf("the opening came again: %+v", d)
	}
	end := opened
	end.Event, end.Time = events.Closed, noon.Add(61*minute) // after the silence; a mailer died before its remark
	if d := b.Judge(end, false, end.Time); !d.Notify {
		t.Errorf("the end of what people may know: %+v", d)
	}
	w.up("www/ssh")
	end.Time = w.now
	if d := b.Judge(end, false, w.now); d.Notify || d.Remark != nil {
		t.Errorf("the end came again: %+v", d)
	}
}

// TestUntold: if the notices of an outage could not be queued and a silence has begun since, people are notified when the
// silence ends.
func TestUntold(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh"), 1)
	b, c := w.books[0], check("www/ssh")
	o := events.Outage{ID: "o-opened", Outage: "o", Event: events.Opened, Check: c, Time: noon, Opened: noon}
	if d := b.Judge(o, false, noon); !d.Notify {
		t.Fatalf("%+v", d)
	}
	w.silence("www", time.Hour)
	d := b.Judge(o, false, noon.Add(minute))
	if d.Notify || d.Remark == nil {
		t.Fatalf("in the silence: %+v", d)
	}
	b.Remark(*d.Remark)
	if due, _ := b.Due(c, noon.Add(61*minute)); !due.Notify || !due.First {
		t.Errorf("after the silence: %+v", due)
	}
}

// TestEndBeforeFlapping: people are notified of the end of the third outage even if it is decided after the fourth was reported
// as flapping.
func TestEndBeforeFlapping(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh"), 1)
	var third events.Outage
	for range 3 {
		w.down("www/ssh")
		third = w.opened[check("www/ssh")]
		w.wait(minute)
		w.up("www/ssh")
		w.wait(minute)
	}
	w.down("www/ssh")
	third.Event, third.Time = events.Closed, w.now
	if d := w.books[0].Judge(third, false, w.now); !d.Notify {
		t.Errorf("%+v after\n%v", d, w.told)
	}
}

// TestRemarksInAnyOrder: the latest remark counts, even if it arrives first.
func TestRemarksInAnyOrder(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh"), 1)
	w.silence("www", time.Hour)
	w.down("www/ssh")
	first, _ := w.log[len(w.log)-1].(events.Remark)
	second := first
	second.Step, second.ID, second.Until = 2, events.RemarkID(first.Outage, first.Kind, 2), noon.Add(5*time.Hour)
	b := w.books[0]
	b.Remark(second)
	b.Remark(first)
	if got := b.last(first.Check).withheld.Until; !got.Equal(second.Until) {
		t.Errorf("withheld until %v", got)
	}
}

// TestSuppressedEndComesFirst: the remarks that suppress the beginning and the end of an outage both count in any order, and each only once.
func TestSuppressedEndComesFirst(t *testing.T) {
	t.Parallel()
	remark := func(e events.Event, step int) events.Remark {
		id := events.RemarkID("o1", events.Suppressed, step)
		return events.Remark{ID: id, Outage: "o1", Check: check("www/ssh"), Kind: events.Suppressed, Event: e, Step: step, Time: noon}
	}
	for name, remarks := range map[string][]events.Remark{
		"the end has the higher step":       {remark(events.Closed, 2), remark(events.Opened, 1)},
		"the beginning has the higher step": {remark(events.Opened, 2), remark(events.Closed, 1)},
	} {
		b := New("fra", FlapsAfter)
		for _, wantNew := range []bool{true, false} {
			for _, r := range remarks {
				if got := b.Remark(r); got != wantNew {
					t.Errorf("%s: the remark about %s is new: %t, want %t", name, r.Event, got, wantNew)
				}
			}
		}
	}
}

// TestManyCovers: if one cover follows another, the first five get a remark at once, and each further one only after a pause. People are
// notified as soon as the last one ends.
func TestManyCovers(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh"), 1)
	for i := range 30 {
		from := noon.Add(time.Duration(i) * minute)
		w.set(events.Silence{ID: from.String(), Pattern: "www", From: from, Until: from.Add(minute), By: "ann"})
	}
	w.down("www/ssh")
	w.wait(time.Hour)
	const suppressed = " (opened www/ssh: silence)"
	w.want("12:00"+suppressed, "12:01"+suppressed, "12:02"+suppressed, "12:03"+suppressed, "12:04"+suppressed, "12:19"+suppressed,
		"12:30 REMINDED www/ssh")
}
