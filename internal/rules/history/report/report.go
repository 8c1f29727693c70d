package report

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Report says how available some checks were in a month.
type Report struct {
	Month   string    `json:"month"` // such as 2026-11, in UTC
	From    time.Time `json:"from"`
	Until   time.Time `json:"until"` // the end of the month, or now
	Over    bool      `json:"over"`  // the month is over
	Checks  []Line    `json:"checks"`
	Outages []Outage  `json:"outages"` // sorted by check, the oldest first
	Notes   []string  `json:"notes"`   // what the report can't say

	Customers bool   `json:"for_customers,omitempty"` // it has no evidence
	Total     *Total `json:"total,omitempty"`         // only for customers
}

const noEvidence = "the evidence of some outages: the history keeps it for a year"

// Line has the figures of one check.
type Line struct {
	events.MonthTotal
	Available    *float64 `json:"available_percent"`               // null: no time counts
	WithSilenced *float64 `json:"available_with_silenced_percent"` // the same if silenced time counted as down
	Missed       bool     `json:"missed"`                          // the availability is below the target
}

// Report returns the report about some checks.
func (l *Ledger) Report(cat events.Catalog, which Selection) Report {
	r := Report{Month: l.month, From: l.from, Until: l.until, Over: l.Over(), Checks: []Line{}, Outages: []Outage{}, Notes: []string{}}
	outages := l.outagesByCheck()
	known := map[events.Check]bool{}
	outside := omitted{}
	var forgotten, uncut int
	for _, c := range l.Checks() {
		in := l.selected(which, c)
		length := in.of(l.whole())
		if length == 0 {
			continue
		}
		listed := l.outagesIn(c, outages[c], in)
		total := l.total(c, cat, len(listed))
		if length < l.whole().length() {
			part, ran := l.cut(total, in)
			if len(total.Pieces) == 0 {
				known[c] = true
				uncut++
			}
			if !ran {
				continue
			}
			outside.add(total, in)
			total = part
			total.Outages = len(listed)
		}
		known[c] = true
		r.Checks = append(r.Checks, lineOf(total))
		r.Outages = append(r.Outages, listed...)
		forgotten += max(total.Outages-len(listed), 0)
	}
	slices.SortStableFunc(r.Checks, func(a, b Line) int {
		switch {
		case a.Missed != b.Missed:
			return cmp.Compare(b2i(b.Missed), b2i(a.Missed))
		case a.Missed:
			return cmp.Compare(*a.Available, *b.Available)
		default:
			return 0
		}
	})
	r.Notes = append(r.Notes, l.notes(r, forgotten)...)
	r.Notes = append(r.Notes, outside.notes()...)
	if note := l.groupsNote(which.groups(), cat); note != "" {
		r.Notes = append(r.Notes, note)
	}
	if uncut > 0 {
		r.Notes = append(r.Notes, events.Count(uncut, "check")+" whose host joined or left a group: the history can't divide this month")
	}
	var without []string
	for _, d := range cat.Sorted() {
		if !known[d.Check] && which.has(cat.Groups, d.Check) && l.selected(which, d.Check).contain(l.until) {
			without = append(without, d.Check.String())
		}
	}
	if len(without) > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("%s without a result in this month: %s", events.Count(len(without), "check"), phrase.Few(without, 3)))
	}
	return r
}

// notes says what is missing because the logs have forgotten it.
func (l *Ledger) notes(r Report, forgotten int) []string {
	notes := slices.Clone(l.extra)
	if forgotten > 0 {
		notes = append(notes, fmt.Sprintf("%s, which the history no longer has: only the longest of each check are stored for good", events.Count(forgotten, "outage")))
	}
	if slices.ContainsFunc(r.Outages, func(o Outage) bool { return o.Evidence == "" && !o.joined }) {
		notes = append(notes, noEvidence)
	}
	return notes
}

func b2i(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Missed counts the checks that have a target, and those that missed it.
func (r *Report) Missed() (missed, targets int) {
	for i := range r.Checks {
		if r.Checks[i].Target > 0 {
			targets++
		}
		missed += b2i(r.Checks[i].Missed)
	}
	return missed, targets
}

// Verdict says what became of a target.
type Verdict string

// The verdicts. There is none without a target, or if no time counts.
const (
	TargetMet    Verdict = "met"
	TargetMissed Verdict = "missed"
)

// Verdict returns what became of the check's target.
func (l *Line) Verdict() Verdict {
	switch {
	case l.Missed:
		return TargetMissed
	case l.Target > 0 && l.Available != nil:
		return TargetMet
	}
	return ""
}

// Verdict returns the worst one of all checks.
func (r *Report) Verdict() (worst Verdict) {
	for i := range r.Checks {
		if v := r.Checks[i].Verdict(); v == TargetMissed || worst == "" {
			worst = v
		}
	}
	return worst
}

func lineOf(t events.MonthTotal) Line {
	line := Line{
		MonthTotal: t, Available: past.Times{Up: t.Up, Down: t.Down}.PercentFor(t.Target),
		WithSilenced: past.Times{Up: t.Up, Down: t.Down + t.Silenced}.PercentFor(t.Target),
	}
	line.Longest, line.Downtimes = nil, nil // The report has the outages themselves.
	line.Pieces = nil
	line.Missed = t.Target > 0 && line.Available != nil && *line.Available < t.Target-past.Rounding
	return line
}
