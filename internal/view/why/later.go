package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Some recipients are notified later than others, or not at all if the outage ends before. Others are whoever is on call.

// inNet reports whether the safety net applies to the outage.
func (m *incident) inNet() bool { return m.opened != nil && oncall.InNet(m.opened) }

// recipients returns the recipients of the outage, according to the present configuration.
func (m *incident) recipients() []events.Recipient {
	return oncall.RecipientsIf(m.inNet(), m.Catalog, m.Check)
}

// toOperators reports whether the outage has no recipients, and goes to the operators instead.
func (m *incident) toOperators() bool {
	return m.inNet() && oncall.Orphan(m.Catalog, m.Check) && len(m.recipients()) > 0
}

// steps returns who is notified of the outage, and when, according to the present configuration.
func (m *incident) steps() []oncall.Step {
	if len(m.Catalog.Recipients) == 0 && len(m.Catalog.Checks) == 0 {
		return nil
	}
	if m.escalation == nil {
		start, _ := m.start()
		until, _ := m.lasted()
		resumed := m.resumed()
		var before []string
		for _, d := range m.sendings("") {
			if d.Time.Before(resumed) {
				before = append(before, d.Recipient)
			}
		}
		all := oncall.ResumedEscalation(m.Catalog, m.recipients(), start.Add(-m.headStart()), resumed, until, before)
		for i := range all {
			all[i].Due = moment.Later(all[i].Due, start)
		}
		m.escalation = oncall.Postponed(m.Catalog, m.Silences, m.Windows, m.Check, all)
	}
	return m.escalation
}

// lasted returns until when people were due to be notified, and why not later.
func (m *incident) lasted() (at time.Time, why string) {
	at, why = m.Now, ""
	if m.closed != nil {
		at, why = m.closed.Time, "it recovered before that"
		if m.removed() {
			why = "it was removed or paused before that"
		}
	}
	if r := events.AcknowledgedBy(m.outage(), m.Remarks); r != nil && r.Time.Before(at) {
		return r.Time, "somebody had acknowledged it by then"
	}
	return at, why
}

// due returns the people who should have been notified of the outage by now.
func (m *incident) due() (people []string) {
	steps := m.steps()
	if steps == nil {
		return m.Recipients
	}
	until, _ := m.lasted()
	spared := m.spared()
	for _, s := range steps {
		if !s.Due.After(until) && !slices.Contains(spared, s.Recipient.Address) {
			people = append(people, s.To...)
		}
	}
	return people
}

// dueSince returns since when the first of some people has been due.
func (m *incident) dueSince(people []string) time.Time {
	for _, s := range m.steps() {
		if slices.ContainsFunc(s.To, func(p string) bool { return has(people, p) }) {
			return s.Due
		}
	}
	return m.began
}

// later explains why other recipients are not notified, or not yet.
func (m *incident) later() string {
	if _, known := m.start(); !known {
		return ""
	}
	var parts []string
	until, why := m.lasted()
	for _, s := range m.steps() {
		if !s.Due.After(until) || slices.ContainsFunc(s.To, m.notified) || s.HandOver && why != "" {
			continue
		}
		if why != "" {
			parts = append(parts, fmt.Sprintf("%s was due %s, but %s", nameOf(s), conditions(s), why))
			continue
		}
		parts = append(parts, fmt.Sprintf("%s is notified %s: due %s", nameOf(s), conditions(s), m.moment(s.Due)))
	}
	if spared := m.spared(); len(spared) > 0 {
		parts = append(parts, m.whySpared(spared))
	}
	return strings.Join(parts, "; ")
}

// notified reports whether somebody was notified of the outage.
func (m *incident) notified(person string) bool {
	return slices.ContainsFunc(m.sendings(events.Sent), func(d events.Delivery) bool { return events.SameRecipient(d.Recipient, person) })
}

// reasons names those who were on call when they were due, and those who were notified later than others.
func (m *incident) reasons() string {
	var parts []string
	until, _ := m.lasted()
	start, _ := m.start()
	spared := m.spared()
	for _, s := range m.steps() {
		rota := events.RotaOf(s.Recipient.Address)
		if s.Due.After(until) || slices.Contains(spared, s.Recipient.Address) {
			continue
		}
		ends := oncall.Until(m.Catalog, s.Recipient.Address, s.Due)
		who := oncall.StepName(alike.Few(s.To), s.Name, s.Number)
		switch {
		case s.Wait > 0, rota == "" && s.Due.After(start):
			parts = append(parts, nameOf(s)+" "+conditions(s))
		case oncall.Replaces(&s):
			parts = append(parts, nameOf(s)+" is notified")
		case rota == "":
		case s.Follows():
			parts = append(parts, nameOf(s)+" "+conditions(s))
		case s.HandOver && len(s.Shift.People) > 0:
			parts = append(parts, fmt.Sprintf("%s came on call in rota %s at %s", who, rota, m.moment(s.Due)))
		case s.Shift == nil:
			parts = append(parts, fmt.Sprintf("there is no rota %s, so %s %s notified", rota, who, verb(s.To, "is", "are")))
		case len(s.Shift.People) == 0:
			parts = append(parts, fmt.Sprintf("nobody was on call in rota %s, so everybody in it is notified", rota))
		case ends.IsZero():
			parts = append(parts, fmt.Sprintf("%s %s on call in rota %s", who, verb(s.To, "is", "are"), rota))
		default:
			parts = append(parts, fmt.Sprintf("%s on call in rota %s until %s", who, rota, m.moment(ends)))
		}
		if s.Shift != nil && s.Wait == 0 && s.Number <= 1 && !s.Follows() {
			parts = append(parts, oncall.ShiftChanges(s.Shift)...)
		}
	}
	return strings.Join(parts, "; ")
}

func nameOf(s oncall.Step) string {
	switch rota := events.RotaOf(s.Recipient.Address); {
	case oncall.Replaces(&s):
		return fmt.Sprintf("%s, because %s,", oncall.StepName(alike.Few(s.To), s.Name, s.Number), oncall.Absent([]string{s.Recipient.Address}))
	case s.Wait > 0, rota == "" && s.Name != "":
		return oncall.StepName(strings.Join(s.To, ", "), s.Name, s.Number)
	case rota == "":
		return s.Recipient.Address
	case s.Follows():
		return fmt.Sprintf("%s, next in rota %s,", oncall.StepName(alike.Few(s.To), s.Name, s.Number), rota)
	default:
		return "whoever is on call in rota " + rota
	}
}

// conditions says when a recipient is notified: "after 15 min", "mon-fri 08:00 to 18:00", or both.
func conditions(s oncall.Step) string {
	if s.Wait > 0 {
		return events.Span(s.Wait) + " after the first step"
	}
	if s.HandOver {
		return "at the hand-over"
	}
	var parts []string
	if s.Delay > 0 {
		parts = append(parts, "after "+events.Span(s.Delay))
	}
	if len(s.Recipient.When) > 0 {
		parts = append(parts, oncall.Hours(s.Recipient.When))
	}
	return cmp.Or(strings.Join(parts, ", "), "first")
}

// moment formats a time that is up to a week away with its weekday, in the zone of the time in question.
func (e *Evidence) moment(t time.Time) string {
	t = t.In(e.At.Location())
	switch {
	case t.Format(time.DateOnly) == e.At.Format(time.DateOnly):
		return t.Format("15:04")
	case t.Sub(e.At).Abs() < 6*24*time.Hour:
		return t.Format("Monday 15:04")
	default:
		return t.Format("2006-01-02 15:04")
	}
}
