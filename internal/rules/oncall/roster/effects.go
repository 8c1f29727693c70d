package roster

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/effects"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// firstWithout returns the first shift between two moments that a person doesn't have alone; nil if there is none.
func firstWithout(r *events.Rota, person string, from, to time.Time) *events.Shift {
	for at := from; at.Before(to); {
		s := r.On(at)
		until := moment.Sooner(to, s.Until)
		if len(s.People) != 1 || !events.SameRecipient(r.Ties.Whose(s.People[0]), events.PersonRecipient(person)) {
			return &events.Shift{People: s.People, Since: at, Until: until}
		}
		at = until
	}
	return nil
}

// addEffects compares the configuration before and after a step. Whoever gets or loses time on call is notified, and the person whom the step
// names. It returns the warnings that somebody must confirm: those that leave nobody on call.
//
// That one person is on call twice is only a warning. Somebody is notified all the same, and a swap in an emergency must not fail for it.
func (f Facts) addEffects(s *step) (gaps []string) {
	peers := f.Catalog.Peers()
	before := f.Catalog.WithDuties(f.Book.Swaps, f.Book.Absences, peers)
	after := f.Catalog.WithDuties(s.after.Swaps, s.after.Absences, peers)
	c := effects.Comparison{Before: &before, After: &after, From: s.from, Until: s.until, Now: f.Now}
	if s.Swap != nil {
		s.notify(f.Catalog, s.Swap.Person)
	} else {
		s.notify(f.Catalog, s.Absence.Person)
	}
	all := c.All()
	for _, e := range all {
		for _, p := range c.Concerned(e) {
			if !c.Has(s.Notified, p) {
				s.Notified = append(s.Notified, p)
			}
		}
	}
	s.gaining = c.Gaining(all)
	s.headlines = c.Headlines(all)
	gaps = effects.Shortened(c.Gaps(all))
	s.doubles = effects.Lines(c.DoublesAmong(peers, peers))
	s.Effects = effects.Lines(all)
	s.Warnings = append(s.Warnings, slices.Concat(gaps, s.doubles)...)
	return gaps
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
