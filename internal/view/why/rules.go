package why

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What the last two gates say besides the answer: the rules that decide what happens next, and notifications other than DOWN and UP.

// afterCover says what happens when the reason ends for which nobody was notified.
func (m *incident) afterCover(flapping bool) (parts []string) {
	if m.closed != nil {
		return m.addedUp()
	}
	start, known := m.start()
	if flapping {
		parts = append(parts, "that applies only to people who were sent FLAPPING: others get FLAPPING when they are due")
	} else if !known || start.After(m.Now) {
		runs := "the check is run once more, and "
		if m.Alert != nil {
			runs = ""
		}
		parts = append(parts, "when that ends, "+runs+"people are notified if it is still DOWN")
		if slices.ContainsFunc(m.recipients(), func(r events.Recipient) bool { return r.After > 0 || r.Next > 0 }) {
			parts = append(parts, "delays count from then")
		}
	}
	if later := m.later(); later != "" {
		parts = append(parts, later)
	}
	return append(parts, m.addedUp()...)
}

// ahead says by which rules people are notified while the outage lasts and nobody acknowledges it.
func (m *incident) ahead() (parts []string) {
	if _, over := m.lasted(); over != "" {
		return m.addedUp()
	}
	var pending, delayed, rota bool
	var hours []string
	for _, s := range m.steps() {
		pending, delayed = pending || s.Due.After(m.Now), delayed || s.Delay > 0 && s.Due.After(m.Now)
		rota = rota || s.Shift != nil && !s.Shift.Until.IsZero()
		if len(s.Recipient.When) > 0 && !s.Due.After(m.Now) {
			hours = append(hours, s.To...)
		}
	}
	if start, _ := m.start(); delayed && m.resumed().After(start) {
		parts = append(parts, "delays count from "+m.clock(m.resumed())+", when the reminder that somebody had asked for was due")
	} else if delayed {
		parts = append(parts, "delays count from "+m.clock(start)+", "+m.startsWith())
	}
	parts = append(parts, m.addedUp()...)
	if pending && m.Alert == nil {
		parts = append(parts, "the check is run once more before a later notification, which may wait up to 17 s for other checks of the host")
	}
	if rota {
		parts = append(parts, "whoever comes on call is notified, too, until somebody acknowledges the outage")
	}
	if len(hours) > 0 && m.Definition != nil && m.Definition.Remind > 0 {
		parts = append(parts, fmt.Sprintf("a reminder outside the hours of %s comes when they begin", alike.Few(hours)))
	}
	return parts
}

// startsWith names the moment from which delays count.
func (m *incident) startsWith() string {
	start, _ := m.start()
	switch steps := m.steps(); {
	case m.flapCover() != nil:
		if start.After(m.began) {
			return "when only flapping still suppressed the outage"
		}
	case len(steps) > 0 && !steps[0].Due.After(start):
		return "the first attempt to notify somebody"
	case start.After(m.began):
		return "when the outage was no longer suppressed"
	}
	return "when the outage began"
}

// besides lists fallbacks, repeated rounds, acknowledgements that were passed on, corrections, and who gets the end if the files name other
// people by now.
func (m *incident) besides(notified []string) []string {
	parts := slices.Concat(m.fallbacks(), m.rounds())
	for _, d := range m.Deliveries {
		switch {
		case d.Outage != m.outage() || d.Outcome != events.Sent:
		case d.Corrects != "":
			parts = append(parts, fmt.Sprintf("%s got a correction at %s, because an outdated notification may have arrived last", d.Recipient, m.clock(d.Time)))
		case isAbout(&d, events.Acknowledged):
			parts = append(parts, fmt.Sprintf("%s got the acknowledgement at %s", d.Recipient, m.clock(d.Time)))
		}
	}
	return append(parts, m.whoGetsTheEnd(notified)...)
}

// whoGetsTheEnd names those who were notified, and whom the files don't name any more.
func (m *incident) whoGetsTheEnd(notified []string) []string {
	due := m.due()
	others := slices.DeleteFunc(slices.Clone(notified), func(p string) bool { return has(due, p) })
	if len(others) == 0 || m.closed != nil {
		return nil
	}
	return []string{"the end goes to those who got the beginning, also to " + alike.Few(others)}
}

func has(people []string, person string) bool {
	return slices.ContainsFunc(people, func(p string) bool { return strings.EqualFold(p, person) })
}
