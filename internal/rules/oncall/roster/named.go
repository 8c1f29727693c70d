package roster

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/oncall"
)

// addNamed compares where the outages of people go whom files name directly. An absence changes that for her, and for whomever she stands in.
func (f Facts) addNamed(s *step) {
	before, after := f.catalogWith(f.Book), f.catalogWith(s.after)
	for _, p := range f.Catalog.Logins.People {
		person := events.PersonRecipient(p.Name)
		if len(p.Steps) == 0 || !isNamed(f.Catalog, person) {
			continue
		}
		for _, d := range differences(outagesFor(before, person), outagesFor(after, person), s.from, s.until) {
			when := between(d.from, d.until, Zone(f.Catalog, p.Name))
			s.Effects = append(s.Effects, fmt.Sprintf("outages for %s, %s: %s instead of %s", p.Name, when, Names(d.is), Names(d.was)))
			s.notifyOf(d)
		}
	}
}

// catalogWith returns the configuration as it is with the swaps and absences of a book.
func (f Facts) catalogWith(b Book) events.Catalog {
	c := f.Catalog
	c.Rotas, c.Absences = map[string]events.Rota{}, f.with(b, events.Rota{}).Away
	for name, r := range f.Catalog.Rotas {
		c.Rotas[name] = f.with(b, r)
	}
	return c
}

// isNamed reports whether a person gets outages as herself: by her file in alert.d, or because a check or a sender of alerts lists her.
func isNamed(c events.Catalog, person string) bool {
	for _, r := range c.Recipients {
		if events.SameRecipient(r.Address, person) && (r.Operator || !slices.Contains(r.Hosts, "off")) {
			return true
		}
	}
	for _, d := range c.Checks {
		if has(d.Recipients, person) || has(d.Channels, person) {
			return true
		}
	}
	for _, in := range c.Inbound {
		if has(in.Everybody(), person) {
			return true
		}
	}
	return false
}

func outagesFor(c events.Catalog, person string) duty {
	return func(at, end time.Time) ([]string, time.Time) {
		people, _ := oncall.People(c, person, at)
		_, changes := oncall.DueNow(c, []events.Recipient{{Address: person}}, end, at) // From end on, so that no step becomes due before.
		return people, moment.Sooner(end, changes)
	}
}
