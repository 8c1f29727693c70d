package report_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	november = time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC)
	december = november.AddDate(0, 1, 0)
	www      = events.Check{Host: "www.example.com", Test: "http"}
)

const step = 30 * time.Minute

func at(day, hour, minute int) time.Time {
	return november.AddDate(0, 0, day-1).Add(time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute)
}

var every report.Selection

func open(t interface {
	Helper()
	Fatal(...any)
}, now time.Time,
) *report.Ledger {
	t.Helper()
	l, err := report.NewLedger("2026-11", now)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// catalog returns a configuration with some checks and their targets.
func catalog(targets map[events.Check]float64) events.Catalog {
	cat := events.Catalog{Checks: map[events.Check]events.Definition{}, Hosts: map[string]events.HostFile{}}
	for c, target := range targets {
		cat.Checks[c] = events.Definition{Check: c, Target: target}
	}
	return cat
}

func opened(c events.Check, when time.Time) events.Outage {
	id := events.OutageID(c, when.String())
	return events.Outage{
		Outage: id, ID: events.EventID(id, events.Opened), Event: events.Opened, Check: c, Time: when, Opened: when, Agree: 2, Able: 3,
		Votes: []events.NodeVote{
			{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Output: "connection refused\nmore"},
			{Node: "nyc", Site: "nyc", Vote: events.Down, Status: events.Fail, Output: "connection refused"},
			{Node: "sgp", Site: "sgp", Vote: events.Up, Status: events.OK, Output: "OK"},
		},
	}
}

func closed(o events.Outage, when time.Time) events.Outage {
	o.ID, o.Event, o.Time = events.EventID(o.Outage, events.Closed), events.Closed, when
	o.Votes = []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Up, Status: events.OK, Output: "HTTP 200"}}
	return o
}

// history is what happened to a check, as the logs have it: outages, silences, and the times at which nobody could tell.
type history struct {
	from     time.Time // the first result
	outages  []events.Outage
	silences []events.Silence
	blind    []bool // by step of the month
	unseen   []bool
}

// drawHistory invents a history. Outages may begin before the month and end after it, and silences begin at any time.
func drawHistory(t *rapid.T) history {
	steps := int(december.Sub(november) / step)
	h := history{blind: make([]bool, steps), unseen: make([]bool, steps)}
	h.from = november.Add(-10 * 24 * time.Hour)
	if rapid.Bool().Draw(t, "new") {
		h.from = november.Add(time.Duration(rapid.IntRange(0, steps/2).Draw(t, "first")) * step)
	}
	for when := h.from; ; {
		when = when.Add(time.Duration(rapid.IntRange(1, 400).Draw(t, "up")) * step)
		end := when.Add(time.Duration(rapid.IntRange(1, 150).Draw(t, "down")) * step)
		if !when.Before(december) {
			break
		}
		o := opened(www, when)
		h.outages = append(h.outages, o, closed(o, end))
		when = end
	}
	for i := range rapid.IntRange(0, 5).Draw(t, "silences") {
		from := november.Add(time.Duration(rapid.IntRange(-100, steps).Draw(t, "silenced")) * step)
		h.silences = append(h.silences, events.Silence{
			ID: fmt.Sprint(i), Pattern: rapid.SampledFrom([]string{"www.*", "*/http", "db.example.com"}).Draw(t, "pattern"),
			From: from, Until: from.Add(time.Duration(rapid.IntRange(1, 200).Draw(t, "for")) * step),
		})
	}
	for _, unknown := range [][]bool{h.blind, h.unseen} {
		for range rapid.IntRange(0, 3).Draw(t, "gaps") {
			from, length := rapid.IntRange(0, steps-1).Draw(t, "gap"), rapid.IntRange(1, 150).Draw(t, "length")
			for i := from; i < min(from+length, steps); i++ {
				unknown[i] = true
			}
		}
	}
	return h
}

func (h *history) isOpen(when time.Time) bool {
	for i := 0; i < len(h.outages); i += 2 {
		if !when.Before(h.outages[i].Time) && when.Before(h.outages[i+1].Time) {
			return true
		}
	}
	return false
}

// state returns as what a moment counts.
func (h *history) state(when time.Time) string {
	i := int(when.Sub(november) / step)
	switch {
	case when.Before(h.from):
		return "none"
	case when.Before(november):
		return "up"
	case h.unseen[i]:
		return "unseen"
	case h.blind[i]:
		return "blind"
	case !h.isOpen(when):
		return "up"
	case slices.ContainsFunc(h.silences, func(s events.Silence) bool { return events.Groups(nil).Silenced(&s, www, when) }):
		return "silenced"
	default:
		return "down"
	}
}

// summaries returns what an arbiter writes for each day (or each hour) from a moment until another.
func (h *history) summaries(p events.Period, from, to time.Time) (all []events.Summaries) {
	for ; from.Before(to); from = from.Add(p.Length()) {
		s := events.Summary{Period: p, Check: www, From: from}
		for when := from; when.Before(from.Add(p.Length())); when = when.Add(step) {
			switch h.state(when) {
			case "up":
				s.Up += events.Millis(step)
			case "down":
				s.Down += events.Millis(step)
				s.Downtimes = events.AddDowntime(s.Downtimes, events.Downtime{From: when, Until: when.Add(step), Down: events.Millis(step)})
			case "silenced":
				s.Silenced += events.Millis(step)
				s.Downtimes = events.AddDowntime(s.Downtimes, events.Downtime{From: when, Until: when.Add(step), Silenced: events.Millis(step)})
			case "blind":
				s.Blind += events.Millis(step)
			}
		}
		if !h.from.Before(from.Add(p.Length())) {
			continue // nobody knew the check
		}
		all = append(all, events.Summaries{Period: p, Part: events.SummaryPart(www), From: from, Checks: []events.Summary{s}})
	}
	return all
}

// A report agrees with what anybody can add up from the log of outages and the silences, moment by moment. It is the same whether it is made
// from days or from hours, if messages come twice, and from the stored totals.
func TestRecomputed(t *testing.T) {
	cat := catalog(map[events.Check]float64{www: 99})
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		want := map[string]time.Duration{}
		known := h.from.Before(november)
		for when := november; when.Before(december); when = when.Add(step) {
			state := h.state(when)
			if known || state != "unseen" { // A check counts from its first result.
				want[state] += step
				known = known || state != "none"
			}
		}
		l := open(t, december.AddDate(0, 0, 3))
		days := h.summaries(events.Day, november.AddDate(0, 0, -1), december)
		if lost := rapid.IntRange(1, len(days)).Draw(t, "days without a summary"); lost < len(days) {
			days = slices.Delete(days, lost, lost+1)
		}
		for _, s := range slices.Concat(days, days, h.summaries(events.Hour, november, december)) {
			l.AddSummaries(s)
		}
		l.AddSilences(h.silences)
		for _, o := range slices.Concat(h.outages, h.outages) {
			l.AddOutage(o)
		}
		r := l.Report(cat, every)
		if len(r.Checks) == 0 {
			if want["up"]+want["down"]+want["silenced"]+want["blind"] > 0 {
				t.Fatalf("the check is missing; want %v", want)
			}
			return
		}
		got := r.Checks[0]
		for state, d := range map[string]events.Millis{"up": got.Up, "down": got.Down, "silenced": got.Silenced, "blind": got.Blind} {
			if d.Duration() != want[state] {
				t.Fatalf("%v %s, want %v", d, state, want[state])
			}
		}
		if d := got.Unmonitored.Duration(); d > want["unseen"] || want["unseen"]-d >= 2*events.Day.Length() {
			t.Fatalf("%v unmonitored, want %v without a part of the first day", d, want["unseen"])
		}
		// The list of outages adds up to the table.
		open, silenced := time.Duration(0), time.Duration(0)
		for _, o := range r.Outages {
			open, silenced = open+(o.Down+o.Silenced).Duration(), silenced+o.Silenced.Duration()
		}
		if open != want["down"]+want["silenced"] || silenced != want["silenced"] {
			t.Fatalf("the outages add up to %v, %v of it silenced; want %v", open, silenced, want)
		}
		storedTotalsSayTheSame(t, l, &h, cat, r)
	})
}

// storedTotalsSayTheSame makes the report again from the totals, as they come back from the log.
func storedTotalsSayTheSame(t *rapid.T, l *report.Ledger, h *history, cat events.Catalog, want report.Report) {
	var parts []events.Month
	for _, m := range l.Totals(cat, "fra") {
		data, err := events.Encode(&m)
		if err != nil {
			t.Fatal(err)
		}
		back, err := events.Decode[events.Month](m.Subject(), data)
		if err != nil {
			t.Fatal(err)
		}
		parts = append(parts, back)
	}
	again := open(t, december.AddDate(0, 0, 3))
	if again.AddTotals(parts[1:]) {
		t.Fatal("totals without their first part are used")
	}
	if !again.AddTotals(parts) {
		t.Fatal("the totals are not used")
	}
	again.AddSilences(h.silences)
	if got := again.Report(cat, every).Checks; fmt.Sprintf("%+v", flat(got)) != fmt.Sprintf("%+v", flat(want.Checks)) {
		t.Fatalf("from the totals\n%+v, want\n%+v", got, want.Checks)
	}
	for _, o := range h.outages {
		again.AddOutage(o)
	}
	if got := again.Report(cat, every).Outages; !slices.Equal(got, want.Outages) {
		t.Fatalf("from the totals, the outages are\n%+v, want\n%+v", got, want.Outages)
	}
}

// flat replaces the pointers, so that lines can be compared.
func flat(lines []report.Line) (out []string) {
	for _, l := range lines {
		out = append(out, fmt.Sprintf("%+v %s %s %v", l.MonthTotal, l.AvailableText(), l.WithSilencedText(), l.Missed))
	}
	return out
}

// add adds a check that was up for all of November, except for some time on one day.
func add(l *report.Ledger, c events.Check, on int, down, silenced time.Duration) {
	for day := november; day.Before(december); day = day.AddDate(0, 0, 1) {
		s := events.Summary{Period: events.Day, Check: c, From: day, Up: events.Millis(24 * time.Hour)}
		if day.Day() == on {
			s.Up, s.Down, s.Silenced = s.Up-events.Millis(down+silenced), events.Millis(down), events.Millis(silenced)
		}
		l.AddHour(s) // one check by itself
	}
}

// A target is missed only if the availability is below it, whatever is left after rounding. Checks that missed theirs come first.
func TestTargets(t *testing.T) {
	month := december.Sub(november)
	check := func(name string) events.Check { return events.Check{Host: name, Test: "http"} }
	targets := map[events.Check]float64{check("a"): 0, check("b"): 99.9, check("c"): 99.9, check("d"): 99.999, check("e"): 100, check("f"): 100, check("g"): 99}
	l := open(t, december)
	add(l, check("a"), 1, 5*time.Hour, 0)
	add(l, check("b"), 1, month/1000, 0)
	add(l, check("c"), 1, month/1000+time.Second, 0)
	add(l, check("d"), 1, 27*time.Second, 0)
	add(l, check("e"), 1, 0, 0)
	add(l, check("f"), 1, time.Millisecond, 0)
	add(l, check("g"), 1, 0, 10*time.Hour)
	r := l.Report(catalog(targets), every)
	var got []string
	for _, c := range r.Checks {
		got = append(got, fmt.Sprintf("%s %s %v", c.Host, c.AvailableText(), c.Missed))
	}
	want := []string{
		"c 99.89 % true", "f 99.99 % true", "d 99.998 % true",
		"a 99.30 % false", "b 99.90 % false", "e 100.00 % false", "g 100.00 % false",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if s := r.Summary(); s != "7 checks, 0 outages. 3 of 6 checks missed the target." {
		t.Error(s)
	}
	if text := r.Text(); !strings.Contains(text, "g/http: 98.61 % available if silenced time counted as down") {
		t.Errorf("it doesn't say that the target of g was met only because of a silence:\n%s", text)
	}
}

func TestAlertsAreInNoReport(t *testing.T) {
	l, o := open(t, at(20, 0, 0)), opened(events.Check{Host: "www", Test: "disk-1"}, at(2, 0, 0))
	o.ReportedBy, o.Alert = "prometheus", &events.Alert{Title: "Disk"}
	l.AddOutage(o)
	if r := l.Report(catalog(nil), every); len(r.Checks) > 0 {
		t.Errorf("the report has %+v", r.Checks)
	}
}
