package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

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

	Customers bool `json:"for_customers,omitempty"` // it has no evidence
}

const noEvidence = "the evidence of some outages: the history keeps it for a year"

// Line has the figures of one check.
type Line struct {
	events.MonthTotal
	Available    *float64 `json:"available_percent"`               // null: no time counts
	WithSilenced *float64 `json:"available_with_silenced_percent"` // the same if silenced time counted as down
	Missed       bool     `json:"missed"`                          // the availability is below the target
}

// Report returns the report about the checks that wants selects.
func (l *Ledger) Report(cat events.Catalog, wants func(events.Check) bool) Report {
	r := Report{Month: l.month, From: l.from, Until: l.until, Over: l.until.Equal(l.to), Checks: []Line{}, Outages: []Outage{}, Notes: []string{}}
	outages, known, forgotten := l.outagesByCheck(), map[events.Check]bool{}, 0
	for _, c := range l.Checks() {
		if !wants(c) {
			continue
		}
		known[c] = true
		line := lineOf(l.total(c, cat, len(outages[c])))
		r.Checks = append(r.Checks, line)
		r.Outages = append(r.Outages, outages[c]...)
		forgotten += max(line.Outages-len(outages[c]), 0)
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
	var without []string
	for _, d := range cat.Sorted() {
		if wants(d.Check) && !known[d.Check] {
			without = append(without, d.Check.String())
		}
	}
	if len(without) > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("%s without a result in this month: %s", events.Count(len(without), "check"), some(without)))
	}
	return r
}

// notes says what is missing because the logs have forgotten it.
func (l *Ledger) notes(r Report, forgotten int) []string {
	notes := slices.Clone(l.extra)
	if forgotten > 0 {
		notes = append(notes, fmt.Sprintf("%s, which the history no longer has: only the longest of each check are stored for good", events.Count(forgotten, "outage")))
	}
	if slices.ContainsFunc(r.Outages, func(o Outage) bool { return o.Evidence == "" }) {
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

// some names at most three of a list.
func some(all []string) string {
	if len(all) > 3 {
		return strings.Join(all[:3], ", ") + fmt.Sprintf(" and %d more", len(all)-3)
	}
	return strings.Join(all, ", ")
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
	digits := digitsOf(t.Target)
	line := Line{MonthTotal: t, Available: percent(t.Up, t.Down, digits), WithSilenced: percent(t.Up, t.Down+t.Silenced, digits)}
	line.Longest, line.Downtimes = nil, nil // The report has the outages themselves.
	line.Missed = t.Target > 0 && line.Available != nil && *line.Available < t.Target-rounding
	return line
}

// rounding is more than the error of a percentage as a float64.
const rounding = 1e-9

// percent returns the availability, rounded down to some digits: only a check that was never down has 100. It returns nil if both times
// are 0.
func percent(up, down events.Millis, digits int) *float64 {
	if up+down <= 0 {
		return nil
	}
	scale := math.Pow10(digits)
	p := math.Floor(100*scale*(float64(up)/float64(up+down))+rounding) / scale
	return &p
}

// digitsOf returns how many decimals a percentage needs next to a target: two, or as many as the target has.
func digitsOf(target float64) int {
	_, decimals, _ := strings.Cut(strconv.FormatFloat(target, 'f', -1, 64), ".")
	return min(max(len(decimals), 2), 6)
}
