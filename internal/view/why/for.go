package why

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// waited says what became of an outage that a remark has made wait because of `for`. The remarks say it, since the file may have changed.
func (m *incident) waited(r events.Remark) string {
	rule := firstLine(r.Reason)
	tooShort := func(r events.Remark) bool { return r.Outage == m.outage() && cover.SaysTooShort(&r) }
	wasShort := m.closed != nil && slices.ContainsFunc(m.Remarks, tooShort)
	waiting := cover.Waiting(m.outage(), m.Remarks)
	switch {
	case wasShort && m.closed.Time.Before(r.Until):
		return fmt.Sprintf("it was too short: %s, and was over after %s", rule, fineSpan(m.closed.Time.Sub(m.began)))
	case wasShort:
		return rule + ", and it was up when the check ran once more"
	case m.closed == nil && waiting != nil:
		return fmt.Sprintf("it waits until %s: %s", m.clock(waiting.Until), firstLine(waiting.Reason))
	default:
		return "it waited at first: " + rule
	}
}

// brokenWait returns the gate of an outage whose wait hasn't run its course, and of which nobody is known to be notified.
func (m *incident) brokenWait() (g Gate, isBroken bool) {
	wait := cover.UnendedWait(m.outage(), m.Remarks)
	if wait == nil || len(m.sendings("")) > 0 {
		return g, false
	}
	rule := firstLine(wait.Reason)
	by := events.AcknowledgedBy(m.outage(), m.Remarks)
	switch {
	case m.removed() && (by == nil || !by.Time.Before(m.closed.Time)): // The removal itself acknowledges it.
		return Gate{State: Stopped, Why: "it ended while it waited" + aside(m.closed.Reason) + ": " + rule}, true
	case by != nil:
		return m.acknowledgedInWait(by, wait), true
	case m.closed == nil && m.lacks(Notices):
		why := "nothing can be committed (a disk fails, or too few nodes are up), so it doesn't wait (for): " +
			"people are notified after about 40 s, and that is recorded later"
		return Gate{State: Unclear, Why: why}, true
	}
	return g, false
}

func (m *incident) acknowledgedInWait(by, wait *events.Remark) Gate {
	g := Gate{State: Stopped}
	g.Why = fmt.Sprintf("%s acknowledged it at %s%s, while it waited: %s", by.By, m.clock(by.Time), aside(by.Reason), firstLine(wait.Reason))
	if m.closed == nil && !by.Ends.IsZero() {
		g.lead = "not notified so far"
		g.more = []string{
			"the acknowledgement ends at " + m.clock(by.Ends),
			fmt.Sprintf("people are notified at %s if it is still DOWN", m.clock(moment.Later(by.Ends, wait.Until))),
		}
	}
	return g
}

// dueAtOnce says, after a semicolon, why an outage didn't wait although its check has `for`. No remark says that, so it needs a file that
// hasn't changed since.
func (m *incident) dueAtOnce() string {
	def, _ := m.Catalog.Definition(m.Check)
	if m.Definition != nil {
		def = *m.Definition
	}
	isEdited := def.Edited.After(m.began) || m.Alert != nil && m.rerouted()
	if def.For == 0 || isEdited {
		return ""
	}
	var spans []cover.Down
	for _, o := range m.outages() {
		if o.began.Before(m.began) {
			spans = append(spans, cover.Down{From: o.began, Until: o.end})
		}
	}
	due := cover.DueTimes(append(spans, cover.Down{From: m.began}), def.For.Duration())
	if due[len(spans)].After(m.began) {
		return ""
	}
	return fmt.Sprintf("; it did not wait: the outages just before it had lasted %s (for), and silenced ones count, too", events.Span(def.For.Duration()))
}
