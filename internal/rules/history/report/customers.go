package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// longGap is the least time without a measurement that customers are told of. Their table has no column for it.
const longGap = time.Hour

// Total has the sums of all checks in a report.
type Total struct {
	Available *float64      `json:"available_percent"` // null: no time counts
	Up        events.Millis `json:"up_ms"`
	Down      events.Millis `json:"down_ms"`
	Outages   int           `json:"outages"`
}

// AvailableText returns the availability for people, or a dash.
func (t *Total) AvailableText() string { return percentText(t.Available, past.Decimals(0)) }

// ForCustomers returns the report with a total, and with figures and times only: without the names of nodes, the output of plugins, or
// errors of dmonitor.
func (r *Report) ForCustomers() Report {
	out := Report{
		Month: r.Month, From: r.From, Until: r.Until, Over: r.Over, Checks: slices.Clone(r.Checks), Outages: []Outage{}, Notes: []string{},
		Customers: true, Total: &Total{},
	}
	for _, o := range r.Outages {
		out.Outages = append(out.Outages, Outage{Check: o.Check, Opened: o.Opened, Ended: o.Ended, Down: o.Down, Silenced: o.Silenced, Uncounted: o.Uncounted})
	}
	for _, note := range r.Notes {
		what, _, _ := strings.Cut(note, ": ") // What follows the colon says why.
		if note != noEvidence {
			out.Notes = append(out.Notes, what)
		}
	}
	var longest time.Duration
	gaps := 0
	for _, l := range r.Checks {
		out.Total.Up += l.Up
		out.Total.Down += l.Down
		out.Total.Outages += l.Outages
		if gap := (l.Blind + l.Unmonitored).Duration(); gap >= longGap {
			longest = max(longest, gap)
			gaps++
		}
	}
	if gaps > 0 {
		out.Notes = append(out.Notes, fmt.Sprintf("the measurements of %s for up to %s", events.Count(gaps, "check"), events.Span(longest)))
	}
	out.Total.Available = past.Times{Up: out.Total.Up, Down: out.Total.Down}.Percent()
	return out
}

// HasTargets reports whether any check has a target.
func (r *Report) HasTargets() bool {
	_, targets := r.Missed()
	return targets > 0
}

// Silenced returns the reader's word for silenced time.
func (r *Report) Silenced() string {
	if r.Customers {
		return "maintenance"
	}
	return "silenced"
}
