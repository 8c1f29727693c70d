package alert

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestARecordKeepsOnlyMarksThatCanMatter(t *testing.T) {
	t.Parallel()
	end := resolved(10).said(5)
	for rule, c := range map[string]struct {
		marks []Mark
		want  string
	}{
		"the first and the last of a row":       {[]Mark{fired(0), fired(1), fired(2), fired(3)}, "fire 0, fire 3"},
		"also of resolves without a time":       {[]Mark{resolved(0), resolved(1).onNode("b"), resolved(2)}, "resolve 0, resolve 2"},
		"also of firings at several nodes":      {[]Mark{fired(0).said(0), fired(1).said(0).onNode("b"), fired(2).said(0)}, "fire 0, fire 2"},
		"also of acknowledgements":              {[]Mark{acked(0), acked(1).onNode("b"), acked(2)}, "acknowledge 0, acknowledge 2"},
		"also of one node's resolves":           {[]Mark{end, resolved(11).said(5), resolved(12).said(5)}, "resolve 10, resolve 12"},
		"the resolves of several nodes":         {[]Mark{end, resolved(11).said(5).onNode("b"), resolved(12).said(5)}, "resolve 10, resolve 11, resolve 12"},
		"a resolve without a time among others": {[]Mark{end, resolved(11), resolved(12).said(5)}, "resolve 10, resolve 11, resolve 12"},
		"another action in between":             {[]Mark{fired(0), acked(1), fired(2)}, "fire 0, acknowledge 1, fire 2"},
		"another severity in between":           {[]Mark{fired(0), warned(1), fired(2)}, "fire 0, warn 1, fire 2"},
		"the first after another action":        {[]Mark{acked(0), acked(1), resolved(2), resolved(3)}, "acknowledge 0, acknowledge 1, resolve 2, resolve 3"},
		"the one with the latest start":         {[]Mark{fired(10).said(0), fired(11).said(5), fired(12).said(0)}, "fire 10, fire 11, fire 12"},
		"the one that begins the firing anew":   {[]Mark{fired(0).said(0), fired(100).said(90), fired(110).said(90)}, "fire 0, fire 100, fire 110"},
		"but not the repetitions after it": {
			[]Mark{fired(0).said(0), fired(100).said(90), fired(110).said(90), fired(120).said(90), fired(130).said(90)}, "fire 0, fire 100, fire 130",
		},
		"the one without which the next would begin anew": {
			[]Mark{fired(0).said(0), fired(100).said(0), fired(110).said(90)}, "fire 0, fire 100, fire 110",
		},
		"also if one that is gone would have prevented that": {
			[]Mark{fired(0).said(0), fired(50).said(0), fired(100).said(0), fired(110).said(105)}, "fire 0, fire 100, fire 110",
		},
		"the late firing that is due first": {
			[]Mark{end, fired(20).said(0).onNode("b"), fired(21).said(0), fired(22).said(0)}, "resolve 10, fire 20, fire 21, fire 22",
		},
		"the one that has waited": {
			[]Mark{fired(0), fired(1).waitedSince(0), fired(2)}, "fire 0, fire 1, fire 2",
		},
		"no stale one": {[]Mark{end, fired(20).said(15), fired(30).said(0)}, "resolve 10, fire 20"},
	} {
		if got := listOf(thinned(c.marks)...); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

// A full record drops its oldest marks, but not those on which the state rests.
func TestAFullRecordKeepsItsState(t *testing.T) {
	t.Parallel()
	pairs := func(all []Mark, a, b func(int) Mark) []Mark {
		for i := 10; i < 50; i += 2 {
			all = append(all, a(i), b(i+1))
		}
		return all
	}
	oldResolve := func(at int) Mark { return resolved(at).said(0) }
	for rule, c := range map[string]struct {
		marks  []Mark
		begins string
	}{
		"the earliest outages go":                 {pairs(nil, fired, resolved), "fire 18, resolve 19,"},
		"the beginning of an open one stays":      {pairs([]Mark{fired(0)}, acked, fired), "fire 0, fire 19,"},
		"the end of a past one, but only its end": {pairs([]Mark{fired(0).said(0), resolved(1)}, acked, oldResolve), "resolve 1, resolve 19,"},
	} {
		kept := thinned(c.marks)
		if got := listOf(kept...); len(kept) != maxMarks || !strings.HasPrefix(got, c.begins) {
			t.Errorf("%s: %d marks: %s", rule, len(kept), got)
		}
	}
}

// firingOn returns the record of one firing, whose title is its host.
func firingOn(host string, at int) Record {
	r := Report{Sender: "prom", Key: "k", Member: "m", Action: Fire, Host: host, Alert: events.Alert{Title: host}, Node: "a", Received: second(at)}
	r.format = exactFormat
	return r.record()
}

func TestMergingFillsInWhatARecordLacks(t *testing.T) {
	t.Parallel()
	full := firingOn("db", 10)
	full.Manual = true
	full.Done = second(1)
	full.Calmed = second(2)
	full.Acked = second(3)
	full.Check = full.Marks[0].Check
	for name, got := range map[string]Record{"into nothing": Record{}.merged(full), "with nothing": full.merged(Record{}), "twice": full.merged(full)} {
		if !reflect.DeepEqual(got, full) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestARecordHasTheLatestTextAndOneCheck(t *testing.T) {
	t.Parallel()
	only := func(m Mark) Record { return Record{Marks: []Mark{m}} }
	late := firingOn("late", 30)
	late.Marks[0].Said = second(0)
	later := firingOn("db", 20)
	later.Marks[0].Said = second(15)
	warning := firingOn("db", 0)
	warning.Marks[0].Warning = true
	for rule, c := range map[string]struct {
		parts []Record
		want  string // the title, and the host of the check
	}{
		"a repetition brings its text, but no check": {[]Record{firingOn("db", 0), firingOn("web", 1)}, "web db"},
		"an older firing brings neither":             {[]Record{firingOn("web", 1), firingOn("db", 0)}, "web web"},
		"nor does a stale one":                       {[]Record{only(resolved(10).said(5)), later, late}, "db db"},
		"a record without a text leaves the text":    {[]Record{firingOn("db", 0), {Marks: []Mark{fired(1)}, Worded: second(1)}}, "db db"},
		"both stay until the end is in the log":      {[]Record{firingOn("db", 0), only(resolved(1)), {Calmed: second(1)}}, "db db"},
		"then both go":                               {[]Record{firingOn("db", 0), only(resolved(1)), {Done: second(1)}}, ""},
		"a warning has an end of its own":            {[]Record{warning, only(resolved(1)), {Calmed: second(1)}}, ""},
		"what still fires keeps both":                {[]Record{{Done: second(5)}, firingOn("db", 0)}, "db db"},
		"so does a firing that waits":                {[]Record{only(resolved(10).said(5)), late}, "late late"},
		"the first firing that isn't over names the check": {
			[]Record{{Marks: []Mark{firingOn("db", 0).Marks[0], resolved(1), firingOn("web", 2).Marks[0]}}, firingOn("mail", 3)}, "mail db",
		},
	} {
		var r Record
		for _, part := range c.parts {
			r = r.merged(part)
		}
		got := r.Check.Host
		if r.Alert != nil {
			got = r.Alert.Title + " " + got
		}
		if got != c.want || r.Over() != (c.want == "") || r.Worded.IsZero() != (c.want == "") {
			t.Errorf("%s: got %q, want %q: %+v", rule, got, c.want, r)
		}
	}
}

func TestRecordsDifferInTheirMarksAndTimes(t *testing.T) {
	t.Parallel()
	r := firingOn("db", 0)
	for name, change := range map[string]func(*Record){
		"marks":  func(r *Record) { r.Marks = []Mark{fired(1)} },
		"worded": func(r *Record) { r.Worded = second(1) },
		"done":   func(r *Record) { r.Done = second(1) },
		"calmed": func(r *Record) { r.Calmed = second(1) },
		"acked":  func(r *Record) { r.Acked = second(1) },
	} {
		other := r
		change(&other)
		if r.same(&other) {
			t.Errorf("%s makes no difference", name)
		}
	}
}

func TestWhatAMarkKeepsOfItsReport(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		report Report
		want   Mark
	}{
		"a resolve holds until its end": {Report{Action: Resolve, Starts: second(0), Ends: second(5)}, Mark{Said: second(5)}},
		"also if it names no start":     {Report{Action: Resolve, Ends: second(5)}, Mark{Said: second(5)}},
		"it ends a firing that took no time": {
			Report{Action: Resolve, Starts: second(0), Ends: second(0)}, Mark{Said: second(0).Add(time.Nanosecond)},
		},
		"it keeps its reason":            {Report{Action: Resolve, Reason: "why", format: exactFormat}, Mark{Reason: "why", Format: exactFormat}},
		"but not before the upgrade":     {Report{Action: Resolve, Reason: "why"}, Mark{}},
		"an acknowledgement has a name":  {Report{Action: Acknowledge, By: "ann"}, Mark{By: "ann"}},
		"a close says who and why":       {Report{Action: Close, By: "ann", Reason: "a test"}, Mark{Reason: "closed by ann: a test", Closer: Closer{"ann", "a test"}}},
		"a close without either of them": {Report{Action: Close}, Mark{Reason: "closed by a person", Closer: Closer{By: "a person"}}},
	} {
		c.want.Action = c.report.Action
		if got := c.report.record().Marks[0]; got != c.want {
			t.Errorf("%s: %+v", rule, got)
		}
	}
	closing := Report{Action: Close, Sender: "ann", Alert: events.Alert{Manual: true}}
	if r := closing.record(); r.Sender != "" || r.Manual {
		t.Errorf("who closes an alert has become its sender: %+v", r)
	}
}

func TestInvalidRecords(t *testing.T) {
	t.Parallel()
	other := CheckOf(Report{Sender: "prom", Key: "other", Host: "db"})
	resolves := func(n int) (all []Mark) {
		for i := range n {
			all = append(all, resolved(i))
		}
		return all
	}
	for name, c := range map[string]struct {
		change func(*Record)
		valid  bool
	}{
		"a firing":                  {func(*Record) {}, true},
		"as many marks as it holds": {func(r *Record) { r.Marks = resolves(maxMarks) }, true},
		"one more":                  {func(r *Record) { r.Marks = resolves(maxMarks + 1) }, false},
		"an id of other characters": {func(r *Record) { *r = Record{ID: strings.Repeat("?", events.AlertDigits)} }, false},
		"an id that is too long":    {func(r *Record) { *r = Record{ID: r.ID + events.AlertMark + r.ID} }, false},
		"a mark without a node":     {func(r *Record) { r.Marks = []Mark{resolved(0).onNode("")} }, false},
		"a firing without a sender": {func(r *Record) { r.Sender = "" }, false},
		"another alert's check":     {func(r *Record) { r.Check = other }, false},
		"another alert's firing": {func(r *Record) {
			r.Check = r.Marks[0].Check
			r.Marks[0].Check = other
		}, false},
	} {
		r := firingOn("db", 0)
		c.change(&r)
		if err := r.Validate(); (err == nil) != c.valid {
			t.Errorf("%s: %v", name, err)
		}
	}
}
