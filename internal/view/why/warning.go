package why

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The gates of an alert that is a warning. A delivery doesn't say which warnings its message had. But each message has all that are new
// since the last one, so a warning is in its recipient's first message after it began, or after a silence has ended.

// warningGates replaces the gates of an outage.
func (m *incident) warningGates(gates []func() Gate) {
	gates[slices.Index(Names, Seen)] = m.reportedWarning
	gates[slices.Index(Names, Committed)] = needless
	gates[slices.Index(Names, Wanted)] = m.warningWanted
	gates[slices.Index(Names, Sent)] = m.warningSent
}

func (m *incident) reportedWarning() Gate {
	why := "by " + m.Sender() + " at " + m.clock(m.began) + " as a warning, which wakes nobody"
	if !m.Warning.Ended.IsZero() {
		why += "; it ended at " + m.clock(m.Warning.Ended)
	}
	return Gate{State: Passed, Why: why + m.ruling()}
}

func (m *incident) warned() []events.Recipient {
	return oncall.Warned(m.Catalog, m.Check, m.Warning.Noted)
}

// whoTakesWarnings says who gets a warning of a check that nodes run. Which message had an earlier one isn't stored.
func (m *incident) whoTakesWarnings() string {
	var to []string
	for _, r := range oncall.Warned(m.Catalog, m.Check, m.Now) {
		to = append(to, r.Address+" "+oncall.WarnedWhen(r, m.Now, m.until))
	}
	text := "its warnings go to " + cmp.Or(strings.Join(to, ", and to "), "nobody")
	if detour := oncall.WarningDetour(m.Catalog, m.Check, m.Now); detour != "" {
		text += ": " + detour
	}
	return text
}

// rewired reports whether a file was edited during or after the warning that may have changed who gets it.
func (m *incident) rewired() bool {
	editedLater := func(r events.Recipient) bool { return r.Edited.After(m.began) }
	concerned := slices.Concat(oncall.Recipients(m.Catalog, m.Check), m.warned(), oncall.OperatorSettings(m.Catalog))
	return m.rerouted() || slices.ContainsFunc(concerned, editedLater)
}

func (m *incident) warningWanted() Gate {
	detour := oncall.WarningDetour(m.Catalog, m.Check, m.Warning.Noted)
	var to []string
	for _, r := range m.warned() {
		to = append(to, r.Address+" "+oncall.WarnedWhen(r, m.Warning.Noted, m.until))
	}
	g := Gate{State: Passed, Why: "to " + strings.Join(to, ", and to ")}
	switch {
	case len(to) == 0 && detour == "":
		g.State, g.Why = Stopped, `nobody is wanted: its file says "recipients: none"`
	case len(to) == 0:
		g.State, g.Why = Stopped, "this warning reaches nobody: "+detour
	case detour != "":
		g.Why += "; " + detour
	}
	if m.rewired() {
		g.Why = "by today's files, which were edited after it began, " + g.Why
		if g.State == Stopped {
			g.State = Unclear
		}
	}
	return g
}

func (m *incident) warningSent() Gate {
	var sent, failed []events.Delivery
	for _, r := range m.warned() {
		for _, d := range m.firstMessage(r) {
			switch {
			case r.Edited.After(d.Time) || m.Catalog.Inbound[m.ReportedBy].Edited.After(d.Time): // It may have been about other warnings.
			case d.Outcome == events.Sent:
				sent = append(sent, d)
			default:
				failed = append(failed, d)
			}
		}
	}
	slices.SortStableFunc(sent, func(a, b events.Delivery) int { return a.Time.Compare(b.Time) })
	g := Gate{State: Stopped, Deliveries: slices.Concat(sent, failed)}
	switch {
	case len(sent) > 0:
		g.State, g.Why = Passed, "notified "+m.firstNotified(sent)
		g.lead = g.Why
	case len(failed) > 0:
		g.Why = gaveUp(recipients(failed), &failed[len(failed)-1])
	case m.lacks(Deliveries):
		g.State, g.Why = Unclear, deliveriesUnread
	case m.rewired() && len(m.Deliveries) > 0:
		g.State, g.Why = Unclear, "the files were edited after this warning began, and who got it before that isn't stored"
	default:
		g.lead, g.Why = m.warningWaits()
	}
	return g
}

// warningWaits says why no message has had the warning.
func (m *incident) warningWaits() (lead, why string) {
	if !m.Warning.Ended.IsZero() {
		return "not notified", "this warning ended at " + m.clock(m.Warning.Ended) + ", before a message had it"
	}
	if free := m.uncovered(m.Now); free.After(m.Now) {
		return "not notified so far", "a silence or maintenance suppresses this warning until " + m.until(free)
	}
	return "not notified yet", "it is a warning, and goes " + m.warningWanted().Why
}

func (m *incident) uncovered(at time.Time) time.Time {
	return oncall.Uncovered(m.Catalog, m.Silences, m.Windows, m.Check, at)
}

// firstMessage returns the deliveries of the first message to a recipient that had the warning. A rota has one for each person on call.
func (m *incident) firstMessage(r events.Recipient) (found []events.Delivery) {
	for _, d := range m.Deliveries {
		isFirst := len(found) == 0 || d.Bulletin == found[0].Bulletin
		if isFirst && oncall.MayReach(m.Catalog, r.Address, d.Recipient) && m.hadWarning(r, d.Bulletin, d.Time) {
			found = append(found, d)
		}
	}
	return found
}

// hadWarning reports whether a bulletin that was sent at a time can have had the warning for a recipient. Its people may get other
// bulletins through other files. The key of a bulletin ends with the time up to which it has the news.
func (m *incident) hadWarning(r events.Recipient, key string, sent time.Time) bool {
	number, ok := strings.CutPrefix(key, "warnings-")
	if !ok {
		number, ok = strings.CutPrefix(key, "warning-"+m.Warning.ID()+"-") // an incident of its own
	}
	ms, err := strconv.ParseInt(number, 10, 64)
	if !ok || err != nil || ms < m.Warning.Noted.UnixMilli() {
		return false
	}
	hadEnded := !m.Warning.Ended.IsZero() && m.Warning.Ended.Before(sent.Add(-onItsWay))
	if hadEnded || m.uncovered(sent).After(sent) {
		return false
	}
	if oncall.WarningMode(r) == events.WarningsNow {
		return !oncall.WarningHoursBegin(r, m.Warning.Noted).After(sent)
	}
	zone, err := events.Location(r.Zone)
	if err != nil {
		zone = time.UTC
	}
	until := time.UnixMilli(ms).In(zone)
	return until.Hour() == oncall.DigestHour && until.Minute() == 0
}
