package oncall

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Step is one step in which people are notified of an outage, if it still lasts and nobody has acknowledged it by then.
type Step struct {
	Recipient events.Recipient // as configured: a person, a channel, or a rota
	Due       time.Time
	To        []string      // mail addresses and CHANNEL/NAME
	Shift     *events.Shift // who is on call, if the recipient is a rota; nil if there is no such rota

	// Set by Escalation.
	Delay    time.Duration // as of a Person
	HandOver bool          // the people come on call after the rota first became due
	Own                    // if To is the step of a person
}

// StepsFor returns the steps for an outage that began at a moment, the earliest first. Of a person, they have only her steps without a
// delay; Escalation has all.
func StepsFor(c events.Catalog, recipients []events.Recipient, began time.Time) []Step {
	var all []Step
	over := Over(recipients, began)
	for _, r := range recipients {
		due, ok := Due(r, began)
		if over {
			due = began.Add(r.After.Duration())
		}
		if ok || over {
			to, shift := People(c, r.Address, due)
			all = append(all, Step{Recipient: r, Due: due, To: within(c, to, 0), Shift: shift})
		}
	}
	slices.SortStableFunc(all, func(a, b Step) int { return a.Due.Compare(b.Due) })
	seen := map[string]bool{}
	for i := range all {
		all[i].To = slices.DeleteFunc(all[i].To, func(to string) bool {
			twice := seen[strings.ToLower(to)]
			seen[strings.ToLower(to)] = true
			return twice
		})
	}
	return slices.DeleteFunc(all, func(s Step) bool { return len(s.To) == 0 })
}

// Due returns when a recipient is notified of something that began at a moment. Without an hour left in its windows, ok is false.
func Due(r events.Recipient, began time.Time) (due time.Time, ok bool) {
	return nextHour(&r, began.Add(r.After.Duration()))
}

// nextHour returns the first moment from due on that lies in the hours of a recipient.
func nextHour(r *events.Recipient, due time.Time) (time.Time, bool) {
	if len(r.When) == 0 {
		return due, true
	}
	var first time.Time
	for i := range r.When {
		if next := r.When[i].Next(due); !next.IsZero() && (first.IsZero() || next.Before(first)) {
			first = next
		}
	}
	return first, !first.IsZero()
}

// Over reports whether the hours of all these recipients are over for good. Then they don't count: otherwise nobody would be notified any more.
func Over(recipients []events.Recipient, at time.Time) bool {
	for i := range recipients {
		if len(recipients[i].When) == 0 { // That is the usual case, and hours take long to work out.
			return false
		}
	}
	return !slices.ContainsFunc(recipients, func(r events.Recipient) bool { _, ok := Due(r, at); return ok })
}

// People returns the people for whom a recipient stands at a moment, and the shift if it is a rota. A person is person/NAME; see Addresses
// and Plain.
func People(c events.Catalog, recipient string, at time.Time) (to []string, shift *events.Shift) {
	to, shift, _ = standsFor(c, recipient, at)
	return to, shift
}

// standsFor is People, and also returns when they may change; zero: never.
func standsFor(c events.Catalog, recipient string, at time.Time) (to []string, shift *events.Shift, next time.Time) {
	if events.RotaOf(recipient) != "" {
		return members(c, recipient, at)
	}
	to, next = named(c, recipient, at)
	return to, nil, next
}

// members is standsFor, except that a person stands for herself even while she is away.
func members(c events.Catalog, recipient string, at time.Time) (to []string, shift *events.Shift, next time.Time) {
	if events.RotaOf(recipient) == "" {
		return []string{recipient}, nil, next
	}
	rota, ok := rotaOf(c, recipient)
	if ok {
		s := rota.On(at)
		shift = &s
		if to = slices.Clone(s.People); len(to) == 0 {
			to, next = available(c, rota.Turns, at)
		}
		next = moment.Sooner(next, s.Until)
	} else {
		to, next = operatorsOnDuty(c, at)
	}
	if len(to) == 0 {
		to = nobodyLeft(c)
	}
	return to, shift, next
}

// operatorsOnDuty returns for whom a rota stands that doesn't exist. The operators are like a rota in which nobody is on call, and an
// operator that is itself a rota stands for whoever is on call there.
func operatorsOnDuty(c events.Catalog, at time.Time) (to []string, next time.Time) {
	var all, shared []string
	for _, operator := range c.Operators() {
		if _, exists := rotaOf(c, operator); !exists && events.RotaOf(operator) != "" {
			continue
		}
		if isShared(operator) {
			shared = append(shared, operator)
		}
		people, _, until := members(c, operator, at)
		all = append(all, people...)
		next = moment.Sooner(next, until)
	}
	to, back := available(c, []events.Turn{{People: all}}, at)
	shared = slices.DeleteFunc(shared, func(address string) bool { return has(to, address) })
	return append(to, shared...), moment.Sooner(next, back)
}

// available returns who is notified if nobody is on call: the people in the rota's lines who aren't away, or all of them if all are. next is
// when that may change; zero: never.
func available(c events.Catalog, lines []events.Turn, at time.Time) (people []string, next time.Time) {
	all := (&events.Rota{Turns: lines}).Everybody()
	for _, p := range all {
		away, changes := absent(c, p, at)
		next = moment.Sooner(next, changes)
		if !away {
			people = append(people, p)
		}
	}
	if len(people) == 0 {
		return all, next
	}
	return people, next
}

// Now returns who is notified at a moment of something that goes on since began, such as with a reminder: the people whose delay is over, in
// their hours, and those on call now.
func Now(c events.Catalog, recipients []events.Recipient, began, now time.Time) (to []string) {
	over := Over(recipients, now)
	for _, r := range recipients {
		passed := now.Sub(began.Add(r.After.Duration()))
		if passed < 0 {
			continue
		}
		r.After = 0
		if due, ok := Due(r, now); over || ok && due.Equal(now) {
			people, _ := People(c, r.Address, now)
			to = append(to, within(c, people, passed)...)
		}
	}
	return Once(to)
}

// Once sorts recipients, and drops those that differ only in case.
func Once(all []string) []string {
	slices.SortStableFunc(all, func(a, b string) int { return strings.Compare(strings.ToLower(a), strings.ToLower(b)) })
	return slices.CompactFunc(all, events.SameRecipient)
}
