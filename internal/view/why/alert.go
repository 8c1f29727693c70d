package why

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/reach"
)

// The gates of an alert: no node runs it, and nobody votes.

// alertGates replaces the gates before the commit.
func (m *incident) alertGates(gates []func() Gate) {
	for i := range slices.Index(Names, Committed) {
		gates[i] = func() Gate { return Gate{State: Passed, Why: "not needed for an alert", Needless: true} }
	}
	gates[slices.Index(Names, Seen)] = m.reported
}

func (m *incident) reported() Gate {
	switch {
	case m.happened():
		why := "by " + m.Sender() + " at " + m.clock(m.began)
		if m.removed() {
			why += "; " + firstLine(m.closed.Reason)
		}
		return Gate{State: Passed, Why: why + m.ruling()}
	case m.Warning:
		return Gate{State: Stopped, Why: m.Sender() + " reports it as a warning, which wakes nobody; it goes to its recipients who get warnings, or else to the operators" + m.ruling()}
	default:
		return Gate{State: Stopped, Why: "this alert of " + m.Sender() + " was not open around " + m.clock(m.At) + "; dmonitor outages says when it was"}
	}
}

// ruling names the rules that count for the alert, each after a semicolon. Only today's rules are known.
func (m *incident) ruling() (text string) {
	for _, sentence := range reach.Ruling(m.Catalog, m.Check) {
		text += "; " + sentence
	}
	if edited := m.Catalog.Inbound[m.ReportedBy].Edited; text != "" && m.happened() && edited.After(m.began) {
		text += "; that file was edited later, at " + m.clock(edited)
	}
	return text
}
