package backtester

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// outage is one outage, alert or warning of a history, and what a run has made of it so far.
type outage struct {
	backtest.Story
	opening *events.Outage // as the history has it
	ending  events.Event   // empty: it is still open
	earlier bool           // it began before the history

	answers  []events.Remark // the acknowledgements and their undoing that wait for the first notification of a person
	notified time.Time       // when the history had that notification
	held     time.Time       // until when the last reason in Held applied; zero: to the end, or there is none
	notices  []string        // whose deliveries the bus has
}

func (o *outage) isOpen(at time.Time) bool { return o.Closed.IsZero() || at.Before(o.Closed) }

// event returns an event as the run's node commits it. The rules of today's format apply, whichever nodes there were.
func (o *outage) event(e events.Event, at time.Time) *events.Outage {
	made := &events.Outage{
		ID: events.EventID(o.Outage, e), Outage: o.Outage, Event: e, Check: o.Check, Time: at, Opened: o.Opened, Agree: 1, Able: 1, By: node,
		Format: events.Format, ReportedBy: o.opening.ReportedBy, Alert: o.opening.Alert,
	}
	status := events.OK
	if e == events.Opened {
		status = events.Fail
	}
	if e != events.Removed {
		made.Votes = []events.NodeVote{{Node: node, Site: node, Vote: status.Vote(), Status: status, Time: at}}
	}
	return made
}

// plot returns the outages of a history, the earliest first. It doesn't depend on the configuration.
func plot(h *backtest.History) []*outage {
	all := append(paired(h.Earlier, true), paired(h.Outages, false)...)
	inOrder(all, beginningOf(h))
	all = append(all, warnings(h, all)...)
	slices.SortStableFunc(all, func(a, b *outage) int { return a.Opened.Compare(b.Opened) })
	return all
}

// paired returns an outage for each beginning in a log, with its end.
func paired(log []events.Outage, earlier bool) (all []*outage) {
	byID := map[string]*outage{}
	for i := range log {
		e := &log[i]
		o := byID[e.Outage]
		if o == nil {
			o = newOutage(e)
			o.earlier = earlier
			byID[e.Outage] = o
			all = append(all, o)
		}
		if e.Event.Ends() && o.ending == "" {
			o.ending, o.Closed = e.Event, e.Time.Round(0)
		}
	}
	return all
}

func newOutage(e *events.Outage) *outage {
	o := &outage{opening: e, Outage: e.Outage, Check: e.Check, Opened: e.Opened.Round(0)}
	if e.Alert != nil {
		o.Title = e.Alert.Title
	}
	if e.Alert != nil && !e.Alert.Manual {
		o.Sender = e.ReportedBy
	}
	return o
}

// inOrder makes the outages of each check follow each other as in the log, whatever the arbiters' clocks said.
func inOrder(all []*outage, begins time.Time) {
	last := map[events.Check]*outage{}
	for _, o := range all {
		o.Opened = moment.Later(o.Opened, begins)
		if before := last[o.Check]; before != nil {
			o.Opened = moment.Later(o.Opened, cmp.Or(before.Closed, before.Opened))
			before.endBy(o.Opened)
		}
		if o.ending != "" {
			o.Closed = moment.Later(o.Closed, o.Opened)
		}
		last[o.Check] = o
	}
}

// endBy ends an outage at a moment, unless it is over by then.
func (o *outage) endBy(at time.Time) {
	if o.isOpen(at) {
		o.ending, o.Closed = cmp.Or(o.ending, events.Closed), at
	}
}

// warnings returns the stored warnings as outages, sorted by check. None overlaps a real outage of its alert.
func warnings(h *backtest.History, outages []*outage) (all []*outage) {
	byCheck := map[events.Check]*outage{}
	for i := range h.Warnings {
		f := &h.Warnings[i]
		o := newOutage(&events.Outage{Outage: events.OutageID(f.Check, "warning"), Check: f.Check, Opened: f.Since, ReportedBy: f.ReportedBy, Alert: f.Alert})
		o.Warning = true
		if !f.Ended.IsZero() {
			o.endBy(moment.Later(f.Ended.Round(0), o.Opened))
		}
		byCheck[f.Check] = o
	}
	for _, o := range outages {
		switch w := byCheck[o.Check]; {
		case w == nil:
		case o.Opened.After(w.Opened):
			w.endBy(o.Opened)
		case o.isOpen(w.Opened):
			delete(byCheck, o.Check)
		}
	}
	for _, w := range byCheck {
		all = append(all, w)
	}
	slices.SortFunc(all, func(a, b *outage) int { return a.Check.Compare(b.Check) })
	return all
}

// whyNot returns why a configuration has no such outage; empty if it has.
func (o *outage) whyNot(c *events.Catalog) backtest.Hold {
	a := o.opening.Alert
	_, isConfigured := c.Checks[o.Check]
	sender, hasSender := c.Inbound[o.Sender]
	switch {
	case a == nil && isConfigured, a != nil && a.Manual && !o.Warning:
		return ""
	case a != nil && a.Manual:
		return backtest.AsWarning
	case a == nil, !hasSender:
		return backtest.Gone
	case o.hasLostLabels() && treatsByLabels(&sender):
		return backtest.AsWarning
	}
	bySeverity := inbound.Try([]events.AlertLabel{{Name: severity, Value: a.Severity}}, events.Inbound{})
	kept, _ := inbound.Treat([]alert.Report{{Action: alert.Fire, Alert: *a, Warning: bySeverity.Warning}}, &sender)
	switch {
	case len(kept) == 0:
		return backtest.Ignored
	case kept[0].Warning:
		return backtest.AsWarning
	default:
		return ""
	}
}

// severity is the one label that a warning keeps after its end.
const severity = "severity"

func (o *outage) hasLostLabels() bool { return o.Warning && lostLabels(o.opening.Alert, o.Closed) }

// lostLabels reports whether a warning is stored without its labels, because it has ended.
func lostLabels(a *events.Alert, ended time.Time) bool {
	return !ended.IsZero() && len(a.Labels)+len(a.Fields) == 0
}

// treatsByLabels reports whether it depends on more than its severity what an alert of a sender is.
func treatsByLabels(sender *events.Inbound) bool {
	isOther := func(m events.LabelMatch) bool { return !strings.EqualFold(m.Name, severity) }
	return slices.ContainsFunc(sender.Rules, func(r events.AlertRule) bool { return r.As != "" && slices.ContainsFunc(r.Labels, isOther) })
}
