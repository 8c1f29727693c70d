package why

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// No log has the fallbacks. They are worked out from the deliveries, by the functions that the mailers use.

// clocksDiffer is by how much the clocks of two nodes may differ.
const clocksDiffer = 10 * time.Second

// inRound returns the results of the notifications of one round. Round 0 has the reminders, too.
func (m *incident) inRound(round int) []events.Delivery {
	return slices.DeleteFunc(m.sendings(""), func(d events.Delivery) bool { return oncall.RoundOf(d.Remark) != round })
}

// failuresBy returns the addresses that couldn't be reached at a moment, each with its first failure since it last was.
// A phone also has its second one.
func (m *incident) failuresBy(at time.Time) (failed []oncall.Unreached) {
	for _, d := range m.inRound(0) {
		same := func(u oncall.Unreached) bool { return events.SameRecipient(u.Address, d.Recipient) }
		switch {
		case d.Time.After(at):
		case d.Outcome == events.Sent:
			failed = slices.DeleteFunc(failed, same)
		case !slices.ContainsFunc(failed, same), isSecondMiss(failed, &d):
			failed = append(failed, oncall.Unreached{Address: d.Recipient, Since: d.Time})
		}
	}
	return failed
}

// isSecondMiss reports whether a failure is of a phone that has failed once before. Deliveries that have ended together were one call.
func isSecondMiss(failed []oncall.Unreached, d *events.Delivery) bool {
	earlier := slices.DeleteFunc(slices.Clone(failed), func(u oncall.Unreached) bool { return !events.SameRecipient(u.Address, d.Recipient) })
	return oncall.IsPhone(d.Recipient) && len(earlier) == 1 && d.Time.After(earlier[0].Since.Add(clocksDiffer))
}

// endsAfter is oncall.Progress.EndsAfter. A call that is due and has no result is taken to be under way.
func (m *incident) endsAfter(address string, at time.Time) bool {
	for _, d := range slices.Backward(m.inRound(0)) {
		if events.SameRecipient(d.Recipient, address) {
			return d.Time.After(at)
		}
	}
	return true
}

// arrived is oncall.Progress.Arrived.
func (m *incident) arrived(address string) time.Time {
	for _, d := range m.sendings(events.Sent) {
		if events.SameRecipient(d.Recipient, address) {
			return d.Time.Add(clocksDiffer)
		}
	}
	return time.Time{}
}

// walkAt returns the state of the fallback at a moment.
func (m *incident) walkAt(at time.Time) oncall.Relief {
	start, _ := m.start()
	progress := oncall.Progress{Recipients: m.recipients(), Start: start, Failed: m.failuresBy(at), Arrived: m.arrived, EndsAfter: m.endsAfter}
	return oncall.WalkFallback(m.Catalog, progress, at)
}

// fallbacks says for each failure of the first round who was notified at once instead.
func (m *incident) fallbacks() (parts []string) {
	for _, d := range m.inRound(0) {
		isThis := func(u oncall.Unreached) bool { return u.Address == d.Recipient && u.Since.Equal(d.Time) }
		if d.Outcome == events.Sent || !slices.ContainsFunc(m.failuresBy(d.Time), isThis) {
			continue
		}
		others := m.standInsFor(&d)
		if text := fmt.Sprintf("the fallback for %s is %s", d.Recipient, alike.Few(others)); len(others) > 0 && !slices.Contains(parts, text) {
			parts = append(parts, text)
		}
	}
	return parts
}

// standInsFor returns who was notified at once because of a failure. After a missed call, a message that had arrived before wakes nobody.
func (m *incident) standInsFor(d *events.Delivery) (others []string) {
	before := m.walkAt(d.Time.Add(-time.Nanosecond)).StandIns // An earlier miss of the same phone has brought these.
	for _, s := range m.walkAt(d.Time).StandIns {
		arrived := m.arrived(s.Address)
		oldNews := oncall.IsPhone(d.Recipient) && !arrived.IsZero() && arrived.Before(d.Time)
		if s.Instead == d.Recipient && !oldNews && !slices.Contains(before, s) {
			others = append(others, s.Address)
		}
	}
	return oncall.Once(others)
}

// rounds says when the fallback has begun again, and whether it will.
func (m *incident) rounds() (parts []string) {
	for round := 1; round <= oncall.Repetitions; round++ {
		if tried := m.inRound(round); len(tried) > 0 {
			parts = append(parts, fmt.Sprintf("nobody else was left to try, so dmonitor began again: %s went to %s from %s on",
				oncall.RoundName(round), alike.Few(recipients(tried)), m.clock(tried[0].Time)))
		}
	}
	if next := m.nextRound(); next != "" {
		parts = append(parts, next)
	}
	if copies := m.onlyCopies(); copies != "" {
		parts = append(parts, copies)
	}
	return parts
}

// nextRound says what follows if everybody has missed an outage that lasts. It is empty while a round is under way.
func (m *incident) nextRound() string {
	_, over := m.lasted()
	if over != "" || !m.resumed().IsZero() {
		return ""
	}
	relief := m.walkAt(m.Now)
	if len(relief.AllMissed) == 0 {
		return ""
	}
	plan := oncall.NextRepetition(m.Catalog, relief, m.phoneAttempts(), oncall.RoundPause)
	switch {
	case plan.Exhausted:
		return "everybody has missed the last round, so only reminders ring from now on"
	case plan.Round == 0 || len(m.inRound(plan.Round)) > 0:
		return ""
	}
	due := oncall.Uncovered(m.Catalog, m.Silences, m.Windows, m.Check, plan.Due)
	if due.Before(m.Now) {
		return fmt.Sprintf("nobody else is left to try, so %s has been due since %s", oncall.RoundName(plan.Round), m.clock(due))
	}
	return fmt.Sprintf("nobody else is left to try, so %s begins at %s, unless somebody acknowledges the outage", oncall.RoundName(plan.Round), m.clock(due))
}

// phoneAttempts returns what became of the calls and SMS that have a result.
func (m *incident) phoneAttempts() (all []oncall.Attempt) {
	failed := m.failuresBy(m.Now)
	for _, d := range m.sendings("") {
		a := oncall.Attempt{Address: d.Recipient, Round: oncall.RoundOf(d.Remark)}
		if a.Round > 0 && d.Outcome != events.Sent {
			a.Missed = d.Time
		}
		for _, u := range slices.Backward(failed) { // The first miss counts.
			if a.Round == 0 && events.SameRecipient(u.Address, d.Recipient) {
				a.Missed = u.Since
			}
		}
		if oncall.IsPhone(d.Recipient) {
			all = append(all, a)
		}
	}
	return all
}
