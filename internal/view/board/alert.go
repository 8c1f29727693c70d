package board

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Report is who has reported an alert, and what. It is the zero value if nodes run the check.
type Report struct {
	ReportedBy string        `json:"reported_by,omitempty"`
	Alert      *events.Alert `json:"alert,omitempty"`
}

// ReportOf returns the report in an event.
func ReportOf(o *events.Outage) Report { return Report{o.ReportedBy, o.Alert} }

// Called returns what people call a test, in one line: its name, or the title of the alert.
func (r Report) Called(test string) string {
	return strings.Join(strings.Fields(r.Alert.TitleOr(test)), " ")
}

// Sender returns in one line who has reported the alert.
func (r Report) Sender() string { return strings.Join(strings.Fields(r.ReportedBy), " ") }

// In returns a copy of a catalog in which the alert has a definition, and no other alert.
func (r Report) In(c events.Catalog, check events.Check) events.Catalog {
	return Reports{check: r}.In(c)
}

// Reports has the reports of some checks.
type Reports map[events.Check]Report

// In returns a copy of a catalog in which these alerts have definitions, and no others.
func (all Reports) In(c events.Catalog) events.Catalog {
	c.Alerts = nil
	for check, r := range all {
		if r.Alert == nil {
			continue
		}
		if c.Alerts == nil {
			c.Alerts = map[events.Check]events.Reported{}
		}
		c.Alerts[check] = events.Reported{Alert: *r.Alert, By: r.ReportedBy}
	}
	return c
}

// Name returns the test, or the title of an alert.
func (s Span) Name() string { return s.Called(s.Test) }

func (s *Span) isOpen() bool { return !s.Opened.IsZero() && s.Closed.IsZero() }

// definition returns the definition of an outage's check, and whether it has one: a check that was removed hasn't.
func (b *Board) definition(s *Span) (events.Definition, bool) {
	return s.In(b.catalog, s.Check).Definition(s.Check)
}

// WithAlerts returns the present catalog with the alerts that are open, warnings included.
func (b *Board) WithAlerts() events.Catalog {
	all := Reports{}
	for _, w := range b.AlertWarnings("") {
		all[w.Check] = w.Report
	}
	for _, s := range b.spans {
		if s.isOpen() && s.Alert != nil {
			all[s.Check] = s.Report
		}
	}
	return all.In(b.catalog)
}

// AlertWarnings lists the alerts of a host that are warnings, by name. Without a host, it lists all.
func (b *Board) AlertWarnings(host string) (all []Warned) {
	for _, f := range b.findings {
		if f.Alert != nil && f.Ended.IsZero() && (host == "" || f.Host == host) {
			all = append(all, Warned{Check: f.Check, Outputs: []SharedOutput{}, Since: f.Since, Report: Report{f.ReportedBy, f.Alert}})
		}
	}
	slices.SortFunc(all, func(x, y Warned) int { return x.Check.Compare(y.Check) })
	return all
}

// Titles returns the title of each alert's latest outage.
func (b *Board) Titles() map[events.Check]string {
	titles, opened := map[events.Check]string{}, map[events.Check]time.Time{}
	for _, s := range b.spans {
		if s.Alert != nil && s.Opened.After(opened[s.Check]) {
			titles[s.Check], opened[s.Check] = s.Name(), s.Opened
		}
	}
	return titles
}

// HasAlerts reports whether the board knows an alert of a host, also one that has ended.
func (b *Board) HasAlerts(host string) bool {
	for _, s := range b.spans {
		if s.Alert != nil && s.Host == host {
			return true
		}
	}
	return len(b.AlertWarnings(host)) > 0
}

// addAlerts adds the alerts to the warnings and the summary of an overview. They don't count as checks.
func (b *Board) addAlerts(o *Overview) {
	warnings, open := b.AlertWarnings(""), alertsIn(o.Open)
	o.Warnings = append(o.Warnings, warnings...)
	var parts []string
	if open > 0 {
		parts = append(parts, events.Count(open, "alert"))
	}
	if len(warnings) > 0 {
		parts = append(parts, events.Count(len(warnings), "reported warning"))
	}
	if len(parts) > 0 {
		o.Summary = strings.Join(parts, ", ") + "; " + o.Summary
	}
}

func alertsIn(all []Span) (n int) {
	for i := range all {
		if all[i].Alert != nil {
			n++
		}
	}
	return n
}

// Headline says what is down on the card's host: "ssh down", "2 of 5 checks down, 1 alert", or the title of an alert.
func (c Card) Headline() string {
	alerts := alertsIn(c.Down)
	checks := fmt.Sprintf("%d of %s down", len(c.Down)-alerts, events.Count(len(c.Down)-alerts+len(c.Others), "check"))
	switch {
	case len(c.Down) == 1 && alerts == 1:
		return c.Name()
	case len(c.Down) == 1:
		return c.Test + " down"
	case alerts == 0:
		return checks
	case alerts == len(c.Down):
		return events.Count(alerts, "alert")
	default:
		return checks + ", " + events.Count(alerts, "alert")
	}
}

// checksFirst orders the outages of a host, so that many alerts hide no check.
func checksFirst(x, y Span) int {
	return cmp.Or(strings.Compare(x.ReportedBy, y.ReportedBy), Natural(x.Name(), y.Name()), strings.Compare(x.Test, y.Test))
}

// Alerts counts the alerts among the outages of the card's host.
func (c Card) Alerts() int { return alertsIn(c.Down) }

// openReport returns the report of an alert's open outage or warning; the zero value if there is none.
func (b *Board) openReport(c events.Check) Report {
	for _, s := range b.spans {
		if s.Check == c && s.isOpen() {
			return s.Report
		}
	}
	for _, f := range b.findings {
		if f.Check == c && f.Ended.IsZero() {
			return Report{f.ReportedBy, f.Alert}
		}
	}
	return Report{}
}
