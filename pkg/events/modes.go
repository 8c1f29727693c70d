package events

import "slices"

// WarningMode is how a recipient is notified of warnings. Readers treat a mode that they don't know as daily.
type WarningMode string

// The modes. A recipient without one gets the digest if it is an operator, and nothing otherwise.
const (
	WarningsNow   WarningMode = "now"
	WarningsDaily WarningMode = "daily" // one digest on working days
	WarningsOff   WarningMode = "off"
)

// WarningModes lists every mode.
var WarningModes = []WarningMode{WarningsNow, WarningsDaily, WarningsOff}

// WarningsWanted returns how the recipient is notified of warnings.
func (r *Recipient) WarningsWanted() WarningMode {
	switch {
	case r.Warnings == "" && r.Operator:
		return WarningsDaily
	case r.Warnings == "":
		return WarningsOff
	case !slices.Contains(WarningModes, r.Warnings):
		return WarningsDaily
	default:
		return r.Warnings
	}
}

// ReportMode is which reports a recipient gets. Readers ignore a mode that they don't know.
type ReportMode string

// ReportsMonthly is a report about each month, on the first day of the next one.
const ReportsMonthly ReportMode = "monthly"
