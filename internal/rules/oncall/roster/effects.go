package roster

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/rotatext"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostLines is how many effects or warnings are listed; the others are counted.
const mostLines = 8

// with returns a rota as it is with the swaps and absences of a book.
func (f Facts) with(b Book, r events.Rota) events.Rota {
	r = r.With(slices.DeleteFunc(slices.Clone(b.Swaps), func(s events.Swap) bool {
		_, isPerson := f.Catalog.PersonOf(events.PersonRecipient(s.Person))
		return !isPerson
	}), nil)
	r.Away = slices.Clone(b.Absences) // also those of people who aren't in the rota yet
	for _, p := range f.Catalog.Logins.People {
		r.Away = append(r.Away, p.Away...)
	}
	return r
}

// present returns who is on call at a moment, and until when that stays so, at the latest until end.
func present(r *events.Rota, at, end time.Time) (people []string, until time.Time) {
	s := r.On(at)
	return s.People, moment.Sooner(end, s.Until)
}

// firstWithout returns the first shift between two moments that a person doesn't have alone; nil if there is none.
func firstWithout(r *events.Rota, person string, from, to time.Time) *events.Shift {
	for at := from; at.Before(to); {
		people, until := present(r, at, to)
		if len(people) != 1 || !events.SameRecipient(people[0], events.PersonRecipient(person)) {
			return &events.Shift{People: people, Since: at, Until: until}
		}
		at = until
	}
	return nil
}

// difference is a time in which other people are on call after a change.
type difference struct {
	from, until time.Time
	was, is     []string
}

// duty returns who is notified at a moment, and until when that stays so, at the latest until end.
type duty func(at, end time.Time) (people []string, until time.Time)

func onCall(r *events.Rota) duty {
	return func(at, end time.Time) ([]string, time.Time) { return present(r, at, end) }
}

func differences(before, after duty, from, to time.Time) (all []difference) {
	same := func(a, b []string) bool { return slices.EqualFunc(a, b, events.SameRecipient) }
	for at := from; at.Before(to); {
		was, until := before(at, to)
		is, until := after(at, until)
		switch last := len(all) - 1; {
		case same(was, is):
		case last >= 0 && all[last].until.Equal(at) && same(all[last].was, was) && same(all[last].is, is):
			all[last].until = until
		default:
			all = append(all, difference{at, until, was, is})
		}
		at = until
	}
	return all
}

// addEffects compares all rotas before and after a step. Whoever gets or loses time on call is notified, and the person whom the step names.
func (f Facts) addEffects(s *step) {
	if s.Swap != nil {
		s.notify(f.Catalog, s.Swap.Person)
	} else {
		s.notify(f.Catalog, s.Absence.Person)
	}
	for _, name := range slices.Sorted(maps.Keys(f.Catalog.Rotas)) {
		if s.Swap != nil && !strings.EqualFold(s.Swap.Rota, name) {
			continue
		}
		before, after := f.with(f.Book, f.Catalog.Rotas[name]), f.with(s.after, f.Catalog.Rotas[name])
		for _, d := range differences(onCall(&before), onCall(&after), s.from, s.until) {
			when := between(d.from, d.until, before.Location())
			s.Effects = append(s.Effects, fmt.Sprintf("%s, %s: %s instead of %s", before.Name, when, Names(d.is), Names(d.was)))
			if len(d.is) == 0 {
				s.Warnings = append(s.Warnings, fmt.Sprintf("nobody would be on call (%s) from %s, so everybody in the rota would be notified", before.Name, when))
			}
			s.notifyOf(d)
		}
	}
	if s.Swap == nil {
		f.addNamed(s)
	}
	s.Effects, s.Warnings = shortened(s.Effects), shortened(s.Warnings)
}

// notifyOf adds those who get or lose some time to those who are notified.
func (s *step) notifyOf(d difference) {
	for _, p := range slices.Concat(d.was, d.is) {
		if has(d.was, p) != has(d.is, p) && !has(s.Notified, p) {
			s.Notified = append(s.Notified, p)
		}
	}
}

// notify adds a person to those who are notified, unless her file is gone.
func (s *step) notify(cat events.Catalog, person string) {
	if _, ok := cat.PersonOf(events.PersonRecipient(person)); ok {
		s.Notified = append(s.Notified, events.PersonRecipient(person))
	}
}

func has(all []string, recipient string) bool {
	return slices.ContainsFunc(all, func(p string) bool { return events.SameRecipient(p, recipient) })
}

func shortened(lines []string) []string {
	if more := len(lines) - mostLines; more > 1 {
		return append(lines[:mostLines], fmt.Sprintf("and %d more times", more))
	}
	return lines
}

// Names returns recipients as a rota's file has them.
func Names(recipients []string) string { return cmp.Or(rotatext.Names(recipients), "nobody") }
