package why

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The gates of an alert: no node runs it, and nobody votes.

// alertGates replaces the gates before the commit.
func (m *incident) alertGates(gates []func() Gate) {
	for i := range slices.Index(Names, Committed) {
		gates[i] = needless
	}
	gates[slices.Index(Names, Seen)] = m.reported
	if m.Warning != nil {
		m.warningGates(gates)
	} else if m.rerouted() {
		gates[slices.Index(Names, Wanted)] = m.wantedBeforeEdit
	}
}

func needless() Gate { return Gate{State: Passed, Why: "not needed for an alert", Needless: true} }

func (m *incident) reported() Gate {
	switch {
	case m.happened():
		why := "by " + m.Sender() + " at " + m.clock(m.began)
		if m.removed() {
			why += "; " + firstLine(m.closed.Reason)
		}
		return Gate{State: Passed, Why: why + m.ruling()}
	default:
		return Gate{State: Stopped, Why: "this alert of " + m.Sender() + " was not open around " + m.clock(m.At) + "; dmonitor outages says when it was"}
	}
}

// rerouted reports whether the sender's file was edited after the alert began. What it said before isn't known.
func (m *incident) rerouted() bool {
	return !m.Alert.Manual && m.Catalog.Inbound[m.ReportedBy].Edited.After(m.began)
}

// ruling names the rules that count for the alert, each after a semicolon. Today's rules say nothing about an alert that had ended before.
func (m *incident) ruling() string {
	rules := strings.Join(oncall.Ruling(m.Catalog, m.Check), "; ")
	if rules == "" {
		return ""
	}
	if !m.rerouted() {
		return "; " + rules
	}
	edited := m.Catalog.Inbound[m.ReportedBy].Edited
	text := "; inbound.d/" + m.ReportedBy + " was edited later, at " + m.clock(edited) + ", so the rules of that time are unknown"
	if m.endedBefore(edited) {
		return text
	}
	return text + "; since the edit, " + rules
}

func (m *incident) endedBefore(t time.Time) bool {
	if m.Warning != nil {
		return !m.Warning.Ended.IsZero() && m.Warning.Ended.Before(t)
	}
	return m.closed != nil && m.closed.Time.Before(t)
}

// wantedBeforeEdit is wanted for an alert whose sender's file was edited after it began. The deliveries say for whom it was then.
func (m *incident) wantedBeforeEdit() Gate {
	edited := m.Catalog.Inbound[m.ReportedBy].Edited
	before := recipients(slices.DeleteFunc(m.sendings(""), func(d events.Delivery) bool { return d.Time.After(edited) }))
	today := m.wanted()
	wasSuppressed := today.Silence != nil || slices.ContainsFunc(today.Remarks, func(r events.Remark) bool { return r.Kind == events.Suppressed })
	switch {
	case len(before) > 0 && m.endedBefore(edited):
		return Gate{State: Passed, Why: "to " + alike.Few(before) + m.acknowledgement(today.Remarks), Remarks: today.Remarks}
	case len(before) > 0:
		today.State, today.Why = Passed, "at first to "+alike.Few(before)+"; since the edit, "+today.Why
	case m.endedBefore(edited) && !wasSuppressed:
		return Gate{State: Unclear, Why: "inbound.d/" + m.ReportedBy + " was edited after this alert, so its recipients of that time are unknown"}
	}
	return today
}
