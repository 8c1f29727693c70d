package alert

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An event has the time at which its report was received, and ids that follow from it. So all arbiters word it alike.

// testField marks the alert of a sender's test. It is one of the Fields, and stored alerts have it there.
var testField = events.AlertLabel{Name: "dmonitor_test", Value: "true"}

// IsTest reports whether an alert is only its sender's test.
func IsTest(a *events.Alert) bool { return slices.Contains(a.Fields, testField) }

func (r *Record) text(m Mark) *events.Alert {
	a := events.Alert{Title: m.Check.Test, Manual: r.Manual}
	if r.Alert != nil {
		a = *r.Alert
	}
	a.Severity = m.Severity
	if m.Test && len(a.Fields) < events.MaxAlertFields {
		a.Fields = append(slices.Clip(a.Fields), testField)
	}
	if m.More > 0 {
		a.Title = fmt.Sprintf("At least %s from %s", events.Count(m.More, "more "+kind(m.Warning)), r.Sender)
	}
	return &a
}

func vote(m Mark, status events.Status, output string) []events.NodeVote {
	return []events.NodeVote{{Node: m.Node, Site: m.Node, Vote: status.Vote(), Status: status, Output: output, Time: m.At}}
}

func roundOf(m Mark) string { return "alert-" + strconv.FormatInt(m.At.UnixNano(), 36) }

func (r *Record) opened(m Mark, by string) *events.Outage {
	id, a := events.OutageID(r.check(m), roundOf(m)), r.text(m)
	a.NoExpiry = m.Expire == 0 && m.More == 0 // An overflow ends by itself.
	return &events.Outage{
		ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: r.check(m), Time: m.At, Opened: m.At, Agree: 1, Able: 1,
		Votes: vote(m, events.Fail, a.Title), Round: roundOf(m), Reason: "reported by " + r.Sender, By: by, ReportedBy: r.Sender, Alert: a,
	}
}

// ended returns the event by which a report ends an outage.
func ended(open *events.Outage, m Mark, by string) *events.Outage {
	o := *open
	o.Event, o.Time, o.Votes, o.Round, o.Reason, o.By = events.Removed, m.At, nil, "", m.Reason, by
	if m.Action == Resolve && m.Reason != "" {
		o.Reason = o.ReportedBy + " " + m.Reason
	}
	if m.Action == Resolve && m.Reason == "" {
		o.Event, o.Round, o.Reason = events.Closed, roundOf(m), "resolved by "+o.ReportedBy
		o.Votes = vote(m, events.OK, "resolved")
		if m.Caveat != "" {
			o.Reason += ": " + m.Caveat
			o.Votes = vote(m, events.Warning, m.Caveat)
		}
	}
	if m.Action == Fire {
		o.Reason = o.ReportedBy + " now reports it as a warning"
	}
	o.ID = events.EventID(o.Outage, o.Event)
	return &o
}

// warning returns the finding that a report begins. As with checks, one that comes back within a day is no news.
func (r *Record) warning(m Mark, before *events.Finding, by string, now time.Time) *events.Finding {
	a := r.text(m)
	f := &events.Finding{
		Kind: events.FindingWarning, Check: r.check(m), Since: m.At, Noted: now, Output: a.Title, Votes: vote(m, events.Warning, a.Title),
		By: by, ReportedBy: r.Sender, Alert: a,
	}
	if before != nil && m.At.Sub(before.Ended) < Memory {
		f.Noted = before.Noted
	}
	return f
}

// calmed returns a finding that has ended. It is kept for a week, so only its title stays.
func calmed(f events.Finding, m Mark, by string) *events.Finding {
	f.Ended, f.By = m.At, by
	if a := f.Alert; a != nil {
		f.Alert = &events.Alert{Title: a.Title, Severity: a.Severity, Manual: a.Manual, Recipients: a.Recipients}
	}
	return &f
}

// acknowledged returns the remark about an outage, without its step and id.
func acknowledged(open *events.Outage, m Mark) *events.Remark {
	return &events.Remark{
		Outage: open.Outage, Check: open.Check, Kind: events.Acknowledged, Code: remarkcode.Plain, Time: m.At, By: cmp.Or(m.By, open.ReportedBy),
		Reason: "acknowledged in " + open.ReportedBy,
	}
}
