package board_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	noon = time.Date(2026, 12, 17, 12, 30, 0, 0, time.UTC)
	ssh  = events.Check{Host: "www.example.com", Test: "ssh"}
	http = events.Check{Host: "www.example.com", Test: "http"}
	ping = events.Check{Host: "db.example.com", Test: "ping"}
)

func catalog(checks ...events.Check) events.Catalog {
	c := events.Contribution{Node: "fra", Recipients: []events.Recipient{{Address: "ops@example.com"}}}
	for _, check := range checks {
		c.Checks = append(c.Checks, events.Definition{
			Check: check, Plugin: check.Test, Timeout: events.Millis(time.Second), Interval: events.Millis(time.Minute), Agree: 2, Edited: noon.Add(-time.Hour),
		})
	}
	return events.Merge([]events.Contribution{c})
}

func known(checks ...events.Check) *board.Board {
	b := board.New()
	b.Catalog(catalog(checks...))
	for _, n := range []string{"fra", "nyc"} {
		b.Presence(board.LastPresence{Node: n, Site: n, Plugins: []string{"http", "ping", "ssh"}, Time: noon})
	}
	return b
}

func saw(b *board.Board, c events.Check, node string, s events.Status, at time.Time) bool {
	return b.Result(&events.Result{Node: node, Site: node, Check: c, Status: s, Output: "said " + string(s)}, at)
}

func opened(c events.Check, id string, at time.Time) *events.Outage {
	return &events.Outage{
		Outage: id, Event: events.Opened, Check: c, Time: at, Opened: at, Agree: 2, Able: 2,
		Votes: []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down}, {Node: "nyc", Site: "nyc", Vote: events.Down}},
	}
}

func closed(c events.Check, id string, from, at time.Time) *events.Outage {
	return &events.Outage{Outage: id, Event: events.Closed, Check: c, Time: at, Opened: from, Agree: 2, Able: 2}
}

// The summary is correct in whichever order the messages arrive.
func TestSummary(t *testing.T) {
	t.Parallel()
	b := known(ssh, http, ping)
	want := func(state board.State, line string) {
		t.Helper()
		if o := b.Overview(noon); o.State != state || o.Summary != line {
			t.Errorf("%s: %q, want %s: %q", o.State, o.Summary, state, line)
		}
	}
	want(board.OK, "0 OK, 3 pending; 2 of 2 nodes up")
	for _, c := range []events.Check{ssh, http, ping} {
		saw(b, c, "fra", events.OK, noon)
	}
	want(board.OK, "3 OK; 2 of 2 nodes up")
	b.Outage(opened(ssh, "a", noon.Add(-time.Minute)))
	want(board.Down, "1 DOWN, 2 OK; 2 of 2 nodes up")
	b.Outage(closed(http, "b", noon.Add(-time.Hour), noon.Add(-time.Minute)))
	b.Outage(opened(http, "b", noon.Add(-time.Hour)))
	want(board.Down, "1 DOWN, 2 OK; 2 of 2 nodes up")
	b.Outage(closed(ssh, "a", noon.Add(-time.Minute), noon))
	want(board.OK, "3 OK; 2 of 2 nodes up")
	b.Trouble(events.Trouble{Kind: events.TroubleNode, Node: "tokyo", Event: events.Began}, 1)
	want(board.Trouble, "3 OK; 2 of 3 nodes up")
	b.Trouble(events.Trouble{Kind: events.TroubleNode, Node: "tokyo", Event: events.Ended, Retired: true}, 2)
	want(board.OK, "3 OK; 2 of 2 nodes up")
	if o := b.Overview(noon.Add(time.Minute)); o.State != board.Trouble || o.Summary != "0 of 2 nodes up; last known: 3 OK" {
		t.Errorf("after a minute without a message: %s: %q", o.State, o.Summary)
	}
}

// Without a majority, its loss can't be committed to the log. The page shows it anyway, with its beginning, and only once.
func TestMajority(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	if b.Majority(nil, noon) || !b.Majority(errors.New("2 of 3 members away"), noon) || b.Majority(errors.New("fra away"), noon.Add(time.Minute)) {
		t.Error("news are what has changed")
	}
	b.Trouble(events.Trouble{Kind: events.TroubleMajority, Event: events.Began}, 1)
	o := b.Overview(noon.Add(time.Minute))
	if o.State != board.Trouble || len(o.Troubles) != 1 || !strings.HasSuffix(o.Troubles[0].Reason, ": fra away") || !o.Troubles[0].Began.Equal(noon) {
		t.Errorf("%s: %+v", o.State, o.Troubles)
	}
	b.Trouble(events.Trouble{Kind: events.TroubleMajority, Event: events.Ended}, 2)
	if o := b.Overview(noon); !b.Majority(nil, noon) || len(o.Troubles) != 1 || len(b.Overview(noon).Troubles) != 0 {
		t.Error("it has not ended, although there is a majority again")
	}
}

// A check that too few sites can judge isn't OK, whatever its earlier results.
func TestBlind(t *testing.T) {
	t.Parallel()
	for name, happens := range map[string]func(*board.Board){
		"no node can judge it": func(b *board.Board) {
			saw(b, ssh, "fra", events.Unknown, noon)
			saw(b, ssh, "nyc", events.Unknown, noon)
		},
		"one can't": func(b *board.Board) { saw(b, ssh, "nyc", events.Unknown, noon) },
		"one has no such plugin": func(b *board.Board) {
			b.Presence(board.LastPresence{Node: "nyc", Site: "nyc", Plugins: []string{"http"}, Time: noon})
		},
		"one is gone": func(b *board.Board) {
			b.Presence(board.LastPresence{Node: "nyc", Site: "nyc", Plugins: []string{"ssh"}, Time: noon.Add(-time.Minute)})
		},
		"both are of one site": func(b *board.Board) {
			b.Presence(board.LastPresence{Node: "nyc", Site: "fra", Plugins: []string{"ssh"}, Time: noon})
		},
	} {
		b := known(ssh)
		for _, node := range []string{"fra", "nyc"} {
			saw(b, ssh, node, events.OK, noon.Add(-time.Minute))
		}
		if o := b.Overview(noon); o.State != board.OK || o.Up != 1 {
			t.Fatalf("%s: before, %+v", name, o)
		}
		happens(b)
		o := b.Overview(noon)
		if o.State != board.Trouble || o.Up != 0 || o.Blind != 1 || b.Detail(ssh, noon).State != board.Blind || b.Matrix(noon, "", 1).Rows[0].State != board.Blind {
			t.Errorf("%s: %s; in detail %s", name, o.Summary, b.Detail(ssh, noon).State)
		}
	}
}

// Problems come first, in a row each, then warnings. The tests of a host that are OK share a row, with the worst status and the oldest time.
func TestMatrix(t *testing.T) {
	t.Parallel()
	cert := events.Check{Host: "www.example.com", Test: "cert"}
	b := known(ssh, http, ping, cert)
	b.Presence(board.LastPresence{Node: "fra", Site: "fra", Plugins: []string{"cert", "http", "ping", "ssh"}, Time: noon})
	b.Presence(board.LastPresence{Node: "nyc", Site: "nyc", Plugins: []string{"cert", "http", "ping", "ssh"}, Time: noon})
	saw(b, http, "fra", events.OK, noon.Add(-time.Second))
	saw(b, ssh, "fra", events.OK, noon.Add(-9*time.Second))
	saw(b, ssh, "nyc", events.OK, noon.Add(-time.Hour))
	saw(b, cert, "fra", events.Warning, noon)
	saw(b, ping, "nyc", events.Timeout, noon)
	m := b.Matrix(noon, "", 1)
	if !slices.Equal(m.Nodes, []string{"fra", "nyc"}) || len(m.Rows) != 3 {
		t.Fatalf("the matrix is %+v", m)
	}
	if r := m.Rows[0]; r.Host != ping.Host || r.State != board.Suspected || r.Cells[0].Status != "" || r.Cells[1].Output != "said timeout" {
		t.Errorf("first comes %+v", r)
	}
	if r := m.Rows[1]; !slices.Equal(r.Tests, []string{"cert"}) || !r.Warn || r.State != board.OK || r.Sign() != "warning" || r.Cells[0].Output != "said warning" {
		t.Errorf("the warning is %+v", r)
	}
	r := m.Rows[2]
	if !slices.Equal(r.Tests, []string{"http", "ssh"}) || r.State != board.OK || r.Warn || !r.Cells[0].Time.Equal(noon.Add(-9*time.Second)) {
		t.Errorf("then %+v", r)
	}
	if r.Cells[0].Old || !r.Cells[1].Old {
		t.Errorf("nyc's result is an hour old, fra's is not: %+v", r.Cells)
	}
	if m := b.Matrix(noon, "WWW.example.com/s", 7); m.Checks != 1 || m.Page != 1 {
		t.Errorf("searched for: %+v", m)
	}
}

// An older result doesn't replace a newer one. Only a different status is news.
func TestResult(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	for i, step := range []struct {
		status events.Status
		after  time.Duration
		news   bool
	}{
		{events.OK, 2 * time.Second, false},
		{events.Fail, time.Second, false},
		{events.OK, 3 * time.Second, false},
		{events.Fail, 4 * time.Second, true},
		{events.Fail, 5 * time.Second, false},
		{events.OK, 6 * time.Second, true},
	} {
		if news := saw(b, ssh, "fra", step.status, noon.Add(step.after)); news != step.news {
			t.Errorf("step %d: news %t", i, news)
		}
	}
	if saw(b, ping, "fra", events.Fail, noon) || len(b.Detail(ping, noon).Nodes) > 0 {
		t.Error("the result of a check that isn't configured is stored")
	}
}

// A removed silence stays removed, even if an older version of it arrives from the log.
func TestSilence(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	s := events.Silence{ID: "x", Pattern: "www.*", From: noon.Add(-time.Hour), Until: noon.Add(time.Hour), By: "alice"}
	b.Silence(s)
	b.Outage(opened(ssh, "a", noon))
	if o := b.Overview(noon); len(o.Silences) != 1 || o.Open[0].Quiet == nil || o.Open[0].Quiet.By != "alice" {
		t.Errorf("the silence isn't in force: %+v", o)
	}
	removed := s
	removed.Until = noon
	b.Silence(removed)
	b.Silence(s)
	if o := b.Overview(noon); len(o.Silences) != 0 || o.Open[0].Quiet != nil {
		t.Errorf("it was removed, but is in force: %+v", o)
	}
}

// A notification is listed once, however often its result arrives. The latest result counts.
func TestNotifications(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	d := events.Delivery{Outage: "a", Event: events.Opened, Check: ssh, Recipient: "ops@example.com", Outcome: events.Failed, Time: noon}
	b.Delivery(&d) // it may arrive before the outage
	b.Outage(opened(ssh, "a", noon))
	d.Outcome, d.Time = events.Sent, noon.Add(time.Second)
	b.Delivery(&d)
	b.Delivery(&d)
	one := b.Overview(noon).Open[0]
	if v := one.Outputs(); len(v) != 1 || !slices.Equal(v[0].Nodes, []string{"fra", "nyc"}) {
		t.Errorf("the nodes with the same output are %+v", v)
	}
	sent, failed := one.Notified()
	if !slices.Equal(sent, []string{"ops@example.com"}) || len(failed) > 0 {
		t.Errorf("notified %v, not %v", sent, failed)
	}
}

// The page says why nobody was notified, until somebody is.
func TestWithheld(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	b.Outage(opened(ssh, "a", noon))
	want := func(when, why string) {
		t.Helper()
		if got := b.Overview(noon).Open[0].Withheld(); got != why {
			t.Errorf("%s: %q, want %q", when, got, why)
		}
	}
	want("not decided yet", "")
	why := "www.lab is behind gw.lab/ping, which is down"
	b.Remark(events.Remark{ID: "r", Outage: "a", Check: ssh, Kind: events.Suppressed, Event: events.Opened, Cause: events.ByParent, Time: noon, Reason: why})
	want("the gateway is down", why)
	b.Silence(events.Silence{ID: "x", Pattern: "*", From: noon.Add(-time.Hour), Until: noon.Add(time.Hour), By: "ann"})
	want("silenced, which has a label of its own", "")
	b.Silence(events.Silence{ID: "x", Pattern: "*", From: noon.Add(-time.Hour), Until: noon, By: "ann"})
	b.Delivery(&events.Delivery{Outage: "a", Event: events.Opened, Check: ssh, Recipient: "ops@example.com", Outcome: events.Sent, Time: noon})
	want("notified later", "")
}

// Old data is deleted, but open outages stay.
func TestTrim(t *testing.T) {
	t.Parallel()
	b := known(ssh, http)
	long := noon.Add(-50 * time.Hour)
	b.Outage(opened(ssh, "open", long))
	b.Outage(opened(http, "over", long))
	b.Outage(closed(http, "over", long, long.Add(time.Hour)))
	for i := range 300 {
		b.Round(events.Round{ID: fmt.Sprint(i), Check: http, Verdict: events.Dismissed, Started: noon, Ended: noon.Add(time.Duration(i) * time.Second), Tape: "long"})
	}
	b.Round(events.Round{ID: "old", Check: http, Verdict: events.Dismissed, Ended: long})
	b.Round(events.Round{ID: "down", Check: http, Verdict: events.DeclaredDown, Ended: noon})
	b.Trim(noon)
	spans := b.Spans()
	if len(spans) != 1 || spans[0].Outage != "open" {
		t.Errorf("left are %+v", spans)
	}
	o := b.Overview(noon.Add(5 * time.Minute))
	if len(o.Dismissed) != 200 || o.Dismissed[0].ID != "299" || o.Dismissed[0].Tape != "" {
		t.Errorf("%d rounds are left, the first %+v", len(o.Dismissed), o.Dismissed[0])
	}
}

// A strip only has the times that the arbiters have counted. Time in which no node ran the check is neither up nor down.
func TestStrip(t *testing.T) {
	t.Parallel()
	sum := func(p events.Period, back int, up, down time.Duration) events.Summary {
		return events.Summary{Period: p, From: noon.Truncate(p.Length()).Add(-time.Duration(back) * p.Length()), Up: events.Millis(up), Down: events.Millis(down)}
	}
	p := board.Past{
		Hours:   []events.Summary{sum(events.Hour, 1, 45*time.Minute, 15*time.Minute), sum(events.Hour, 0, 10*time.Minute, 10*time.Minute)},
		Days:    []events.Summary{sum(events.Day, 1, 23*time.Hour, time.Hour)},
		Outages: []board.Span{{Opened: noon.Add(-150 * time.Minute), Closed: noon.Add(-140 * time.Minute)}, {Opened: noon.Add(-10 * time.Minute)}},
	}
	s := p.Strip("4 hours", events.Hour, 4, noon)
	for i, want := range []struct{ up, down time.Duration }{{}, {}, {45 * time.Minute, 15 * time.Minute}, {10 * time.Minute, 10 * time.Minute}} {
		if got := s.Slots[i]; got.Up.Duration() != want.up || got.Down.Duration() != want.down {
			t.Errorf("hour %d: up %v, down %v, want %+v", i, got.Up, got.Down, want)
		}
	}
	if s.Available == nil || *s.Available != 68.75 {
		t.Errorf("available %v", s.Available)
	}
	days := p.Strip("3 days", events.Day, 3, noon)
	if today := days.Slots[2]; today.Up.Duration() != 55*time.Minute || today.Down.Duration() != 25*time.Minute || days.Slots[1].Up.Duration() != 23*time.Hour {
		t.Errorf("the days are %+v", days.Slots)
	}
	if s := new(board.Past).Strip("a day", events.Day, 1, noon); s.Available != nil {
		t.Errorf("nothing is known, and %v %% of it was up", *s.Available)
	}
}

// A line has a gap where an hour is missing, and stays inside the chart.
func TestLatency(t *testing.T) {
	t.Parallel()
	var hours []events.Summary
	for i, took := range []time.Duration{time.Millisecond, 2 * time.Millisecond, 0, 400 * time.Millisecond} {
		if took > 0 {
			hours = append(hours, events.Summary{Period: events.Hour, From: noon.Add(time.Duration(i-4) * time.Hour), Nodes: []events.NodeSummary{{Node: "fra", Up: 9, P50: events.Millis(took)}, {Node: "nyc", Down: 3}}})
		}
	}
	c := board.Latency(hours, noon.Add(-4*time.Hour), noon)
	if len(c.Lines) != 1 || parts(c.Lines[0]) != 2 || c.Most.Duration() != 400*time.Millisecond {
		t.Errorf("the chart is %+v", c)
	}
}

// Every run of the last hour is a point on its node's line. The line has a gap if a run had no response or isn't stored.
func TestLatencyOfRuns(t *testing.T) {
	t.Parallel()
	const none = -1
	for name, c := range map[string]struct {
		every  time.Duration
		took   []int // ms, the latest a moment ago; none: it was DOWN; 0: no result is stored
		points int
		parts  int // of the line
		most   int // ms
	}{
		"nothing stored": {every: time.Minute},
		"only DOWN":      {every: time.Minute, took: []int{none, none}},
		"steady":         {every: time.Minute, took: []int{20, 30, 25}, points: 3, parts: 1, most: 30},
		"an outage":      {every: time.Minute, took: []int{20, none, 25}, points: 2, parts: 2, most: 25},
		"a late run":     {every: time.Minute, took: []int{20, 0, 25}, points: 2, parts: 1, most: 25},
		"a gap":          {every: time.Minute, took: []int{20, 0, 0, 0, 25}, points: 2, parts: 2, most: 25},
		"very many runs": {every: 5 * time.Second, took: []int{20, 90, 21, 22, 23, 24}, points: 2, parts: 1, most: 23},
	} {
		var runs []board.Measured
		for i, ms := range c.took {
			if ms != 0 {
				at := noon.Add(-time.Duration(len(c.took)-i) * c.every)
				runs = append(runs, board.Measured{Node: "fra", At: at, Up: ms != none, Response: events.Millis(time.Duration(ms) * time.Millisecond)})
			}
		}
		runs = append(runs, board.Measured{Node: "nyc", At: noon.Add(-2 * time.Hour), Up: true, Response: events.Millis(time.Hour)}) // before the chart
		chart := board.LatencyOfRuns(runs, c.every, noon.Add(-time.Hour), noon)
		if c.points == 0 {
			if len(chart.Lines) > 0 {
				t.Errorf("%s: %+v", name, chart.Lines)
			}
			continue
		}
		l := chart.Lines[0]
		if len(chart.Lines) != 1 || len(l.Points) != c.points || parts(l) != c.parts || chart.Most.Duration() != time.Duration(c.most)*time.Millisecond {
			t.Errorf("%s: %+v", name, chart.Lines)
		}
	}
}

// parts returns how many parts a line has between its gaps.
func parts(l board.Line) int {
	return 1 + len(slices.DeleteFunc(slices.Clone(l.Points[1:]), func(p board.Point) bool { return !p.Apart }))
}

// BenchmarkFirstPage computes the data of the first page for 5,000 checks on three nodes with some outages.
func BenchmarkFirstPage(b *testing.B) {
	var checks []events.Check
	for i := range 1000 {
		for _, test := range []string{"http", "imap", "ping", "smtp", "ssh"} {
			checks = append(checks, events.Check{Host: fmt.Sprintf("host%d.example.com", i), Test: test})
		}
	}
	all := known(checks...)
	for i, c := range checks {
		for _, n := range []string{"fra", "nyc", "tokyo"} {
			saw(all, c, n, events.OK, noon)
		}
		if i%100 == 0 {
			all.Outage(opened(c, fmt.Sprint(i), noon))
		}
	}
	for b.Loop() {
		all.Overview(noon)
		all.Matrix(noon, "", 1)
	}
}

func TestReservedPluginsAreNotListed(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	b.Presence(board.LastPresence{Node: "ams", Plugins: []string{events.SecretsPlugin, events.WebPlugin, "ssh"}, Time: noon})
	if got := b.Nodes(noon)[0].Plugins; !slices.Equal(got, []string{"ssh"}) {
		t.Errorf("the plugins are %q", got)
	}
}

// One message may say that an outage began and ended. Its end is recorded first, and is still listed last.
func TestStoryListsABeginningBeforeItsEnd(t *testing.T) {
	at := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	steps := board.Span{Notifications: []board.Notification{
		{Recipient: "ann@example.com", Event: events.Closed, Outcome: events.Sent, Time: at},
		{Recipient: "ann@example.com", Event: events.Opened, Outcome: events.Sent, Time: at},
	}}.Story(nil)
	if last := steps[len(steps)-1].Text; last != "notified ann@example.com: "+board.Happened(events.Closed) {
		t.Errorf("the last step is %q", last)
	}
}
