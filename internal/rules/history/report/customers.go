package report

import (
	"slices"
	"strings"
)

// ForCustomers returns the report with figures and times only: without the names of nodes, the output of plugins, or errors of dmonitor.
func (r *Report) ForCustomers() Report {
	out := Report{Month: r.Month, From: r.From, Until: r.Until, Over: r.Over, Checks: slices.Clone(r.Checks), Outages: []Outage{}, Notes: []string{}, Customers: true}
	for _, o := range r.Outages {
		out.Outages = append(out.Outages, Outage{Check: o.Check, Opened: o.Opened, Ended: o.Ended, Down: o.Down, Silenced: o.Silenced, Uncounted: o.Uncounted})
	}
	for _, note := range r.Notes {
		what, _, _ := strings.Cut(note, ": ") // What follows the colon says why.
		if note != noEvidence {
			out.Notes = append(out.Notes, what)
		}
	}
	return out
}
