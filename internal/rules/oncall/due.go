package oncall

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Person is somebody who is due to be notified.
type Person struct {
	Address   string           // a mail address or CHANNEL/NAME, never a rota or a person
	Recipient events.Recipient // the entry through which the person is due
	Delay     time.Duration    // the entry's After, plus its Next for each step along the rota
	Own                        // if the address is the step of a person; its Wait comes on top of Delay
}

// DueNow returns everybody who is due at now for something open and unacknowledged whose escalation counts from start, each once and sorted.
// Of several entries that name a person, one that isn't timed counts, or else the one with the smallest delay. Those without a delay are due
// even if now is before start: clocks differ.
//
// next is the earliest later moment at which somebody else may become due; zero: never.
func DueNow(c events.Catalog, recipients []events.Recipient, start, now time.Time) (people []Person, next time.Time) {
	due := func(at time.Time) ([]Person, time.Time) { return dueAt(c, recipients, start, at) }
	people, next = due(now)
	people, step := withSteps(c, people, start, now, due)
	if len(people) > 1 {
		slices.SortStableFunc(people, comparePeople)
		people = slices.CompactFunc(people, func(a, b Person) bool { return events.SameRecipient(a.Address, b.Address) })
	}
	return people, moment.Sooner(next, step)
}

// dueAt is DueNow with people instead of their steps, and once for each entry that names them.
func dueAt(c events.Catalog, recipients []events.Recipient, start, now time.Time) (people []Person, next time.Time) {
	people = make([]Person, 0, len(recipients))
	over := slices.ContainsFunc(recipients, Timed) && Over(recipients, now)
	for i := range recipients {
		r := &recipients[i]
		if !Timed(*r) {
			var changes time.Time
			people, changes = appendUntimed(people, c, r, start, now)
			next = moment.Sooner(next, changes)
			continue
		}
		from := now
		if r.After > 0 && now.Before(start.Add(r.After.Duration())) {
			from = start.Add(r.After.Duration())
		}
		at, ok := from, true
		if !over {
			at, ok = nextHour(r, from)
		}
		switch {
		case !ok:
			if at = overAt(recipients); at.After(now) {
				next = moment.Sooner(next, at)
			}
		case at.After(now):
			next = moment.Sooner(next, at)
		default:
			people, at = appendDue(people, c, r, start, now)
			next = moment.Sooner(next, at)
		}
	}
	return people, next
}

// appendUntimed is appendDue for an address without hours or a delay. It stands for itself, unless it is the step of somebody who is away.
func appendUntimed(people []Person, c events.Catalog, r *events.Recipient, start, now time.Time) (_ []Person, next time.Time) {
	away, next := absent(c, r.Address, now)
	if away {
		return appendDue(people, c, r, start, now)
	}
	return append(people, Person{Address: r.Address, Recipient: *r}), next
}

// appendDue appends the people for whom a recipient stands that is due now, and returns when they may change.
func appendDue(people []Person, c events.Catalog, r *events.Recipient, start, now time.Time) (_ []Person, next time.Time) {
	to, shift, next := standsFor(c, r.Address, now)
	for _, p := range to {
		people = append(people, Person{Address: p, Recipient: *r, Delay: r.After.Duration()})
	}
	if shift == nil || r.Next <= 0 {
		return people, next
	}
	first, wait := firstDue(r, start), time.Duration(0)
	for _, p := range following(c, r.Address, first) {
		away, changes := absent(c, p, now)
		next = moment.Sooner(next, changes)
		if away {
			continue
		}
		wait += r.Next.Duration()
		if at := first.Add(wait); at.After(now) {
			return people, moment.Sooner(next, at)
		}
		people = append(people, Person{Address: p, Recipient: *r, Delay: r.After.Duration() + wait})
	}
	return people, next
}

// isTimed reports whether it depends on the time that somebody is due. It does if she stands in for an address whose owner is away.
func (p *Person) isTimed() bool { return Timed(p.Recipient) || p.Address != p.Recipient.Address }

// comparePeople sorts by address, and puts first the entry that counts.
func comparePeople(a, b Person) int {
	if n := strings.Compare(strings.ToLower(a.Address), strings.ToLower(b.Address)); n != 0 {
		return n
	}
	switch timedA, timedB := a.isTimed(), b.isTimed(); {
	case timedA == timedB:
		return cmp.Compare(a.Delay+a.Wait, b.Delay+b.Wait)
	case timedA:
		return 1
	default:
		return -1
	}
}

// firstDue returns when a recipient first became due. If its hours were over for good, they don't count.
func firstDue(r *events.Recipient, start time.Time) time.Time {
	if due, ok := Due(*r, start); ok {
		return due
	}
	return start.Add(r.After.Duration())
}

// overAt returns from when on Over is true; zero: never.
func overAt(recipients []events.Recipient) (last time.Time) {
	for i := range recipients {
		r := &recipients[i]
		if len(r.When) == 0 {
			return time.Time{}
		}
		for j := range r.When {
			if len(r.When[j].Days) > 0 {
				return time.Time{}
			}
			if end := r.When[j].Until.Add(-r.After.Duration()); end.After(last) {
				last = end
			}
		}
	}
	return last
}
